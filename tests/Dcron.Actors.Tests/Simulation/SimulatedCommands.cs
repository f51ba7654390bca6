using Dcron.Actors.Tests.Simulation.Checkers;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Simulation;

/// <summary>The commands of one executor process. With a return grace they run under a shim, so they outlive the
/// process until a successor adopts them or the shim kills them at the fence deadline.</summary>
internal sealed class SimulatedCommands(ExecutorLedger ledger, TimeSpan returnGrace, GuaranteeChecker guarantees)
{
    private static readonly TimeSpan FenceMargin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxStopTime = TimeSpan.FromMilliseconds(300);

    private readonly Dictionary<AttemptId, DateTimeOffset> endTimes = [];
    private readonly Dictionary<AttemptId, (Outcome Outcome, string Reason)> forcedOutcomes = [];
    private readonly Dictionary<AttemptId, DateTimeOffset> fenceDeadlines = [];

    // Each command keeps the return grace of the process that started it.
    private readonly Dictionary<AttemptId, (TimeSpan ReturnGrace, bool IsExclusive)> shims = [];
    private bool isNodeRemoved;

    public IReadOnlyCollection<AttemptId> RunningAttempts => endTimes.Keys;

    private IEnumerable<AttemptId> SupervisedAttempts =>
        ledger.GetEntries().Select(entry => entry.Id).Where(IsSupervised);

    public bool IsRunning(AttemptId id) => endTimes.ContainsKey(id);

    public bool IsSupervised(AttemptId id) => shims.ContainsKey(id);

    public void StartCommand(ArmedAttempt attempt, DateTimeOffset endsAt)
    {
        endTimes[attempt.Id] = endsAt;
        if (returnGrace == TimeSpan.Zero)
            return;
        shims[attempt.Id] = (returnGrace, attempt.Exclusive);
        guarantees.Adoption.RecordSupervised(attempt);
        if (isNodeRemoved)
            guarantees.Adoption.AllowOverlap(attempt.Id);
    }

    public void StopCommand(AttemptId id, Outcome outcome, string reason, DateTimeOffset now)
    {
        if (forcedOutcomes.TryAdd(id, (outcome, reason)))
            endTimes[id] = Instants.Earlier(endTimes[id], now + MaxStopTime);
    }

    /// <summary>Removes the commands that have ended by now, and returns their results.</summary>
    public List<(AttemptId Id, Outcome Outcome, string Reason, DateTimeOffset EndedAt)> RemoveEnded(DateTimeOffset now)
    {
        var results = new List<(AttemptId, Outcome, string, DateTimeOffset)>();
        foreach (var (id, endedAt) in endTimes.Where(e => e.Value <= now).ToList())
        {
            endTimes.Remove(id);
            guarantees.Concurrency.RecordStopped(id);
            var (outcome, reason) = forcedOutcomes.TryGetValue(id, out var forced)
                ? forced
                : (ShouldFail(id) ? Outcome.Failed : Outcome.Succeeded, "");
            guarantees.Adoption.RecordOutcome(id, outcome);
            results.Add((id, outcome, reason, endedAt));
        }

        return results;
    }

    /// <summary>Kills all commands and their shims, so that they leave no result.</summary>
    public void KillAll()
    {
        foreach (var id in SupervisedAttempts)
            guarantees.Adoption.AllowLoss(id);
        foreach (var id in endTimes.Keys)
            guarantees.Concurrency.RecordStopped(id);
        endTimes.Clear();
        fenceDeadlines.Clear();
        shims.Clear();
    }

    /// <summary>Marks the node as removed while its commands may still run. No fence deadline stops them in time, so
    /// they are allowed to overlap later runs.</summary>
    public void MarkNodeRemoved()
    {
        isNodeRemoved = true;
        foreach (var id in SupervisedAttempts)
            guarantees.Adoption.AllowOverlap(id);
    }

    public void SetFenceDeadlines(DateTimeOffset now)
    {
        // Keep an existing deadline, because a successor process extends it only once the scheduler has confirmed the
        // adoption.
        foreach (var id in SupervisedAttempts)
            fenceDeadlines.TryAdd(id, now + shims[id].ReturnGrace - FenceMargin);
    }

    public void ClearFenceDeadlines() => fenceDeadlines.Clear();

    public void FenceOverdueCommands(DateTimeOffset now)
    {
        foreach (var (id, deadline) in fenceDeadlines.Where(fence => fence.Value <= now).ToList())
        {
            fenceDeadlines.Remove(id);
            guarantees.Adoption.AllowLoss(id);
            if (!shims[id].IsExclusive || !endTimes.TryGetValue(id, out var end) || end <= deadline)
                continue;
            endTimes[id] = deadline;
            forcedOutcomes[id] = (Outcome.Lost, "fenced");
            guarantees.Adoption.Coverage.Fenced++;
        }
    }

    public void AdoptCommand(AttemptId id, SimulatedCommands predecessor, bool hasStartLedger)
    {
        shims[id] = predecessor.shims[id];
        if (predecessor.fenceDeadlines.TryGetValue(id, out var deadline))
            fenceDeadlines[id] = deadline;
        if (predecessor.forcedOutcomes.TryGetValue(id, out var forced))
            forcedOutcomes[id] = forced;
        if (predecessor.endTimes.Remove(id, out var end))
            endTimes[id] = end;
        if (IsRunning(id))
            guarantees.Adoption.RecordAdopted(id);
        // Without the start ledger, overlap is possible: the first batch of orders clears the fence deadline, and the
        // process may die before the order to stop the command arrives.
        if (!hasStartLedger)
            guarantees.Adoption.AllowOverlap(id);
    }

    private static bool ShouldFail(AttemptId id) => StableHash.Compute(id.ToString()) % 5 == 0;
}
