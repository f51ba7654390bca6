using System.Collections.Immutable;
using System.Globalization;
using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Jobs;
using Dcron.Core.Rules;

namespace Dcron.Core.Changes;

/// <summary>A change that is not made yet: a <see cref="Forecast"/> tells what it would do.</summary>
/// <param name="Title">As an order, such as <c>Pause 3 jobs</c>.</param>
public sealed record Proposal(string Title, ImmutableArray<ChangeStep> Steps)
{
    /// <summary>Jobs that were asked for and to which it cannot be done.</summary>
    public ImmutableArray<Remark> LeftOut { get; init; } = [];

    /// <summary>It reverses an earlier change, and leaves alone what somebody has changed since.</summary>
    public bool IsUndo { get; init; }

    /// <summary>Another as soon as it is about other things, or about jobs that are or would be defined otherwise.</summary>
    public string Fingerprint() => Steps
        .Select(step => step is ChangeStep.Job job ? Document(job.Before) + Document(job.After) : step.Thing)
        .Aggregate(StableHash.Of(Title), (sum, text) => unchecked(sum + StableHash.Of(text)))
        .ToString("x16", CultureInfo.InvariantCulture);

    public static Proposal Edit(JobView present, JobDefinition wanted) =>
        new($"Edit {wanted.Name}", present.Definition.Equals(wanted) ? [] : [new ChangeStep.Job(wanted.Name, present.Definition, wanted)]);

    /// <summary>Jobs that are so already have no step.</summary>
    public static Proposal Edit(IEnumerable<JobView> jobs, JobEdit edit)
    {
        var (steps, left) = (new List<ChangeStep>(), new List<Remark>());
        foreach (var job in jobs.Select(view => view.Definition))
        {
            if (WatchedJobs.WhyReadOnly(job) is { } watched) left.Add(new Remark(job.Name.Value, watched));
            else if (!edit.TryApply(job, out var edited, out var whyNot)) left.Add(new Remark(job.Name.Value, whyNot));
            else if (!edited.Equals(job)) steps.Add(new ChangeStep.Job(job.Name, job, edited));
        }

        return OfJobs($"Edit {edit.Fields} of", steps) with { LeftOut = [.. left] };
    }

    /// <summary>Jobs that are already paused for at least as long keep their pause and its reason.</summary>
    public static Proposal Pause(IEnumerable<JobView> jobs, string reason, string by, DateTimeOffset? until)
    {
        var (steps, left) = (new List<ChangeStep>(), new List<Remark>());
        foreach (var job in jobs)
        {
            if (Pauses.WhyKept(job.Pause, until) is { } kept) left.Add(new Remark(job.Definition.Name.Value, kept));
            else steps.Add(new ChangeStep.JobPause(job.Definition.Name, Held(reason, by, until)));
        }

        return OfJobs("Pause", steps) with { LeftOut = [.. left] };
    }

    public static Proposal Resume(IEnumerable<JobView> jobs) => OfJobs("Resume", jobs.Select(job => new ChangeStep.JobPause(job.Definition.Name, null)));

    /// <summary>Jobs of watched crontabs are left out, because no undo could restore them.</summary>
    public static Proposal Delete(IEnumerable<JobView> jobs)
    {
        var (steps, left) = (new List<ChangeStep>(), new List<Remark>());
        foreach (var job in jobs.Select(view => view.Definition))
        {
            if (WatchedJobs.WhyNoDelete(job) is { } watched) left.Add(new Remark(job.Name.Value, watched));
            else steps.Add(new ChangeStep.Job(job.Name, job, null));
        }

        return OfJobs("Delete", steps) with { LeftOut = [.. left] };
    }

    /// <param name="label">Null: all jobs.</param>
    public static Proposal PauseAll(JobLabel? label, string reason, string by, DateTimeOffset? until) =>
        OfOne("Pause", new ChangeStep.LabelPause(label, Held(reason, by, until)));

    public static Proposal Lift(PauseRule rule) => OfOne("Resume", new ChangeStep.LabelPause(rule.Label, null));

    public static Proposal PutCalendar(CalendarDefinition calendar) => OfOne("Save", new ChangeStep.Calendar(calendar.Name, null, calendar));

    /// <summary>Refused where the calendar is no longer the one that was seen, or where there is one and none was seen.</summary>
    public static Proposal EditCalendar(CalendarDefinition? seen, CalendarDefinition wanted) =>
        OfOne("Save", new ChangeStep.Calendar(wanted.Name, seen, wanted) { IsConditional = true });

    public static Proposal DeleteCalendar(CalendarId calendar) => OfOne("Delete", new ChangeStep.Calendar(calendar, null, null));

    public static Proposal Drain(string node, string reason, string by) =>
        new($"Drain {node}", [new ChangeStep.NodeDrain(node, Held(reason, by, null))]);

    public static Proposal Undrain(string node) => new($"Undrain {node}", [new ChangeStep.NodeDrain(node, null)]);

    internal static Proposal OfJobs(string order, IEnumerable<ChangeStep> steps)
    {
        var all = steps.ToImmutableArray();
        return all is [var one] ? OfOne(order, one) : new Proposal($"{order} {all.Length:N0} jobs", all);
    }

    private static string Document(JobDefinition? job) => job is null ? "" : JobDocument.ToJson(job);

    private static Proposal OfOne(string order, ChangeStep step) => new($"{order} {step.Thing}", [step]);

    private static Pause Held(string reason, string by, DateTimeOffset? until) => new(default, reason) { By = by, Until = until };
}

/// <summary>What there is to say of one thing of a change.</summary>
public sealed record Remark(string Thing, string Text)
{
    /// <summary>It concerns some fields only, and the others are changed.</summary>
    public bool IsPartial { get; init; }
}
