using Dcron.Core.Jobs;

namespace Dcron.Core.Rules;

/// <summary>Until when the executions of one job waited for a slot. A waiting attempt repeats its request every second,
/// so a longer gap means that something else held it back, such as an outage.</summary>
internal sealed class SlotWaits
{
    private readonly Dictionary<AttemptId, DateTimeOffset> lastRequestTimes = [];
    private readonly Dictionary<ExecutionId, Wait> waits = [];

    public DateTimeOffset? GetLastRequestTime(AttemptId attempt) =>
        lastRequestTimes.TryGetValue(attempt, out var at) ? at : null;

    /// <summary>Null if the execution, which gets a slot now, was never held back by a limit.</summary>
    public DateTimeOffset? GetEnd(ExecutionId execution, DateTimeOffset now) =>
        waits.TryGetValue(execution, out var wait) ? wait.Observe(now).Block().BlockedUntil : null;

    public void RecordRequest(OpenAttempt attempt, bool isBoundToNode, DateTimeOffset now)
    {
        if (!isBoundToNode)
            lastRequestTimes[attempt.Id] = now;
        waits[attempt.Id.Execution] = Observe(attempt, now).Block();
    }

    /// <summary>An attempt behind an earlier execution requests no slot, which must not look like a gap.</summary>
    public void RecordOverlapWait(OpenAttempt attempt, DateTimeOffset now) =>
        waits[attempt.Id.Execution] = Observe(attempt, now);

    public void RemovePlaced(JobState job)
    {
        foreach (var id in lastRequestTimes.Keys)
            if (job.FindOpenExecution(id.Execution)?.FindAttempt(id) is not { Phase: AttemptPhase.Unplaced })
                lastRequestTimes.Remove(id);
        foreach (var id in waits.Keys)
            if (job.FindOpenExecution(id)?.Attempts.CountInPhase(AttemptPhase.Unplaced) is null or 0)
                waits.Remove(id);
    }

    private Wait Observe(OpenAttempt attempt, DateTimeOffset now)
    {
        var wait = waits.GetValueOrDefault(attempt.Id.Execution);
        return (wait with { SeenAt = Instants.Later(wait.SeenAt, attempt.StartAt) }).Observe(now);
    }

    private readonly record struct Wait(DateTimeOffset SeenAt, DateTimeOffset CountsFrom, DateTimeOffset? BlockedUntil)
    {
        // Just after an outage, a slot may be held by a run that ended long ago and whose result is on its way.
        public Wait Observe(DateTimeOffset now) =>
            new(now, now - SeenAt > Turns.MaxNormalDelay ? now + Turns.MaxNormalDelay : CountsFrom, BlockedUntil);

        public Wait Block() => SeenAt >= CountsFrom ? this with { BlockedUntil = SeenAt } : this;
    }
}
