using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>The end of a run, which the scheduler records later if there is an outage.</summary>
public readonly record struct RecordedEnd(DateTimeOffset EndedAt, DateTimeOffset RecordedAt);

/// <summary>What <see cref="Turns"/> needs to know about an attempt's waits, and a job's state lacks.</summary>
/// <param name="WaitedForOwnNode">Whether it was bound to its node, and could not be armed there at once.</param>
/// <param name="RunAhead">A recent run of the job, or of an independent job on the attempt's node.</param>
/// <param name="UpstreamEndedAt">See <see cref="Turns.GetLateUpstreamEnd"/>.</param>
public readonly record struct KnownWaits(bool WaitedForOwnNode, RecordedEnd? RunAhead, DateTimeOffset? UpstreamEndedAt);

/// <summary>Finds the end of an attempt's intended delay, from which its lateness counts. An outage is not
/// intended.</summary>
public static class Turns
{
    /// <summary>Longer than an executor holds back a result in a burst. Within it, the scheduler's clock is the better
    /// one.</summary>
    public static readonly TimeSpan MaxNormalDelay = TimeSpan.FromSeconds(4);

    /// <summary>The turn of an attempt that is being armed, or null if that is its start time. The turn is the earlier
    /// of the two if an outage postponed the start time itself.</summary>
    public static DateTimeOffset? GetTurn(
        JobState job,
        PlanningContext context,
        OpenExecution open,
        OpenAttempt armed,
        KnownWaits waits
    )
    {
        var readyAt = armed.Id.Number == 1 && waits.UpstreamEndedAt is { } end ? end : GetReadyTime(job, open, armed);
        var turn = Instants.Latest(
            readyAt,
            waits.WaitedForOwnNode ? Targeting.FindNode(context.Nodes, armed.Id.Node)?.AvailableSince : null,
            GetEndOfRunAhead(job, armed, readyAt, waits.RunAhead),
            GetEndOfSlotWait(job, context, open, armed, waits)
        );
        if (turn < armed.StartAt && open.IsScheduled)
            turn = Instants.Earliest(armed.StartAt, turn + job.Definition.GetNodeStartDelay(armed.Id.Node));
        return turn == armed.StartAt ? null : turn;
    }

    /// <summary>When the upstream runs of a join ended, if their results arrived late. Otherwise null.</summary>
    public static DateTimeOffset? GetLateUpstreamEnd(Join join)
    {
        if (join.Ends.IsEmpty || join.Ends.Any(end => end.EndedAtMs == 0))
            return null;
        var endedAt = Instants.Later(
            join.Due,
            DateTimeOffset.FromUnixTimeMilliseconds(join.Ends.Max(e => e.EndedAtMs))
        );
        return join.At - endedAt > MaxNormalDelay ? endedAt : null;
    }

    /// <summary>The start time before any wait, and without the node's offset. A catch-up that needs a slot or a node
    /// has a later start time, and so has a node whose offset counts from a late decision.</summary>
    private static DateTimeOffset GetReadyTime(JobState job, OpenExecution open, OpenAttempt attempt) =>
        open.IsScheduled && attempt.Id.Number == 1
            ? Instants.Earlier(attempt.StartAt, job.Definition.GetPlannedStart(open.Due))
            : attempt.StartAt;

    private static DateTimeOffset? GetEndOfRunAhead(
        JobState job,
        OpenAttempt armed,
        DateTimeOffset readyAt,
        RecordedEnd? runEnd
    )
    {
        if (job.Definition.Target.Independent)
            return NodeQueues.GetMaxConcurrentRuns(job, armed.Id.Node) is null ? null : runEnd?.EndedAt;
        var recorded = PendingPlacement.GetUnblockedTime(job.Definition, job.Last, asked: null, readyAt);
        return runEnd?.RecordedAt == recorded ? runEnd?.EndedAt : recorded;
    }

    private static DateTimeOffset? GetEndOfSlotWait(
        JobState job,
        PlanningContext context,
        OpenExecution open,
        OpenAttempt armed,
        KnownWaits waits
    )
    {
        if (!context.Slots.HasConcurrencyLimit(job.Definition))
            return null;
        // The later nodes of a rolling run do not all request a slot, and requests are not known for a resent order.
        if (open.Attempts.Any(other => other.HasBegun && other.PlannedAt < context.Now))
            return armed.PlannedAt;
        var end = context.Slots.GetEndOfWait(open.Id, context.Now);
        var isPostponed = open.Trigger == Trigger.CatchUp || waits.UpstreamEndedAt is not null;
        return isPostponed && (end - armed.StartAt)?.Duration() <= MaxNormalDelay ? null : end;
    }
}
