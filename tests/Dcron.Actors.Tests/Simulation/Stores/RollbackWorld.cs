using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Stores;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Stores;

namespace Dcron.Actors.Tests.Simulation.Stores;

/// <summary>Three nodes on a store that can lose its latest writes, with the real partition, ledgers and store rules.
/// Executors do not refuse recent attempts here, so the detection alone must prevent repeats.</summary>
/// <param name="hasWitnesses">False for nodes that remember nothing of their store.</param>
internal sealed class RollbackWorld(DependencyGraph dependencies, bool hasWitnesses)
{
    private const string Stream = "partition-0";

    private readonly List<PartitionEvents> journal = [];
    private readonly List<(TermBegan Term, int JournalLength)> terms = [];
    private readonly Machine[] machines = [new(0), new(1), new(2)];
    private SimulatedScheduler scheduler = null!;
    private StoreGuard guard = null!;
    private int acknowledgedLength;

    public DateTimeOffset Now { get; private set; } = new(2026, 3, 2, 10, 0, 0, 300, TimeSpan.Zero);

    public List<(ExecutionId Execution, int Number)> Starts { get; } = [];

    public long Epoch => terms[^1].Term.Store!.Epoch;

    public int JournalLength => journal.Count;

    public void Send(JobCommand command) =>
        scheduler.Tell(new RoutedCommand(command, new CallbackActorRef("client", _ => { })));

    public void Run(int steps, bool isStoreUp = true)
    {
        for (var i = 0; i < steps; i++)
        {
            Now += TimeSpan.FromMilliseconds(500);
            foreach (var machine in machines)
                RunAttempts(machine);
            if (!isStoreUp)
                continue;
            scheduler.Decide(Now);
            scheduler.Persist(Now);
            Acknowledge();
        }
    }

    /// <summary>The store applies a write whose reply never arrives.</summary>
    public void TimeOutWrite()
    {
        scheduler.Decide(Now);
        scheduler.Persist(Now, conclude: false);
    }

    /// <summary>The node's witness file falls back to an earlier version, or is lost.</summary>
    public void CutPower(int node, int lostVersions)
    {
        var machine = machines[node];
        machine.Memory = new(machine.Saved.SkipLast(lostVersions).LastOrDefault(), machine.Saved.Add);
    }

    /// <returns>Whether an acknowledged entry was lost.</returns>
    public bool RollBack(int length)
    {
        journal.RemoveRange(length, journal.Count - length);
        terms.RemoveAll(term => term.JournalLength > length);
        return length < acknowledgedLength;
    }

    public void BeginTerm(int node)
    {
        do
        {
            Now += TimeSpan.FromMilliseconds(10);
            PersistTerm(hasWitnesses ? machines[node].Memory : new(null, _ => { }));
        } while (machines.Count(machine => hasWitnesses && !guard.VerifyWitness(machine.Memory.Witness)) > 0);

        scheduler = new(guard.Term.Term, journal, [], [], dependencies, Now, rollback: terms[^1].Term.Rollback);
        foreach (var machine in machines)
        {
            var link = new CallbackActorRef("link", message => Obey(machine, (SendOrders)message));
            scheduler.Tell(new NodeReady(machine.Node, link, [.. machine.Ledger.GetEntries()], 1, 1, []));
        }
    }

    private void PersistTerm(StoreMemory memory)
    {
        var last = terms.LastOrDefault().Term;
        var positions = new Dictionary<string, long> { [Stream] = journal.Count };
        var comparison = new StoreComparison(last?.Store, last?.Term ?? 0, last?.At ?? Now, memory.Witness, positions)
        {
            KnownRollback = last?.Rollback,
            IsWitnessComplete =
                memory.Guard == guard
                && guard?.Term.Epoch == memory.Witness?.Epoch
                && guard?.Term.Term == memory.Witness?.Term,
        };
        var (store, rollback) = comparison.Decide("store", "", SimulatedScheduler.Settings.ArmAhead, Now);
        terms.Add((new(comparison.NextTerm, "", Now) { Store = store, Rollback = rollback }, journal.Count));
        memory.Guard = guard = new(memory, new(store.Id, store.Epoch, comparison.NextTerm, Now), _ => { });
        journal.Add(new([]));
        Acknowledge();
    }

    private void Acknowledge() => guard.RecordWrite(Stream, acknowledgedLength = journal.Count, [], Now);

    private void Obey(Machine machine, SendOrders batch)
    {
        machine.Memory.Remember(guard.Term with { At = Now, Positions = [new(Stream, journal.Count)] });
        foreach (var order in batch.Orders)
        {
            if (order is Order.Arm arm)
                machine.Ledger.Arm(arm.Attempt);
            else if (order is Order.Disarm disarm)
                Report(machine, [machine.Ledger.Disarm(disarm.Attempt, disarm.RevocationId)]);
            else if (order is Order.Acknowledge acknowledge)
                machine.Ledger.RecordSchedulerAck(acknowledge.Attempt);
        }
    }

    private void RunAttempts(Machine machine)
    {
        var ledger = machine.Ledger;
        foreach (var overlap in ledger.ApplyOverlapPolicies(Now))
            Finish(overlap.Attempt.Id, new(overlap.Outcome, null, overlap.Reason, null, Now));
        while (ledger.StartNextDue(Now)?.Attempt.Id is { } started)
            Starts.Add((started.Execution, started.Number));
        foreach (var run in ledger.GetEntries().Where(entry => entry.Phase == LedgerPhase.Running).ToList())
        {
            // One in five runs is long enough to span a rollback.
            var hash = StableHash.Compute($"{run.Id}");
            if (hash % 5 > 0 || Now - run.StartedAt > TimeSpan.FromSeconds(25))
                Finish(run.Id, new(hash % 4 == 0 ? Outcome.Failed : Outcome.Succeeded, null, "", run.StartedAt, Now));
        }

        Report(machine, [.. ledger.GetUnacknowledgedResults(DateTimeOffset.MaxValue)]);

        void Finish(AttemptId id, AttemptResult result)
        {
            ledger.RecordResult(id, result);
            ledger.RecordHistoryAck(id);
        }
    }

    private void Report(Machine machine, ImmutableArray<Report> reports) =>
        scheduler.Tell(new NodeReports(machine.Node.Incarnation, reports));

    private sealed class Machine(int index)
    {
        public NodeInfo Node { get; } =
            new($"n{index}", new Incarnation(index + 1), ImmutableSortedDictionary<string, string>.Empty);

        public ExecutorLedger Ledger { get; } = new();

        public List<StoreWitness> Saved { get; } = [];

        public StoreMemory Memory
        {
            get => field ??= new(null, Saved.Add);
            set;
        }
    }
}
