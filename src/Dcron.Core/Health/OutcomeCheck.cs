using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Rules;

namespace Dcron.Core.Health;

/// <summary>Scheduler data that <see cref="OutcomeCheck"/> needs besides a job's state. It explains delays and their
/// causes, but is never proof that a run started.</summary>
public interface IOutcomeContext
{
    DateTimeOffset Now { get; }

    /// <summary>No attempt later than this time is armed.</summary>
    DateTimeOffset PlanningHorizon { get; }

    /// <summary>The job's first due time after its cursor. The result may come from a cache.</summary>
    DateTimeOffset? GetFirstDueTimeAfterCursor(JobState job);

    /// <summary>When the attempt started, or null if no start was reported.</summary>
    DateTimeOffset? FindStartTime(AttemptId attempt);

    /// <summary>False if the node has left or is drained. Such a state is reported as a problem of the node, not of its
    /// jobs.</summary>
    bool IsNodeActive(string node);

    /// <summary>Whether an attempt that became ready at <paramref name="ready"/> is just waiting its turn: the node's
    /// queue for slots is making progress and has not yet passed the attempt.</summary>
    bool IsInProgressingQueue(string node, SlotPool pool, DateTimeOffset ready);

    bool HasConcurrencyLimit(JobDefinition job);

    /// <summary>When the runs that hold the job's limits should have freed a slot. Null if none is running.</summary>
    DateTimeOffset? GetSlotDeadline(JobDefinition job, DateTimeOffset ready);

    /// <summary>How long a due time may wait for an eligible node before it is skipped. Zero if an eligible node
    /// exists.</summary>
    TimeSpan GetMaxWaitForEligibleNode(JobState job);

    /// <summary>Why none of the job's nodes can read its crontab line, or null if one can.</summary>
    string? GetInactiveLineReason(JobState job);

    /// <summary>If the node's clock was set back, the time until which it runs no per-node lines. Otherwise
    /// null.</summary>
    DateTimeOffset? GetClockSuspensionEnd(string node);

    /// <summary>Why the attempt has not started yet. Empty if the reason is unknown.</summary>
    string GetWaitReason(JobState job, OpenExecution open, OpenAttempt attempt);

    /// <inheritdoc cref="ExecutionViews.IsStartInDoubt"/>
    bool IsStartInDoubt(JobState job, OpenExecution open, OpenAttempt attempt);
}

/// <summary>Compares a job's schedule with what actually started and ended. The same rule covers cluster jobs, per-node
/// lines and once lines, and does not rely on the planner or executor that should have started them.</summary>
public static class OutcomeCheck
{
    // A job with a cooldown is due more often than it runs, so passed due times do not prove a hang. The run must also
    // exceed the job's longest duration by this factor.
    private const int HungDurationFactorWithCooldown = 3;

    /// <param name="late">How long a due time or start may remain unreported.</param>
    /// <returns>Null if every due time is accounted for, or the job is not supposed to run.</returns>
    public static JobProblem? FindProblem(JobState job, IOutcomeContext context, TimeSpan late)
    {
        if (job is not { Pause: null, Deleted: false })
            return null;
        if (job.Definition.IsLocal && !context.IsNodeActive(GetCrontabNode(job)))
            return null;
        if (job.Definition.Crontab is not null && context.GetInactiveLineReason(job) is { } why)
            return new(MissReason.LineInactive, why);
        var cutoff = context.Now - late;
        return CheckClockSetBack(job, context)
            ?? CheckStuckRuns(job, context, cutoff)
            ?? WaitRules.CheckOwnQueue(job, context, cutoff)
            ?? CheckMissingRecord(job, context, cutoff);
    }

    private static JobProblem? CheckClockSetBack(JobState job, IOutcomeContext context)
    {
        var until =
            job.Definition.IsLocal ? context.GetClockSuspensionEnd(GetCrontabNode(job))
            : ClockResets.IsTooFarAhead(job.Cursor, context.PlanningHorizon) ? job.Cursor
            : null;
        if (until is null || job.Definition.NextDue(context.Now) is not { } due || due > until || job.IsPlanned(due))
            return null;
        var cause = $"the clock was set back, so the job does not run before {Instants.Format(until.Value)}";
        return new(MissReason.ClockSetBack, cause);
    }

    private static JobProblem? CheckStuckRuns(JobState job, IOutcomeContext context, DateTimeOffset cutoff)
    {
        JobProblem? waiting = null;
        foreach (var open in job.Open)
        {
            foreach (var attempt in open.Attempts)
            {
                if (attempt.IsFinished || attempt.StartAt > cutoff || WaitsForOwnNode(job, open, attempt, context))
                    continue;
                if (context.FindStartTime(attempt.Id) is not { } started)
                    waiting ??= CheckNotStarted(job, open, attempt, context, cutoff);
                else if (started <= cutoff && IsHung(job, started, context.Now))
                    return CreateHungProblem(
                        started,
                        job.Definition.Target.Independent ? $" on {attempt.Id.Node}" : ""
                    );
            }
        }

        return waiting;
    }

    /// <summary>One absent node of a group is a problem of that node, and of the job once it has missed the
    /// run.</summary>
    internal static bool WaitsForOwnNode(
        JobState job,
        OpenExecution open,
        OpenAttempt attempt,
        IOutcomeContext context
    ) =>
        attempt.Phase == AttemptPhase.Unplaced
        && NodeGroups.IsBoundToNode(job, open, attempt.Id)
        && !context.IsNodeActive(attempt.Id.Node)
        && context.GetMaxWaitForEligibleNode(job) == TimeSpan.Zero;

    private static JobProblem CreateHungProblem(DateTimeOffset started, string where)
    {
        var cause =
            $"the run that started at {Instants.Format(started)} has not finished, and holds back later runs{where}";
        return new(MissReason.Hung, cause) { Since = started };
    }

    private static bool IsHung(JobState job, DateTimeOffset started, DateTimeOffset now)
    {
        var holdsBack =
            job.Definition.Cooldown > TimeSpan.Zero
                ? now - started > HungDurationFactorWithCooldown * job.Counters.Durations.Longest
                : job.Definition.Overlap != OverlapPolicy.Allow;
        return holdsBack && DueTimes.HaveThreeDueTimesPassed(job.Definition, started, now);
    }

    private static JobProblem? CheckNotStarted(
        JobState job,
        OpenExecution open,
        OpenAttempt attempt,
        IOutcomeContext context,
        DateTimeOffset cutoff
    )
    {
        var placed = Instants.Later(attempt.StartAt, attempt.PlannedAt ?? attempt.StartAt);
        // If a later run has already started, this attempt cannot just be waiting in a queue.
        var isOvertaken =
            attempt.Phase != AttemptPhase.Unplaced
            && (HasRunStartedSince(job, placed, context) || HasLaterRunStarted(job, open, attempt, context));
        LastOutcomeList before =
        [
            .. job.Last.Where(end => end.Execution.Due <= open.Due || !string.IsNullOrEmpty(end.Execution.Suffix)),
        ];
        var ready = isOvertaken
            ? placed
            : PendingPlacement.GetUnblockedTime(job.Definition, before, asked: null, placed) ?? placed;
        if (ready > cutoff || (!isOvertaken && WaitsForEarlierRun(job, open, attempt, context)))
            return null;

        // Waiting for a concurrency limit, an eligible node or a busy executor is an intentional delay, like waiting
        // for an overlapping run.
        var isQueued =
            attempt.Phase == AttemptPhase.Unplaced
            || context.IsInProgressingQueue(attempt.Id.Node, SlotPools.ForWork(job.Definition.Work), ready);
        if (isQueued && !WaitRules.HasWaitedTooLong(job, attempt, ready, context))
            return null;
        var why = context.GetWaitReason(job, open, attempt) is { Length: > 0 } known
            ? known
            : $"node {attempt.Id.Node} has not reported a start";
        var reason = WaitRules.WaitsForLimit(job, attempt, context) ? MissReason.LimitFull : MissReason.NotStarted;
        var isPartial = open.Attempts.Any(other =>
            other.Id.Node != attempt.Id.Node && (other.Result?.StartedAt ?? context.FindStartTime(other.Id)) is not null
        );
        var where = isPartial && NodeGroups.IsBoundToNode(job, open, attempt.Id) ? " on every node" : "";
        var what = ExecutionViews.DescribeMissingStart(context.IsStartInDoubt(job, open, attempt));
        return new(reason, $"the run due at {Instants.Format(open.Due)} {what}{where}: {why}") { Since = ready };
    }

    // Giving up an unanswered revocation also advances StartedThrough, although the run may then be queued again.
    private static bool HasRunStartedSince(JobState job, DateTimeOffset placed, IOutcomeContext context) =>
        job.StartedThrough > placed
        && (
            job.FindOpenExecution(ExecutionId.Scheduled(job.Name, job.StartedThrough)) is not { } latest
            || latest.Attempts.Any(attempt => attempt.Result is not null)
            || IsRunning(latest.Attempts, context)
        );

    // Complements JobState.StartedThrough, which covers only the due times of the job's own schedule. This check relies
    // on executors receiving orders in the order in which they were planned.
    private static bool HasLaterRunStarted(
        JobState job,
        OpenExecution open,
        OpenAttempt attempt,
        IOutcomeContext context
    )
    {
        foreach (var other in job.Open)
        {
            if (other.Due <= open.Due || other.Forced)
                continue;
            if (
                other.Attempts.OnNode(attempt.Id.Node).Any(IsPlannedLaterOnSameNode)
                && (IsRunning(other.Attempts, context) || other.Attempts.Any(IsArmedRetry))
            )
                return true;
        }

        return false;

        bool IsPlannedLaterOnSameNode(OpenAttempt candidate) =>
            candidate.On == attempt.On
            && candidate.Id.Number == 1
            && candidate.StartAt > attempt.StartAt
            && candidate.PlannedAt > attempt.PlannedAt;
    }

    private static bool IsRunning(IEnumerable<OpenAttempt> attempts, IOutcomeContext context) =>
        attempts.Any(one => context.FindStartTime(one.Id) is not null);

    internal static bool WaitsForEarlierRun(
        JobState job,
        OpenExecution open,
        OpenAttempt attempt,
        IOutcomeContext context
    )
    {
        var mayOverlap = job.Definition.Overlap == OverlapPolicy.Allow || open.Forced;
        // An executor puts a retry ahead of the job's queue, even if a queued run has an earlier due time.
        var isAheadOfQueue = !mayOverlap && IsArmedRetry(attempt);
        if (!isAheadOfQueue && OverlapRules.WhyWaiting(job, open, attempt, context.Now) is not null)
            return true;
        return !mayOverlap && job.Open.Any(other => other.Id != open.Id && IsBlocking(other));

        bool IsBlocking(OpenExecution other) =>
            IsRunning(OverlapRules.GetRivals(job, other, attempt.Id.Node), context)
            || (!isAheadOfQueue && other.Attempts.OnProcess(attempt.On).Any(IsArmedRetry));
    }

    private static bool IsArmedRetry(OpenAttempt attempt) => attempt is { Phase: AttemptPhase.Armed, Id.Number: > 1 };

    private static JobProblem? CheckMissingRecord(JobState job, IOutcomeContext context, DateTimeOffset cutoff)
    {
        if (job.Cursor >= cutoff || context.GetFirstDueTimeAfterCursor(job) is not { } due || due > cutoff)
            return null;
        var time = Instants.Format(due);
        if (job.Definition.IsLocal)
            return new(MissReason.Unreported, $"node {GetCrontabNode(job)} has not reported the runs due since {time}")
            {
                Since = due,
            };
        if (job.Definition.GetPlannedStart(due) + context.GetMaxWaitForEligibleNode(job) > cutoff)
            return null;
        var revoked = job.Open.SelectMany(open => open.Attempts).FirstOrDefault(a => a.Phase == AttemptPhase.Revoking);
        if (revoked is null)
            return new(MissReason.NoRecord, $"the run due at {time} was neither started nor skipped") { Since = due };
        var cause = $"the run due at {time} has not started: node {revoked.Id.Node} has not confirmed a change";
        return new(MissReason.NotStarted, cause) { Since = due };
    }

    private static string GetCrontabNode(JobState job) => job.Definition.Crontab!.Nodes[0];
}
