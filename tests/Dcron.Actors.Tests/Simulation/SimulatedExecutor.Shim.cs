using Dcron.Core.Executions;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Simulation;

// The shim. The node's latest process stands for it, dead or alive: its ledger keeps the commands and their results until a successor takes them.
internal sealed partial class SimulatedExecutor
{
    private static readonly TimeSpan FenceMargin = TimeSpan.FromSeconds(1);

    // Each command has the grace of the process that started it.
    private readonly Dictionary<AttemptId, TimeSpan> graces = [];
    private readonly Dictionary<AttemptId, DateTimeOffset> fences = [];
    private bool isRemoved;

    /// <summary>Zero: it does not adopt, and its commands die with it.</summary>
    public TimeSpan ReturnGrace { get; }

    public bool HasMachine { get; private set; } = true;

    public bool RunsCommands => Alive && ReturnGrace > TimeSpan.Zero && ends.Count > 0;

    public void Crash(DateTimeOffset now)
    {
        if (!Alive) return;
        Alive = false;
        if (ReturnGrace == TimeSpan.Zero) KillCommands();
        // A successor that was never confirmed has not moved the fence.
        else foreach (var id in Supervised) fences.TryAdd(id, now + graces[id] - FenceMargin);
    }

    /// <summary>The commands, their results and the start ledger are gone.</summary>
    public void LoseMachine()
    {
        (Alive, HasMachine) = (false, false);
        KillCommands();
    }

    /// <summary>The cluster gives it up while its commands may run, so that no fence protects them.</summary>
    public void GiveUp()
    {
        isRemoved = true;
        foreach (var id in Supervised) promises.MayOverlap(id);
    }

    /// <summary>What the shim does without a node.</summary>
    public void Supervise(DateTimeOffset now)
    {
        if (ReturnGrace == TimeSpan.Zero) return;
        foreach (var (id, at) in fences.Where(fence => fence.Value <= now).ToList())
        {
            fences.Remove(id);
            promises.MayBeLost(id);
            if (!starts[id].Exclusive || !ends.TryGetValue(id, out var end) || end <= at) continue;
            (ends[id], told[id]) = (at, (Outcome.Lost, "fenced"));
            promises.Coverage.Fenced++;
        }

        foreach (var (id, end) in ends.Where(e => e.Value <= now).ToList()) EndRun(id, end);
    }

    private IEnumerable<AttemptId> Supervised => ledger.Entries().Select(entry => entry.Id).Where(graces.ContainsKey);

    private void NoteCommand(ArmedAttempt attempt)
    {
        if (ReturnGrace == TimeSpan.Zero) return;
        graces[attempt.Id] = ReturnGrace;
        promises.Supervised(attempt);
        if (isRemoved) promises.MayOverlap(attempt.Id);
    }

    private void KillCommands()
    {
        foreach (var id in Supervised) promises.MayBeLost(id);
        foreach (var id in ends.Keys) promises.Stopped(id);
        ends.Clear();
        fences.Clear();
        graces.Clear();
    }

    /// <param name="remembers">The start ledger is still there, so this process answers for the one before.</param>
    private void TakeOver(SimulatedExecutor before, bool remembers, DateTimeOffset now)
    {
        if (ReturnGrace == TimeSpan.Zero) before.KillCommands();
        foreach (var entry in before.ledger.Entries().Where(e => e.StartedAt is not null))
        {
            var supervised = before.graces.ContainsKey(entry.Id);
            if (supervised) AdoptCommand(before, entry, remembers);
            if (supervised || remembers) Adopt(before, entry, supervised, now);
        }
    }

    private void AdoptCommand(SimulatedExecutor before, LedgerEntry entry, bool remembers)
    {
        var id = entry.Id;
        graces[id] = before.graces[id];
        if (before.fences.TryGetValue(id, out var fence)) fences[id] = fence;
        if (before.told.TryGetValue(id, out var why)) told[id] = why;
        if (before.ends.Remove(id, out var end)) ends[id] = end;
        if (ends.ContainsKey(id)) promises.Adopted(id);
        // Its first batch lifts the fence, and it may die before the order to cut the command off arrives.
        if (!remembers) promises.MayOverlap(id);
    }
}
