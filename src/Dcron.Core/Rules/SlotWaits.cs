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
        waits.TryGetValue(execution, out var wait) ? wait.ContinueUntil(now).BlockedUntil : null;

    public void RecordRequest(OpenAttempt attempt, bool isBoundToNode, DateTimeOffset now)
    {
        if (!isBoundToNode)
            lastRequestTimes[attempt.Id] = now;
        var wait = waits.GetValueOrDefault(attempt.Id.Execution);
        wait = wait with { SeenAt = Instants.Later(wait.SeenAt, attempt.StartAt) };
        waits[attempt.Id.Execution] = wait.ContinueUntil(now);
    }

    public void RemovePlaced(JobState job)
    {
        foreach (var id in lastRequestTimes.Keys)
            if (job.FindOpenExecution(id.Execution)?.FindAttempt(id) is not { Phase: AttemptPhase.Unplaced })
                lastRequestTimes.Remove(id);
        foreach (var id in waits.Keys)
            if (job.FindOpenExecution(id)?.Attempts.CountInPhase(AttemptPhase.Unplaced) is null or 0)
                waits.Remove(id);
    }

    private readonly record struct Wait(DateTimeOffset SeenAt, DateTimeOffset CountsFrom, DateTimeOffset? BlockedUntil)
    {
        // Just after an outage, a slot may be held by a run that ended long ago and whose result is on its way.
        public Wait ContinueUntil(DateTimeOffset now)
        {
            var countsFrom = now - SeenAt > Turns.MaxNormalDelay ? now + Turns.MaxNormalDelay : CountsFrom;
            return new(now, countsFrom, now >= countsFrom ? now : BlockedUntil);
        }
    }
}
