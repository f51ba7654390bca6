using Dcron.Core.Executions;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Simulation;

// Simulates the shim with the node's latest process, dead or alive, whose ledger keeps the commands and their results
// until a successor adopts them.
internal sealed partial class SimulatedExecutor
{
    private static readonly TimeSpan FenceMargin = TimeSpan.FromSeconds(1);

    // Each command keeps the return grace of the process that started it.
    private readonly Dictionary<AttemptId, TimeSpan> graces = [];
    private readonly Dictionary<AttemptId, DateTimeOffset> fences = [];
    private bool isRemoved;

    /// <summary>Zero if the node does not support adoption, so that its commands die with its process.</summary>
    public TimeSpan ReturnGrace { get; }

    public bool HasMachine { get; private set; } = true;

    public bool RunsCommands => Alive && ReturnGrace > TimeSpan.Zero && endTimes.Count > 0;

    public void Crash(DateTimeOffset now)
    {
        if (!Alive)
            return;
        Alive = false;
        if (ReturnGrace == TimeSpan.Zero)
            KillCommands();
        // An unconfirmed successor has not moved the fence deadline, so keep any existing one.
        else
            foreach (var id in SupervisedAttempts)
                fences.TryAdd(id, now + graces[id] - FenceMargin);
    }

    /// <summary>Simulates the loss of the machine, with its commands, their results and the start ledger.</summary>
    public void LoseMachine()
    {
        Alive = false;
        HasMachine = false;
        KillCommands();
    }

    /// <summary>Marks the node as removed while its commands may still run, so that no fence protects them.</summary>
    public void MarkRemoved()
    {
        isRemoved = true;
        foreach (var id in SupervisedAttempts)
            promises.AllowOverlap(id);
    }

    /// <summary>Fences and finishes commands, as the shim does while no node process is running.</summary>
    public void Supervise(DateTimeOffset now)
    {
        if (ReturnGrace == TimeSpan.Zero)
            return;
        foreach (var (id, at) in fences.Where(fence => fence.Value <= now).ToList())
        {
            fences.Remove(id);
            promises.AllowLoss(id);
            if (!starts[id].Exclusive || !endTimes.TryGetValue(id, out var end) || end <= at)
                continue;
            endTimes[id] = at;
            forcedOutcomes[id] = (Outcome.Lost, "fenced");
            promises.Coverage.Fenced++;
        }

        foreach (var (id, end) in endTimes.Where(e => e.Value <= now).ToList())
            EndRun(id, end);
    }

    private IEnumerable<AttemptId> SupervisedAttempts =>
        ledger.Entries().Select(entry => entry.Id).Where(graces.ContainsKey);

    private void TrackCommand(ArmedAttempt attempt)
    {
        if (ReturnGrace == TimeSpan.Zero)
            return;
        graces[attempt.Id] = ReturnGrace;
        promises.RecordSupervised(attempt);
        if (isRemoved)
            promises.AllowOverlap(attempt.Id);
    }

    private void KillCommands()
    {
        foreach (var id in SupervisedAttempts)
            promises.AllowLoss(id);
        foreach (var id in endTimes.Keys)
            promises.RecordStopped(id);
        endTimes.Clear();
        fences.Clear();
        graces.Clear();
    }

    /// <param name="hasStartLedger">Whether the start ledger survived, which makes this process the successor of the
    /// previous one.</param>
    private void AdoptFromPredecessor(SimulatedExecutor before, bool hasStartLedger, DateTimeOffset now)
    {
        if (ReturnGrace == TimeSpan.Zero)
            before.KillCommands();
        foreach (var entry in before.ledger.Entries().Where(e => e.StartedAt is not null))
        {
            var supervised = before.graces.ContainsKey(entry.Id);
            if (supervised)
                AdoptCommand(before, entry, hasStartLedger);
            if (supervised || hasStartLedger)
                Adopt(before, entry, supervised, now);
        }
    }

    private void AdoptCommand(SimulatedExecutor before, LedgerEntry entry, bool hasStartLedger)
    {
        var id = entry.Id;
        graces[id] = before.graces[id];
        if (before.fences.TryGetValue(id, out var fence))
            fences[id] = fence;
        if (before.forcedOutcomes.TryGetValue(id, out var why))
            forcedOutcomes[id] = why;
        if (before.endTimes.Remove(id, out var end))
            endTimes[id] = end;
        if (endTimes.ContainsKey(id))
            promises.RecordAdopted(id);
        // The first order batch lifts the fence, and the process may die before the order to cut off the command
        // arrives.
        if (!hasStartLedger)
            promises.AllowOverlap(id);
    }
}
