using System.IO.Enumeration;
using Dcron.Core.Definitions;

namespace Dcron.Core.Alerts;

/// <summary>Mutes the notifications of matching alerts until it expires. The alerts still fire. Every filter that is
/// set must match.</summary>
public sealed record Silence(string Id, DateTimeOffset CreatedAt, DateTimeOffset Until, string By, string Reason)
{
    public const int MaxActiveSilences = 100,
        MaxValuesPerFilter = 20,
        MaxFilterLength = 200;
    public static readonly TimeSpan MaxDuration = TimeSpan.FromDays(90);

    /// <summary>Outage alerts cannot be silenced: they are sent without the store, which holds the silences.</summary>
    public static readonly ImmutableArray<AlertKind> SilenceableKinds =
    [
        .. AlertKinds.Incidents.Where(kind => !kind.IsOutage()),
    ];

    /// <summary>Names, in which <c>*</c> is a wildcard.</summary>
    public ImmutableArray<string> Jobs { get; init; } = [];

    public ImmutableArray<JobLabel> Labels { get; init; } = [];

    /// <inheritdoc cref="Jobs"/>
    public ImmutableArray<string> Nodes { get; init; } = [];

    public ImmutableArray<AlertKind> Kinds { get; init; } = [];

    /// <summary>The creator's <see cref="Identity.Caller.Subject"/>, used for the per-caller quota.</summary>
    public string Subject { get; init; } = "";

    /// <summary>Its key in <see cref="AlertEntry.Forgotten"/>.</summary>
    internal string RemovalKey => "silence/" + Id;

    public bool MutesAlert(Alert alert, DateTimeOffset now)
    {
        if (now >= Until)
            return false;
        if (!Kinds.IsEmpty && !Kinds.Contains(alert.Kind))
            return false;
        if (!alert.IsAboutJob)
            return Jobs.IsEmpty
                && Labels.IsEmpty
                && (MatchesAnyPattern(Nodes, alert.Subject) || MatchesAnyPattern(Nodes, alert.Node));
        if (!Nodes.IsEmpty)
            return false;
        var matchesJob = Jobs.IsEmpty || Jobs.Any(alert.MatchesName) || MatchesUpstreamJob(alert);
        return matchesJob && alert.HasLabels(Labels);
    }

    /// <summary>Whether it affects only jobs that have all of these labels.</summary>
    public bool IsLimitedToLabels(ImmutableArray<JobLabel> labels) => labels.All(Labels.Contains);

    public string DescribeFilters()
    {
        (string Name, IEnumerable<string> Values)[] filters =
        [
            ("jobs", Jobs),
            ("labels", Labels.Select(label => label.ToString())),
            ("nodes", Nodes),
            ("kinds", Kinds.Select(AlertKinds.ToName)),
        ];
        var used = filters.Where(filter => filter.Values.Any());
        return string.Join("; ", used.Select(filter => $"{filter.Name} {string.Join(", ", filter.Values)}"));
    }

    public IEnumerable<Problem> Validate()
    {
        if (Until - CreatedAt > MaxDuration)
            yield return new Problem("until", $"must be within {MaxDuration.TotalDays:0} days");
        if (Jobs.IsEmpty && Labels.IsEmpty && Nodes.IsEmpty && Kinds.IsEmpty)
            yield return new Problem(
                "jobs",
                "is missing; specify jobs, labels, nodes or kinds. The job name * matches all jobs",
                "backup-*"
            );
        if (!Nodes.IsEmpty && !(Jobs.IsEmpty && Labels.IsEmpty))
            yield return new Problem("nodes", "cannot be combined with jobs or labels; add a separate silence");
        ImmutableArray<string> labels = [.. Labels.Select(label => label.ToString())];
        foreach (var (field, values) in new[] { ("jobs", Jobs), ("nodes", Nodes), ("labels", labels) })
        {
            var hasInvalid = values.Any(value => value.Length is 0 or > MaxFilterLength || value.Any(char.IsControl));
            if (values.Length > MaxValuesPerFilter || hasInvalid)
                yield return new Problem(
                    field,
                    $"must have at most {MaxValuesPerFilter} entries, each one line of 1 to {MaxFilterLength} characters"
                );
        }
    }

    // Silencing a job also silences the skips that its failure causes in dependent jobs.
    private bool MatchesUpstreamJob(Alert alert) =>
        alert is { Kind: AlertKind.Skipped, Reason: MissReason.Upstream }
        && StoredReason.FindUpstreamJobInCause(alert.Cause) is { } job
        && MatchesAnyPattern(Jobs, job.Value);

    private static bool MatchesAnyPattern(ImmutableArray<string> patterns, string name) =>
        patterns.IsEmpty || patterns.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, name));
}
