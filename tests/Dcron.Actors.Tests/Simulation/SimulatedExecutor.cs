using System.Collections.Immutable;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Simulation;

/// <summary>
/// An executor process: the real ledger, plus the actor's order numbering, term fencing and execution lease.
/// </summary>
internal sealed partial class SimulatedExecutor
{
    private readonly NodeInfo node;
    private readonly World world;
    private readonly GuaranteeChecker promises;
    private readonly ExecutorLedger ledger = new();
    private readonly Dictionary<AttemptId, ArmedAttempt> starts = [];
    private readonly Dictionary<AttemptId, DateTimeOffset> endTimes = [];
    private readonly Dictionary<AttemptId, (Outcome Outcome, string Reason)> forcedOutcomes = [];
    private readonly List<Report> reports = [];
    private readonly ImmutableArray<Incarnation> predecessors;
    private SimulatedLink? scheduler;
    private long lastBatchNumber;

    /// <param name="before">The node's previous process on the same machine.</param>
    /// <param name="hasStartLedger">Whether the start ledger of that process survived.</param>
    public SimulatedExecutor(
        NodeInfo node,
        TimeSpan clockError,
        TimeSpan returnGrace,
        World world,
        SimulatedExecutor? before,
        bool hasStartLedger
    )
    {
        (this.node, ClockError, ReturnGrace, this.world, promises) = (
            node,
            clockError,
            returnGrace,
            world,
            world.Guarantees
        );
        predecessors = before is null || !hasStartLedger ? [] : [.. before.predecessors, before.node.Incarnation];
        if (before is not null)
            AdoptFromPredecessor(before, hasStartLedger, world.Now);
    }

    public NodeInfo Node => node;

    /// <summary>How far the node's clock is ahead of true time.</summary>
    public TimeSpan ClockError { get; }

    public bool Alive { get; private set; } = true;

    /// <summary>Whether the executor is shutting down and starts no more attempts.</summary>
    public bool Stopping { get; private set; }

    /// <summary>When the execution lease expires, in true time. Null while it is continuously renewed.</summary>
    public DateTimeOffset? LeaseEnds { get; set; }

    public void Stop() => Stopping = true;

    /// <summary>Ends the running attempts as lost, because the shutdown cannot wait for them any longer.</summary>
    public void CutOffRunningAttempts(DateTimeOffset now)
    {
        foreach (var id in endTimes.Keys.ToList())
            StopRunningAttempt(id, Outcome.Lost, Core.Executions.CutOff.FormatReason(node.Name), now);
    }

    public void Receive(ExecutorMessage message, SimulatedLink from, DateTimeOffset now)
    {
        if (!Alive)
            return;
        switch (message)
        {
            case Hello hello:
                OnHello(hello, from);
                break;
            case OrderBatch batch:
                OnOrders(batch, from, now);
                break;
            default:
                throw new InvalidOperationException($"An executor does not take {message}.");
        }
    }

    /// <summary>Starts and finishes the attempts that are due by the executor's own clock.</summary>
    public void Tick(DateTimeOffset now)
    {
        if (!Alive)
            return;
        foreach (var (id, end) in endTimes.Where(e => e.Value <= now).ToList())
            EndRun(id, end);
        if (Stopping || (LeaseEnds is { } until && now >= until))
            return;
        // Loop, because ending one attempt can trigger another overlap decision.
        while (ledger.NextOverlapDecision is { } at && at <= now + ClockError)
            foreach (var overlapped in ledger.DecideOverlaps(now + ClockError))
                TerminateAttempt(overlapped.Attempt.Id, overlapped.Outcome, overlapped.Reason, now);
        while (ledger.StartNextDue(now + ClockError)?.Attempt is { } attempt)
        {
            promises.CheckStart(attempt, node, now);
            starts[attempt.Id] = attempt;
            TrackCommand(attempt);
            endTimes[attempt.Id] = now + Duration(attempt.Id);
            reports.Add(new Report.Started(attempt.Id, ledger.GetStartTime(attempt.Id)));
        }
    }

    private void EndRun(AttemptId id, DateTimeOffset end)
    {
        endTimes.Remove(id);
        promises.RecordStopped(id);
        var (outcome, reason) = forcedOutcomes.TryGetValue(id, out var why)
            ? why
            : (Fails(id) ? Outcome.Failed : Outcome.Succeeded, "");
        promises.RecordOutcome(id, outcome);
        FinishAndReport(id, new AttemptResult(outcome, null, reason, ledger.GetStartTime(id), end + ClockError));
    }

    private void TerminateAttempt(AttemptId id, Outcome outcome, string reason, DateTimeOffset now)
    {
        if (ledger.IsRunning(id))
        {
            StopRunningAttempt(id, outcome, reason, now);
        }
        else if (ledger.FindArmed(id) is not null)
        {
            FinishAndReport(id, new AttemptResult(outcome, null, reason, null, now + ClockError));
        }
    }

    // A running command takes up to 300 ms to stop.
    private void StopRunningAttempt(AttemptId id, Outcome outcome, string reason, DateTimeOffset now)
    {
        if (forcedOutcomes.TryAdd(id, (outcome, reason)))
            endTimes[id] = Instants.Earlier(endTimes[id], now + TimeSpan.FromMilliseconds(300));
    }

    private void FinishAndReport(AttemptId id, AttemptResult result)
    {
        ledger.Finish(id, result);
        ledger.RecordHistoryAck(id);
        reports.Add(ledger.GetUnacknowledged(DateTimeOffset.MaxValue).First(r => r.Attempt == id));
    }

    public void SendReports()
    {
        if (!Alive || reports.Count == 0 || scheduler is null)
            return;
        scheduler.ToScheduler.Enqueue(new ReportBatch(ledger.Term, node.Incarnation, [.. reports]));
        reports.Clear();
    }

    public void RepeatReports()
    {
        reports.AddRange(ledger.GetUnacknowledged(DateTimeOffset.MaxValue).Where(r => !reports.Contains(r)).ToList());
        SendReports();
    }

    private void Adopt(SimulatedExecutor before, LedgerEntry entry, bool supervised, DateTimeOffset now)
    {
        starts[entry.Id] = before.starts[entry.Id];
        ledger.Adopt(before.starts[entry.Id], entry.StartedAt!.Value, supervised);
        if (endTimes.ContainsKey(entry.Id))
            return;
        var ended = before
            .ledger.GetUnacknowledged(DateTimeOffset.MaxValue)
            .FirstOrDefault(r => r.Attempt == entry.Id)
            ?.Result;
        ledger.Finish(entry.Id, ended ?? new AttemptResult(Outcome.Lost, null, "", entry.StartedAt, now + ClockError));
        ledger.RecordHistoryAck(entry.Id);
    }

    private void OnHello(Hello hello, SimulatedLink from)
    {
        var before = ledger.Term;
        if (!ledger.TryAcceptTerm(hello.Term))
            return;
        scheduler = from;
        lastBatchNumber = 0;
        var report = new LedgerReport(hello.Term, node.Incarnation, before, [.. ledger.Entries()], hello.Session);
        from.ToScheduler.Enqueue(report with { Predecessors = predecessors, ReturnGrace = ReturnGrace });
        reports.Clear();
        RepeatReports();
    }

    private void OnOrders(OrderBatch batch, SimulatedLink from, DateTimeOffset now)
    {
        if (batch.Term < ledger.Term)
            return;
        if (batch.Number == lastBatchNumber + 1)
        {
            lastBatchNumber = batch.Number;
            fences.Clear();
            foreach (var order in batch.Orders)
                HandleOrder(order, now);
            Tick(now);
        }

        from.ToScheduler.Enqueue(new OrdersTaken(batch.Term, node.Incarnation, lastBatchNumber));
    }

    private void HandleOrder(Order order, DateTimeOffset now)
    {
        switch (order)
        {
            case Order.Arm x when world.ShouldDropOrder(x.Attempt):
                break;
            case Order.Arm x:
                ledger.Arm(x.Attempt);
                break;
            case Order.Disarm x:
                reports.Add(ledger.Disarm(x.Attempt, x.Revocation));
                break;
            case Order.Kill x:
                TerminateAttempt(x.Attempt, Outcome.Cancelled, x.Reason, now);
                break;
            case Order.CutOff x:
                if (ledger.IsRunning(x.Attempt))
                    StopRunningAttempt(x.Attempt, Outcome.Lost, "cut off", now);
                promises.Coverage.CutOff++;
                break;
            case Order.Acknowledge x:
                ledger.RecordSchedulerAck(x.Attempt);
                break;
            default:
                throw new InvalidOperationException($"Unknown order {order}.");
        }
    }

    private TimeSpan Duration(AttemptId id)
    {
        var hash = StableHash.Compute(id.ToString());
        return TimeSpan.FromMilliseconds(
            world.HasLongCommands && hash % 3 == 0 ? 3000 + hash % 25_000 : 20 + hash % 2500
        );
    }

    private static bool Fails(AttemptId id) => StableHash.Compute(id.ToString()) % 5 == 0;
}
