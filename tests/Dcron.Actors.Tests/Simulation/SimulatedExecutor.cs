using System.Collections.Immutable;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Simulation;

/// <summary>An executor process: the real ledger, plus the actor's order numbering, term fencing and execution
/// lease.</summary>
internal sealed class SimulatedExecutor
{
    private readonly World world;
    private readonly ExecutorLedger ledger = new();
    private readonly Dictionary<AttemptId, ArmedAttempt> startedAttempts = [];
    private readonly List<Report> pendingReports = [];
    private readonly ImmutableArray<Incarnation> predecessors;
    private SimulatedLink? schedulerLink;
    private long lastBatchNumber;

    /// <param name="predecessor">The node's previous process on the same machine.</param>
    /// <param name="hasStartLedger">Whether the start ledger of that process survived.</param>
    public SimulatedExecutor(
        NodeInfo node,
        TimeSpan clockError,
        TimeSpan returnGrace,
        World world,
        SimulatedExecutor? predecessor,
        bool hasStartLedger
    )
    {
        Node = node;
        ClockError = clockError;
        ReturnGrace = returnGrace;
        this.world = world;
        Commands = new SimulatedCommands(ledger, returnGrace, world.Guarantees);
        predecessors =
            predecessor is null || !hasStartLedger ? [] : [.. predecessor.predecessors, predecessor.Node.Incarnation];
        if (predecessor is not null)
            AdoptFromPredecessor(predecessor, hasStartLedger, world.Now);
    }

    public NodeInfo Node { get; }

    public SimulatedCommands Commands { get; }

    /// <summary>How far the node's clock is ahead of true time.</summary>
    public TimeSpan ClockError { get; }

    /// <summary>Zero if the node does not support adoption, so that its commands die with its process.</summary>
    public TimeSpan ReturnGrace { get; }

    public bool HasMachine { get; private set; } = true;

    public bool RunsSupervisedCommands => Alive && ReturnGrace > TimeSpan.Zero && Commands.RunningAttempts.Count > 0;

    public bool Alive { get; private set; } = true;

    /// <summary>Whether the executor is shutting down and starts no more attempts.</summary>
    public bool Stopping { get; private set; }

    /// <summary>When the execution lease expires, in true time. Null while it is continuously renewed.</summary>
    public DateTimeOffset? LeaseEnds { get; set; }

    public void Stop() => Stopping = true;

    public void Crash(DateTimeOffset now)
    {
        if (!Alive)
            return;
        Alive = false;
        if (ReturnGrace == TimeSpan.Zero)
            Commands.KillAll();
        else
            Commands.SetFenceDeadlines(now);
    }

    /// <summary>Simulates the loss of the machine, with its commands, their results and the start ledger.</summary>
    public void LoseMachine()
    {
        Alive = false;
        HasMachine = false;
        Commands.KillAll();
    }

    /// <summary>Simulates the shims, which kill overdue commands and collect results even if the executor process is
    /// dead. The executor's ledger keeps the results.</summary>
    public void RunShims(DateTimeOffset now)
    {
        if (ReturnGrace == TimeSpan.Zero)
            return;
        Commands.FenceOverdueCommands(now);
        FinishEndedCommands(now);
    }

    /// <summary>Ends the running attempts as lost, because the shutdown cannot wait for them any longer.</summary>
    public void CutOffRunningAttempts(DateTimeOffset now)
    {
        foreach (var id in Commands.RunningAttempts.ToList())
            Commands.StopCommand(id, Outcome.Lost, Core.Executions.CutOff.FormatReason(Node.Name), now);
    }

    public void Receive(ExecutorMessage message, SimulatedLink from, DateTimeOffset now)
    {
        if (!Alive)
            return;
        switch (message)
        {
            case Hello hello:
                HandleHello(hello, from);
                break;
            case OrderBatch batch:
                HandleOrderBatch(batch, from, now);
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
        FinishEndedCommands(now);
        if (Stopping || (LeaseEnds is { } until && now >= until))
            return;
        // Loop, because ending one attempt can trigger another overlap decision.
        while (ledger.NextOverlapDecisionAt is { } at && at <= now + ClockError)
            foreach (var overlapped in ledger.ApplyOverlapPolicies(now + ClockError))
                TerminateAttempt(overlapped.Attempt.Id, overlapped.Outcome, overlapped.Reason, now);
        while (ledger.StartNextDue(now + ClockError)?.Attempt is { } attempt)
        {
            world.Guarantees.CheckStart(attempt, Node, now);
            startedAttempts[attempt.Id] = attempt;
            Commands.StartCommand(attempt, now + GetDuration(attempt.Id));
            pendingReports.Add(new Report.Started(attempt.Id, ledger.GetStartTime(attempt.Id)));
        }
    }

    private void FinishEndedCommands(DateTimeOffset now)
    {
        foreach (var (id, outcome, reason, endedAt) in Commands.RemoveEnded(now))
            FinishAndReport(
                id,
                new AttemptResult(outcome, null, reason, ledger.GetStartTime(id), endedAt + ClockError)
            );
    }

    private void TerminateAttempt(AttemptId id, Outcome outcome, string reason, DateTimeOffset now)
    {
        if (ledger.IsRunning(id))
        {
            Commands.StopCommand(id, outcome, reason, now);
        }
        else if (ledger.FindArmed(id) is not null)
        {
            FinishAndReport(id, new AttemptResult(outcome, null, reason, null, now + ClockError));
        }
    }

    private void FinishAndReport(AttemptId id, AttemptResult result)
    {
        ledger.RecordResult(id, result);
        ledger.RecordHistoryAck(id);
        pendingReports.Add(ledger.GetUnacknowledgedResults(DateTimeOffset.MaxValue).First(r => r.Attempt == id));
    }

    public void SendReports()
    {
        if (!Alive || pendingReports.Count == 0 || schedulerLink is null)
            return;
        schedulerLink.ToScheduler.Enqueue(new ReportBatch(ledger.Term, Node.Incarnation, [.. pendingReports]));
        pendingReports.Clear();
    }

    public void RepeatReports()
    {
        pendingReports.AddRange(
            ledger.GetUnacknowledgedResults(DateTimeOffset.MaxValue).Where(r => !pendingReports.Contains(r)).ToList()
        );
        SendReports();
    }

    private void AdoptFromPredecessor(SimulatedExecutor predecessor, bool hasStartLedger, DateTimeOffset now)
    {
        if (ReturnGrace == TimeSpan.Zero)
            predecessor.Commands.KillAll();
        foreach (var entry in predecessor.ledger.GetEntries().Where(e => e.StartedAt is not null))
        {
            var supervised = predecessor.Commands.IsSupervised(entry.Id);
            if (supervised)
                Commands.AdoptCommand(entry.Id, predecessor.Commands, hasStartLedger);
            if (supervised || hasStartLedger)
                AdoptLedgerEntry(predecessor, entry, supervised, now);
        }
    }

    private void AdoptLedgerEntry(SimulatedExecutor predecessor, LedgerEntry entry, bool supervised, DateTimeOffset now)
    {
        startedAttempts[entry.Id] = predecessor.startedAttempts[entry.Id];
        ledger.Adopt(predecessor.startedAttempts[entry.Id], entry.StartedAt!.Value, supervised);
        if (Commands.IsRunning(entry.Id))
            return;
        var ended = predecessor
            .ledger.GetUnacknowledgedResults(DateTimeOffset.MaxValue)
            .FirstOrDefault(r => r.Attempt == entry.Id)
            ?.Result;
        ledger.RecordResult(
            entry.Id,
            ended ?? new AttemptResult(Outcome.Lost, null, "", entry.StartedAt, now + ClockError)
        );
        ledger.RecordHistoryAck(entry.Id);
    }

    private void HandleHello(Hello hello, SimulatedLink from)
    {
        if (!ledger.TryAcceptTerm(hello.Term))
            return;
        schedulerLink = from;
        lastBatchNumber = 0;
        var report = new LedgerReport(
            hello.Term,
            Node.Incarnation,
            ledger.PreviousTerm,
            [.. ledger.GetEntries()],
            hello.Session
        );
        from.ToScheduler.Enqueue(report with { Predecessors = predecessors, ReturnGrace = ReturnGrace });
        pendingReports.Clear();
        RepeatReports();
    }

    private void HandleOrderBatch(OrderBatch batch, SimulatedLink from, DateTimeOffset now)
    {
        if (batch.Term < ledger.Term)
            return;
        if (batch.SequenceNumber == lastBatchNumber + 1)
        {
            lastBatchNumber = batch.SequenceNumber;
            Commands.ClearFenceDeadlines();
            foreach (var order in batch.Orders)
                HandleOrder(order, now);
            Tick(now);
        }

        from.ToScheduler.Enqueue(new OrdersTaken(batch.Term, Node.Incarnation, lastBatchNumber));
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
                pendingReports.Add(ledger.Disarm(x.Attempt, x.RevocationId));
                break;
            case Order.Kill x:
                TerminateAttempt(x.Attempt, Outcome.Cancelled, x.Reason, now);
                break;
            case Order.CutOff x:
                if (ledger.IsRunning(x.Attempt))
                    Commands.StopCommand(x.Attempt, Outcome.Lost, "cut off", now);
                world.Guarantees.Adoption.Coverage.CutOff++;
                break;
            case Order.Acknowledge x:
                ledger.RecordSchedulerAck(x.Attempt);
                break;
            default:
                throw new InvalidOperationException($"Unknown order {order}.");
        }
    }

    private TimeSpan GetDuration(AttemptId id)
    {
        var hash = StableHash.Compute(id.ToString());
        return TimeSpan.FromMilliseconds(
            world.HasLongCommands && hash % 3 == 0 ? 3000 + hash % 25_000 : 20 + hash % 2500
        );
    }
}
