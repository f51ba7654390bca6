using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Core.Rules;

/// <summary>Determines whether a parent can still deliver a result for a due time that a dependent job waits for. It
/// visits the parent and all its upstream jobs, each in its own partition. It stops at the first that may still produce
/// a result, which will then arrive normally. If there is none, the dependent job would wait forever.</summary>
/// <remarks>Upstream jobs are checked before their dependents. A result in transit is therefore either found further
/// down the chain, or has reached the dependent job.</remarks>
public sealed record UpstreamProbe
{
    public UpstreamProbe(JobId dependent, JobId parent, DateTimeOffset due, string suffix)
    {
        Dependent = dependent;
        Parent = parent;
        Due = due;
        ExecutionSuffix = suffix;
        JobsToCheck = [(parent, false)];
        VisitedJobs = [parent];
    }

    public JobId Dependent { get; }

    public JobId Parent { get; }

    public DateTimeOffset Due { get; }

    public string ExecutionSuffix { get; }

    private ImmutableStack<(JobId Job, bool ParentsAsked)> JobsToCheck { get; init; }

    private ImmutableHashSet<JobId> VisitedJobs { get; init; }

    /// <summary>The next job to check, or null if no job is left.</summary>
    public JobId? NextJobToCheck => JobsToCheck.IsEmpty ? null : JobsToCheck.Peek().Job;

    /// <summary>Why the parent has no result for the due time. Null until a job has been checked.</summary>
    public Cause? MissingResultCause { get; private init; }

    /// <summary>Checks <see cref="NextJobToCheck"/> and advances. Null if it may still produce a result.</summary>
    /// <param name="job">Null if no job has that name.</param>
    public UpstreamProbe? CheckNextJob(JobState? job, PlanningContext context)
    {
        var rest = JobsToCheck.Pop(out var asked);
        if (job is not null && (HasPendingResult(job) || MayStillStart(job, context)))
            return null;
        if (job is { Deleted: false, Parents: { IsEmpty: false } parents } && !asked.ParentsAsked)
        {
            // Check the parents first, so that the cause names the most upstream job without a result.
            var further = parents.Where(parent => !VisitedJobs.Contains(parent)).ToList();
            var toCheck = rest.Push((asked.Job, true));
            foreach (var parent in further)
                toCheck = toCheck.Push((parent, false));
            return this with { JobsToCheck = toCheck, VisitedJobs = VisitedJobs.Union(further) };
        }

        var cause = MissingResultCause ?? WhyNoResult(asked.Job, job, context);
        return this with { JobsToCheck = rest, MissingResultCause = cause };
    }

    // Whether the job has an open execution or an undelivered result for the due time.
    private bool HasPendingResult(JobState job) =>
        job.Open.Any(open => open.Due == Due && (open.InPlaceOf ?? open.Id.Suffix ?? "") == ExecutionSuffix)
        || job.ParentOutbox.Undelivered.Any(end => end.Due == Due && end.Suffix == ExecutionSuffix);

    private bool MayStillStart(JobState job, PlanningContext context)
    {
        if (job.Deleted || context.QuarantineReason is not null)
            return false;
        if (!job.Parents.IsEmpty)
            return job.DependentInbox.FindJoin(Due, ExecutionSuffix) is { Settled: false } join
                && (job.Pause is null || WouldCatchUpAfterPause(job, join.ReadyAt, context));
        if (ExecutionSuffix.Length > 0)
            return job.Backfill is { } backfill && backfill.Id == ExecutionSuffix && backfill.Left.Contains(Due);
        if (Due > context.Now)
            return true;
        return Due > job.Cursor
            && IsScheduledAtDueTime(job)
            && (job.Pause is null || WouldCatchUpAfterPause(job, job.Definition.GetPlannedStart(Due), context));
    }

    private static bool WouldCatchUpAfterPause(JobState job, DateTimeOffset since, PlanningContext context) =>
        job.Definition.Misfire is { Policy: not CatchUp.Skip } misfire && since >= context.Now - misfire.Window;

    private bool IsScheduledAtDueTime(JobState job) => job.Definition.NextDue(Due.AddTicks(-1)) == Due;

    private Cause WhyNoResult(JobId name, JobState? job, PlanningContext context)
    {
        if (job is null or { Deleted: true })
            return new Cause($"there is no job '{name}'");
        if (context.QuarantineReason is not null)
            return new Cause($"'{name}' is quarantined");
        if (ExecutionSuffix.Length > 0)
            return new Cause($"'{name}' has no part in this run");
        if (job.Parents.IsEmpty && !IsScheduledAtDueTime(job))
            return new Cause($"'{name}' is not due then") { Expected = true };
        return new Cause(job.Pause is null ? $"'{name}' did not run for this due time" : $"'{name}' is paused");
    }
}
