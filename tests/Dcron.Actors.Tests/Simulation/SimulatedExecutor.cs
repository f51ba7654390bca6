using System.Collections.Immutable;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Simulation;

/// <summary>An executor process: the real ledger, plus the actor's order numbering, term fencing and execution lease.</summary>
internal sealed partial class SimulatedExecutor
{
    private readonly NodeInfo node;
    private readonly World world;
    private readonly Promises promises;
    private readonly ExecutorLedger ledger = new();
    private readonly Dictionary<AttemptId, ArmedAttempt> starts = [];
    private readonly Dictionary<AttemptId, DateTimeOffset> ends = [];
    private readonly Dictionary<AttemptId, (Outcome Outcome, string Reason)> told = [];
    private readonly List<Report> reports = [];
    private readonly ImmutableArray<Incarnation> predecessors;
    private SimulatedLink? scheduler;
    private long lastOrders;

    /// <param name="before">The node's previous process on the same machine.</param>
    /// <param name="remembers">Whether the start ledger of that process survived.</param>
    public SimulatedExecutor(NodeInfo node, TimeSpan clockError, TimeSpan returnGrace, World world, SimulatedExecutor? before, bool remembers)
    {
        (this.node, ClockError, ReturnGrace, this.world, promises) = (node, clockError, returnGrace, world, world.Promises);
        predecessors = before is null || !remembers ? [] : [.. before.predecessors, before.node.Incarnation];
        if (before is not null) TakeOver(before, remembers, world.Now);
    }

    public NodeInfo Node => node;

    /// <summary>How far the node's clock is ahead of true time.</summary>
    public TimeSpan ClockError { get; }

    public bool Alive { get; private set; } = true;

    /// <summary>Whether the executor is shutting down and starts no more attempts.</summary>
    public bool Stopping { get; private set; }

    /// <summary>When the execution lease expires, in true time. Null while it is continuously renewed.</summary>
    public DateTimeOffset? WarrantEnds { get; set; }

    public void Stop() => Stopping = true;

    /// <summary>Ends the running attempts as lost, because the shutdown cannot wait for them any longer.</summary>
    public void CutOff(DateTimeOffset now)
    {
        foreach (var id in ends.Keys.ToList()) EndRunning(id, Outcome.Lost, Core.Executions.CutOff.Reason(node.Name), now);
    }

    public void Receive(ExecutorMessage message, SimulatedLink from, DateTimeOffset now)
    {
        if (!Alive) return;
        switch (message)
        {
            case Hello hello: OnHello(hello, from); break;
            case OrderBatch batch: OnOrders(batch, from, now); break;
            default: throw new InvalidOperationException($"An executor does not take {message}.");
        }
    }

    /// <summary>Starts and finishes the attempts that are due by the executor's own clock.</summary>
    public void Work(DateTimeOffset now)
    {
        if (!Alive) return;
        foreach (var (id, end) in ends.Where(e => e.Value <= now).ToList()) EndRun(id, end);
        if (Stopping || (WarrantEnds is { } until && now >= until)) return;
        // Loop, because ending one attempt can trigger another overlap decision.
        while (ledger.NextDecision is { } at && at <= now + ClockError)
            foreach (var overlapped in ledger.Decide(now + ClockError)) End(overlapped.Attempt.Id, overlapped.Outcome, overlapped.Reason, now);
        while (ledger.TakeNext(now + ClockError)?.Attempt is { } attempt)
        {
            promises.Started(attempt, node, now);
            starts[attempt.Id] = attempt;
            NoteCommand(attempt);
            ends[attempt.Id] = now + Duration(attempt.Id);
            reports.Add(new Report.Started(attempt.Id, ledger.StartedAt(attempt.Id)));
        }
    }

    private void EndRun(AttemptId id, DateTimeOffset end)
    {
        ends.Remove(id);
        promises.Stopped(id);
        var (outcome, reason) = told.TryGetValue(id, out var why) ? why : (Fails(id) ? Outcome.Failed : Outcome.Succeeded, "");
        promises.Ended(id, outcome);
        Conclude(id, new AttemptResult(outcome, null, reason, ledger.StartedAt(id), end + ClockError));
    }

    private void End(AttemptId id, Outcome outcome, string reason, DateTimeOffset now)
    {
        if (ledger.IsRunning(id))
        {
            EndRunning(id, outcome, reason, now);
        }
        else if (ledger.FindArmed(id) is not null)
        {
            Conclude(id, new AttemptResult(outcome, null, reason, null, now + ClockError));
        }
    }

    // A running command takes up to 300 ms to stop.
    private void EndRunning(AttemptId id, Outcome outcome, string reason, DateTimeOffset now)
    {
        if (told.TryAdd(id, (outcome, reason))) ends[id] = Instants.Earlier(ends[id], now + TimeSpan.FromMilliseconds(300));
    }

    private void Conclude(AttemptId id, AttemptResult result)
    {
        ledger.Finish(id, result);
        ledger.AcknowledgedByHistory(id);
        reports.Add(ledger.Unacknowledged(DateTimeOffset.MaxValue).First(r => r.Attempt == id));
    }

    public void SendReports()
    {
        if (!Alive || reports.Count == 0 || scheduler is null) return;
        scheduler.ToScheduler.Enqueue(new ReportBatch(ledger.Term, node.Incarnation, [.. reports]));
        reports.Clear();
    }

    public void RepeatReports()
    {
        reports.AddRange(ledger.Unacknowledged(DateTimeOffset.MaxValue).Where(r => !reports.Contains(r)).ToList());
        SendReports();
    }

    private void Adopt(SimulatedExecutor before, LedgerEntry entry, bool supervised, DateTimeOffset now)
    {
        starts[entry.Id] = before.starts[entry.Id];
        ledger.Adopt(before.starts[entry.Id], entry.StartedAt!.Value, supervised);
        if (ends.ContainsKey(entry.Id)) return;
        var ended = before.ledger.Unacknowledged(DateTimeOffset.MaxValue).FirstOrDefault(r => r.Attempt == entry.Id)?.Result;
        ledger.Finish(entry.Id, ended ?? new AttemptResult(Outcome.Lost, null, "", entry.StartedAt, now + ClockError));
        ledger.AcknowledgedByHistory(entry.Id);
    }

    private void OnHello(Hello hello, SimulatedLink from)
    {
        var before = ledger.Term;
        if (!ledger.Accept(hello.Term)) return;
        scheduler = from;
        lastOrders = 0;
        var report = new LedgerReport(hello.Term, node.Incarnation, before, [.. ledger.Entries()], hello.Session);
        from.ToScheduler.Enqueue(report with { Predecessors = predecessors, ReturnGrace = ReturnGrace });
        reports.Clear();
        RepeatReports();
    }

    private void OnOrders(OrderBatch batch, SimulatedLink from, DateTimeOffset now)
    {
        if (batch.Term < ledger.Term) return;
        if (batch.Number == lastOrders + 1)
        {
            lastOrders = batch.Number;
            fences.Clear();
            foreach (var order in batch.Orders) Obey(order, now);
            Work(now);
        }

        from.ToScheduler.Enqueue(new OrdersTaken(batch.Term, node.Incarnation, lastOrders));
    }

    private void Obey(Order order, DateTimeOffset now)
    {
        switch (order)
        {
            case Order.Arm x when world.Drops(x.Attempt): break;
            case Order.Arm x: ledger.Arm(x.Attempt); break;
            case Order.Disarm x: reports.Add(ledger.Disarm(x.Attempt, x.Revocation)); break;
            case Order.Kill x: End(x.Attempt, Outcome.Cancelled, x.Reason, now); break;
            case Order.CutOff x:
                if (ledger.IsRunning(x.Attempt)) EndRunning(x.Attempt, Outcome.Lost, "cut off", now);
                promises.Coverage.CutOff++;
                break;
            case Order.Acknowledge x: ledger.AcknowledgedByScheduler(x.Attempt); break;
            default: throw new InvalidOperationException($"Unknown order {order}.");
        }
    }

    private TimeSpan Duration(AttemptId id)
    {
        var hash = StableHash.Of(id.ToString());
        return TimeSpan.FromMilliseconds(world.HasLongCommands && hash % 3 == 0 ? 3000 + hash % 25_000 : 20 + hash % 2500);
    }

    private static bool Fails(AttemptId id) => StableHash.Of(id.ToString()) % 5 == 0;
}
