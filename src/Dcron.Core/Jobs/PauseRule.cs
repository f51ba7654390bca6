using Dcron.Core.Definitions;

namespace Dcron.Core.Jobs;

/// <summary>
/// Pauses all jobs, or all jobs with a label. It also applies to jobs that are created or labelled while it lasts.
/// </summary>
/// <param name="Label">Null to pause all jobs.</param>
/// <param name="By">The self-reported name of the author, or empty if none was given.</param>
/// <param name="Until">When the pause expires, or null if it lasts until it is removed.</param>
public sealed record PauseRule(JobLabel? Label, string Reason, string By, DateTimeOffset At, DateTimeOffset? Until)
{
    public const string AllJobsRuleId = "all";

    /// <summary>Whether an authenticated administrator set the rule.</summary>
    public bool ByAdministrator { get; init; }

    /// <summary>The ID is derived from the label, so each label has at most one rule.</summary>
    public string Id => GetId(Label);

    /// <summary>A description of the paused jobs, for display.</summary>
    public string ScopeDescription => Label is { } label ? $"all jobs with label {label}" : "all jobs";

    public static string GetId(JobLabel? label) =>
        label is { } l
            ? StableHash.Compute($"{l.Name}\0{l.Value}").ToString("x16", CultureInfo.InvariantCulture)
            : AllJobsRuleId;

    public bool AppliesTo(JobDefinition job) => Label is not { } label || label.IsSetOn(job);
}

/// <summary>All pause rules at one moment.</summary>
/// <param name="Version">Increases by one with each change.</param>
public sealed record PauseRules(long Version, ImmutableArray<PauseRule> Rules)
{
    public static readonly PauseRules None = new(0, []);

    /// <summary>The rule that pauses the job. The rule for all jobs takes precedence over label rules, and older rules
    /// over newer ones.</summary>
    public PauseRule? FindFor(JobDefinition job) =>
        Rules.IsEmpty
            ? null
            : Rules.Where(r => r.AppliesTo(job)).OrderBy(r => r.Label is not null).ThenBy(r => r.At).FirstOrDefault();

    public PauseRule? Find(string id) => Rules.FirstOrDefault(r => r.Id == id);

    public PauseRules With(PauseRule rule) => new(Version + 1, [.. Rules.Where(r => r.Id != rule.Id), rule]);

    public PauseRules Without(string id) => new(Version + 1, Rules.RemoveAll(r => r.Id == id));
}
