using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Jobs;
using Dcron.Core.Rules;

namespace Dcron.Core.Changes;

/// <summary>A change that has not been applied yet. A <see cref="Forecast"/> predicts its effect.</summary>
/// <param name="Title">An imperative phrase, such as <c>Pause 3 jobs</c>.</param>
public sealed record Proposal(string Title, ImmutableArray<ChangeStep> Steps)
{
    /// <summary>The requested jobs to which the change cannot be applied.</summary>
    public ImmutableArray<Remark> SkippedJobs { get; init; } = [];

    /// <summary>Whether this reverts an earlier change. An undo preserves later modifications.</summary>
    public bool IsUndo { get; init; }

    /// <summary>A hash of the title, the affected resources, and the old and new job definitions.</summary>
    public string ComputeFingerprint() =>
        Steps
            .Select(step =>
                step is ChangeStep.Job job ? ToJsonOrEmpty(job.Before) + ToJsonOrEmpty(job.After) : step.Subject
            )
            .Aggregate(StableHash.Compute(Title), (sum, text) => unchecked(sum + StableHash.Compute(text)))
            .ToString("x16", CultureInfo.InvariantCulture);

    public static Proposal EditJob(JobView present, JobDefinition wanted) =>
        new(
            $"Edit {wanted.Name}",
            present.Definition.Equals(wanted) ? [] : [new ChangeStep.Job(wanted.Name, present.Definition, wanted)]
        );

    /// <summary>Jobs that already have the requested values get no step.</summary>
    public static Proposal EditJob(IEnumerable<JobView> jobs, JobEdit edit)
    {
        var steps = new List<ChangeStep>();
        var left = new List<Remark>();
        foreach (var job in jobs.Select(view => view.Definition))
        {
            if (WatchedJobs.WhyReadOnly(job) is { } watched)
                left.Add(new Remark(job.Name.Value, watched));
            else if (!edit.TryApply(job, out var edited, out var whyNot))
                left.Add(new Remark(job.Name.Value, whyNot));
            else if (!edited.Equals(job))
                steps.Add(new ChangeStep.Job(job.Name, job, edited));
        }

        return ForJobs($"Edit {edit.EditedFieldNames} of", steps, left);
    }

    /// <summary>Jobs that are already paused for at least as long keep their pause and its reason.</summary>
    public static Proposal Pause(IEnumerable<JobView> jobs, string reason, string by, DateTimeOffset? until)
    {
        var steps = new List<ChangeStep>();
        var left = new List<Remark>();
        foreach (var job in jobs)
        {
            if (Pauses.WhyExistingPauseIsKept(job.Pause, until) is { } kept)
                left.Add(new Remark(job.Definition.Name.Value, kept));
            else
                steps.Add(new ChangeStep.JobPause(job.Definition.Name, CreatePause(reason, by, until)));
        }

        return ForJobs("Pause", steps, left);
    }

    public static Proposal Resume(IEnumerable<JobView> jobs) =>
        ForJobs("Resume", jobs.Select(job => new ChangeStep.JobPause(job.Definition.Name, null)));

    /// <summary>Skips the jobs of watched crontabs, because an undo could not restore them.</summary>
    public static Proposal Delete(IEnumerable<JobView> jobs)
    {
        var steps = new List<ChangeStep>();
        var left = new List<Remark>();
        foreach (var job in jobs.Select(view => view.Definition))
        {
            if (WatchedJobs.WhyDeleteRefused(job) is { } watched)
                left.Add(new Remark(job.Name.Value, watched));
            else
                steps.Add(new ChangeStep.Job(job.Name, job, null));
        }

        return ForJobs("Delete", steps, left);
    }

    /// <param name="label">Null to pause all jobs.</param>
    public static Proposal PauseAll(JobLabel? label, string reason, string by, DateTimeOffset? until) =>
        ForStep("Pause", new ChangeStep.LabelPause(label, CreatePause(reason, by, until)));

    public static Proposal RemovePauseRule(PauseRule rule) =>
        ForStep("Resume", new ChangeStep.LabelPause(rule.Label, null));

    public static Proposal PutCalendar(CalendarDefinition calendar) =>
        ForStep("Save", new ChangeStep.Calendar(calendar.Name, null, calendar));

    /// <summary>
    /// A conditional save. It is rejected if the calendar was created, changed or deleted since <paramref name="seen"/>
    /// was read.
    /// </summary>
    public static Proposal EditCalendar(CalendarDefinition? seen, CalendarDefinition wanted) =>
        ForStep("Save", new ChangeStep.Calendar(wanted.Name, seen, wanted) { IsConditional = true });

    public static Proposal DeleteCalendar(CalendarId calendar) =>
        ForStep("Delete", new ChangeStep.Calendar(calendar, null, null));

    public static Proposal Drain(string node, string reason, string by) =>
        new($"Drain {node}", [new ChangeStep.NodeDrain(node, CreatePause(reason, by, null))]);

    public static Proposal Undrain(string node) => new($"Undrain {node}", [new ChangeStep.NodeDrain(node, null)]);

    internal static Proposal ForJobs(string verb, IEnumerable<ChangeStep> steps)
    {
        var all = steps.ToImmutableArray();
        return all is [var one] ? ForStep(verb, one) : new Proposal($"{verb} {all.Length:N0} jobs", all);
    }

    private static Proposal ForJobs(string verb, List<ChangeStep> steps, List<Remark> skipped) =>
        ForJobs(verb, steps) with
        {
            SkippedJobs = [.. skipped],
        };

    private static string ToJsonOrEmpty(JobDefinition? job) => job is null ? "" : JobDocument.ToJson(job);

    private static Proposal ForStep(string verb, ChangeStep step) => new($"{verb} {step.Subject}", [step]);

    private static Pause CreatePause(string reason, string by, DateTimeOffset? until) =>
        new(default, reason) { By = by, Until = until };
}

/// <summary>Explains why an item of a change was skipped or rejected.</summary>
public sealed record Remark(string Thing, string Text)
{
    /// <summary>Whether the remark concerns only some fields, and the others were changed.</summary>
    public bool IsPartial { get; init; }
}
