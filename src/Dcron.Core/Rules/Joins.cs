using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Schedules;

namespace Dcron.Core.Rules;

/// <summary>The rules for dependent jobs. A join collects the results of a job's parents for one due time. This works
/// because each execution inherits the due time and suffix of the execution that began the chain.</summary>
public static class Joins
{
    /// <summary>Applies a parent's results. Duplicates and results from other jobs are ignored.</summary>
    public static void ApplyParentResults(
        Decision decision,
        JobId parent,
        long epoch,
        ImmutableArray<UndeliveredEnd> ends
    )
    {
        foreach (var end in ends)
        {
            if (decision.State is not { Deleted: false } job || !job.Parents.Contains(parent))
                return;
            // Ignore executions that ended, or should have started, before this job was created.
            var predatesJob = end.At < job.CreatedAt || (end.Cause is { Ran: false } && end.Due < job.CreatedAt);
            if (predatesJob || job.DependentInbox.HasReceived(parent, epoch, end.Number))
                continue;
            var suffix = end is { Again: true, Suffix: "" }
                ? job.DependentInbox.GetSuffixForRerun(end.Due)
                : end.Suffix;
            var id = new ExecutionId(parent, end.Due, suffix);
            var ended = new JobEvent.ParentEnded(job.Name, decision.Now, id, end.Outcome, epoch, end.Number);
            ApplyParentResult(
                decision,
                ended with
                {
                    Cause = end.Cause,
                    Again = end.Again,
                    Inputs = end.Inputs,
                    RanUntilMs = end.RanUntilMs,
                    EndedAtMs = end.EndedAtMs,
                }
            );
        }
    }

    /// <summary>Records that a parent will never deliver a result for a due time. See
    /// <see cref="UpstreamProbe"/>.</summary>
    public static void ApplyMissingParentResult(
        Decision decision,
        JobId parent,
        DateTimeOffset due,
        string suffix,
        Cause cause
    )
    {
        if (decision.State is not { Deleted: false } job || !job.Parents.Contains(parent))
            return;
        // The parent's result may have arrived in the meantime.
        var join = job.DependentInbox.FindJoin(due, suffix);
        if (join is not { Settled: false } || !GetMissingParents(job, join).Contains(parent))
            return;
        var id = new ExecutionId(parent, due, suffix);
        var ended = new JobEvent.ParentEnded(job.Name, decision.Now, id, Outcome.Skipped, Epoch: 0, Number: 0);
        ApplyParentResult(decision, ended with { Cause = cause });
    }

    /// <summary>Records that a dependent job has acknowledged this job's results through a sequence number.</summary>
    public static Decision RecordDelivery(JobState job, PlanningContext context, JobId dependent, long number) =>
        new Decision(job, context).Emit(new JobEvent.DependentNotified(job.Name, context.Now, dependent, number));

    /// <param name="cause">Why a join may be late, for the skip reason.</param>
    internal static void StartReadyJoins(Decision decision, string cause)
    {
        if (decision.Job.Pause is not null || decision.Job.DependentInbox.Joins.IsEmpty)
            return;
        var readyBefore = decision.Now - MisfirePolicy.MisfireThreshold;
        SkipMisfiredJoins(decision, decision.Job.Definition.Misfire, cause, readyBefore, expected: false);
        foreach (var join in GetReadyJoins(decision.Job, decision.Now))
            StartExecution(decision, join);
    }

    /// <summary>Joins that became ready during a pause count as misfires.</summary>
    internal static void ApplyMisfirePolicyAfterPause(Decision decision, MisfirePolicy misfire, string cause) =>
        SkipMisfiredJoins(decision, misfire, cause, readyBefore: DateTimeOffset.MaxValue, expected: true);

    /// <summary>Called when the job or its parents have changed.</summary>
    internal static void SkipAllWaitingJoins(Decision decision, string reason)
    {
        foreach (var join in decision.Job.DependentInbox.Joins.Where(j => !j.Settled))
            SkipJoin(decision, join, reason, expected: true);
    }

    /// <summary>Whether a join is ready but could not be started yet.</summary>
    internal static bool HasReadyJoin(JobState job) =>
        job.Pause is null && !job.DependentInbox.Joins.IsEmpty && GetReadyJoins(job, DateTimeOffset.MaxValue).Any();

    /// <summary>Whether any due time is waiting for unfinished parents.</summary>
    public static bool WaitsForParents(JobState job)
    {
        foreach (var join in job.DependentInbox.Joins)
            if (IsAwaitingParents(job, join))
                return true;
        return false;
    }

    /// <summary>Each parent that a join is still waiting for, with that join.</summary>
    public static IEnumerable<(JobId Parent, Join Join)> GetAwaitedParents(JobState job) =>
        job
            .DependentInbox.Joins.Where(join => IsAwaitingParents(job, join))
            .SelectMany(join => GetMissingParents(job, join).Select(parent => (parent, join)));

    internal static bool IsAwaitingParents(JobState job, Join join) =>
        !join.Settled
        && join.Ends.Length < job.Parents.Length
        && !IsReady((AfterSchedule)job.Definition.Schedule, join);

    public static ImmutableArray<JobId> GetMissingParents(JobState job, Join join) =>
        [.. job.Parents.Where(p => join.Ends.All(end => end.Parent != p))];

    private static void ApplyParentResult(Decision decision, JobEvent.ParentEnded end)
    {
        var due = end.Parent.Due;
        var suffix = end.Parent.Suffix;
        var inbox = decision.Job.DependentInbox;
        if (inbox.FindMissedJoin(due, suffix) is { } missed)
        {
            // Only a requested rerun reopens a missed due time. A late parent result does not.
            var result = new ParentEnd(end.Parent.Job, end.Outcome) { Cause = end.Cause };
            var updated = missed.WithResult(result, decision.Now);
            var revives =
                end.Again && FindDisqualifyingResult((AfterSchedule)decision.Job.Definition.Schedule, updated) is null;
            if (revives)
                EvictOldestJoinIfFull(decision, due, suffix);
            decision.Emit(end with { Revives = revives });
            return;
        }

        var late = !end.Again && inbox.IsTooLateForJoin(due, suffix);
        if (!late && !end.Again)
            EvictOldestJoinIfFull(decision, due, suffix);
        decision.Emit(end);
        if (late)
            SkipLateParentResult(decision, end.Parent);
        else if (decision.Job.DependentInbox.FindJoin(due, suffix) is { Settled: false } join)
            SkipIfUnsatisfiable(decision, join, end.Parent);
    }

    // Dependent jobs are not notified, because this job may already have run for this due time.
    private static void SkipLateParentResult(Decision decision, ExecutionId parent)
    {
        var reason =
            $"after: {parent} ended too late; the job has settled this due time, or too many later ones, already";
        var cause = Cause.FromSkip(decision.Job.Name, reason) with { Ran = true, Expected = true };
        var skipped = new JobEvent.JoinSkipped(decision.Job.Name, decision.Now, parent.Due, parent.Suffix, reason);
        decision.Emit(skipped with { Cause = cause });
    }

    // Evicts the oldest join for a new one, and records that as a skip.
    private static void EvictOldestJoinIfFull(Decision decision, DateTimeOffset due, string suffix)
    {
        var job = decision.Job;
        var inbox = job.DependentInbox;
        if (inbox.Joins.Length < DependencyInbox.MaxJoins || inbox.FindJoin(due, suffix) is not null)
            return;
        if (inbox.Joins[0] is not { Settled: false } oldest)
            return;
        var why = job.Pause is null
            ? $"{FormatJobNames(GetMissingParents(job, oldest))} had not ended"
            : "the job was paused";
        SkipJoin(decision, oldest, $"after: {why}, and {DependencyInbox.MaxJoins} later due times wait");
    }

    private static void SkipIfUnsatisfiable(Decision decision, Join join, ExecutionId latest)
    {
        var job = decision.Job;
        if (job.Definition.StartsAt > join.Due || job.Definition.ExpiresAt <= join.Due)
        {
            var reason = $"after: {latest} ended, but its due time is outside the job's startsAt and expiresAt";
            SkipJoin(decision, join, reason, expected: true);
        }
        else if (FindDisqualifyingResult((AfterSchedule)job.Definition.Schedule, join) is { } end)
            SkipBecauseOfParent(decision, join, end);
    }

    private static ParentEnd? FindDisqualifyingResult(AfterSchedule after, Join join)
    {
        var others = join.Ends.Where(end => !MeetsTriggerCondition(after, end)).ToList();
        return others.Count >= (after.Join == AfterJoin.All ? 1 : after.Jobs.Length) ? others[^1] : null;
    }

    // A parent that did not run has neither succeeded nor failed. It counts as done if a job further upstream ran. So a
    // cleanup job runs wherever the chain stopped, but not if the chain never started.
    private static bool MeetsTriggerCondition(AfterSchedule after, ParentEnd end) =>
        after.IsTriggeredBy(end.Outcome) || (after.On == AfterOn.Done && end.Ran);

    // A parent may be killed before its due time, but dependent jobs must not start early.
    private static IEnumerable<Join> GetReadyJoins(JobState job, DateTimeOffset now) =>
        job.Definition.Schedule is AfterSchedule after
            ? job.DependentInbox.Joins.Where(join => !join.Settled && join.Due <= now && IsReady(after, join))
            : [];

    private static bool IsReady(AfterSchedule after, Join join) =>
        join.Ends.Count(end => MeetsTriggerCondition(after, end))
        >= (after.Join == AfterJoin.All ? after.Jobs.Length : 1);

    private static void StartExecution(Decision decision, Join join)
    {
        var job = decision.Job;
        var id = new ExecutionId(job.Name, join.Due, join.Suffix);
        if (job.FindOpenExecution(id) is not null)
        {
            SkipJoin(decision, join, "an execution of this due time is open, of a job of this name that was deleted");
            return;
        }

        // Check this job's own calendars, because the parent may be exempt from a blackout that applies to this job.
        // Workflows started by a manual run ignore calendars.
        if (join.Suffix.Length == 0 && job.Definition.WhyExcluded(join.Due) is { } excluded)
        {
            SkipJoin(decision, join, excluded, expected: true);
            return;
        }

        if (OverlapRules.GetOverlapSkipReason(job) is { } overlap)
        {
            SkipJoin(decision, join, overlap);
            return;
        }

        var inputs = InputInheritance.SelectDeclaredInputs(job.Definition, join.Inputs);
        if (InputInheritance.WhyNotInheritable(job.Definition, inputs) is { } unusable)
        {
            SkipJoin(decision, join, $"after: the inputs of the upstream run are not usable: {unusable}");
            return;
        }

        var context = decision.Context;
        var nodes = OverlapRules.ChooseNodes(job, context, id, forced: false);
        // If dependent jobs were notified of a skip of this due time, this run must replace the skip.
        var inPlaceOf = join.Again ? join.Suffix : null;
        if (nodes is null || context.Slots.HasConcurrencyLimit(job.Definition))
            PendingPlacement.PlanUnplacedExecution(decision, PlannedOn([PendingPlacement.PlaceholderNode]));
        else if (nodes.Count > 0)
            NodeGroups.Open(decision, PlannedOn(nodes), decision.Now);
        else
        {
            var target = job.Definition.EffectiveTarget;
            var waitStart = context.GetNodeWaitStart(target, join.ReadyAt);
            if (decision.Now >= waitStart + PendingPlacement.GetNodeWaitTimeout(job, context))
                SkipJoin(decision, join, Targeting.WhyNoEligibleNode(target, context.Nodes));
        }

        JobEvent.ExecutionPlanned PlannedOn(IReadOnlyList<NodeInfo> chosen) =>
            Planning.CreatePlannedEvent(job, decision.Now, id, Trigger.After, chosen, decision.Now) with
            {
                ReplacedSuffix = inPlaceOf,
                Overrides = inputs,
            };
    }

    private static void SkipMisfiredJoins(
        Decision decision,
        MisfirePolicy misfire,
        string cause,
        DateTimeOffset readyBefore,
        bool expected
    )
    {
        var job = decision.Job;
        var late = GetReadyJoins(job, decision.Now).Where(join => join.ReadyAt < readyBefore).ToList();
        if (late.Count == 0)
            return;
        var within = late.Where(join => join.ReadyAt >= decision.Now - misfire.Window);
        HashSet<Join> runs = misfire.Policy switch
        {
            CatchUp.Skip => [],
            CatchUp.Latest => [.. within.TakeLast(1)],
            CatchUp.All => [.. within],
            _ => throw new InvalidOperationException($"Unknown misfire policy {misfire.Policy}."),
        };
        foreach (var join in late.Where(join => !runs.Contains(join)))
            SkipJoin(decision, join, Misfires.FormatSkipReason(misfire, cause), expected);
    }

    // A parent did not meet the condition or did not run. Every downstream skip names the root cause.
    private static void SkipBecauseOfParent(Decision decision, Join join, ParentEnd end)
    {
        var job = decision.Job;
        var cause =
            end.Outcome == Outcome.Skipped
                ? end.Cause ?? Cause.FromSkip(end.Parent, "")
                : Cause.FromUpstreamOutcome(end.Parent, end.Outcome);
        var on = ((AfterSchedule)job.Definition.Schedule).On;
        var unless = on == AfterOn.Success ? "" : $": it runs on {JobDocumentWords.AfterOn.Format(on)}";
        if (!cause.Expected && end.Outcome is Outcome.Lost or Outcome.Skipped && Rollbacks.MayHaveRun(decision, join))
            SkipJoin(decision, join, Rollbacks.MayHaveRunReason);
        else
            SkipJoin(decision, join, $"after: {cause.Text}, so '{job.Name}' did not run{unless}", cause);
    }

    private static void SkipJoin(Decision decision, Join join, string reason, bool expected = false) =>
        SkipJoin(decision, join, reason, Cause.FromSkip(decision.Job.Name, reason) with { Expected = expected });

    private static void SkipJoin(Decision decision, Join join, string reason, Cause cause) =>
        decision.Emit(
            new JobEvent.JoinSkipped(decision.Job.Name, decision.Now, join.Due, join.Suffix, reason)
            {
                Cause = cause with { Ran = join.Ends.Any(end => end.Ran) },
                Dependents = decision.Context.GetDependents(decision.Job.Name),
                Again = join.Again,
            }
        );

    private static string FormatJobNames(ImmutableArray<JobId> jobs) => string.Join(", ", jobs.Select(j => $"'{j}'"));
}
