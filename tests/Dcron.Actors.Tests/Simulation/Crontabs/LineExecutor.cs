using System.Collections.Immutable;
using Dcron.Actors.Scheduler;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Simulation.Crontabs;

/// <summary>One of a machine's two executors, with its link. It uses the real ledger, and its commands survive a process restart.</summary>
internal sealed class LineExecutor
{
    private readonly Machine machine;
    private readonly ExecutorLedger ledger = new();
    private readonly Dictionary<AttemptId, (ArmedAttempt Attempt, AttemptResult Result)> started = [];
    private readonly ImmutableArray<Incarnation> predecessors = [];
    private Action<object>? partition;

    /// <param name="before">The executor of the previous process, or null after a boot.</param>
    public LineExecutor(Machine machine, long incarnation, LineExecutor? before)
    {
        (this.machine, Node) = (machine, new NodeInfo(machine.Name, new Incarnation(incarnation), ImmutableSortedDictionary<string, string>.Empty));
        if (before is null) return;
        (predecessors, started) = (before.predecessors.Add(before.Node.Incarnation), before.started);
        foreach (var (attempt, result) in started.Values) ledger.Adopt(attempt, result.StartedAt!.Value, supervised: true);
    }

    public NodeInfo Node { get; }

    public bool IsConnected => partition is not null;

    public int Running => ledger.Running;

    public int Queued => ledger.Waiting(machine.Clock);

    public void Connect(Action<object> to)
    {
        partition = to;
        var link = new Mailbox("link", message =>
        {
            if (ReferenceEquals(partition, to))
                foreach (var order in ((SendOrders)message).Orders) Obey(order);
        });
        to(new NodeReady(Node, link, [.. ledger.Entries()], 0, 0, predecessors) { WatchesCrontabs = machine.Watches });
        foreach (var report in ledger.Unacknowledged(DateTimeOffset.MaxValue)) Send(report);
    }

    public void Disconnect() => partition = null;

    /// <summary>Finishes and starts attempts. The executor holds an execution lease whenever it is connected.</summary>
    public void Work()
    {
        var now = machine.Clock;
        foreach (var (id, (_, result)) in started.Where(one => ledger.IsRunning(one.Key) && one.Value.Result.FinishedAt <= now)) Finish(id, result);
        if (!IsConnected || machine.AreExecutorsFrozen) return;
        if (ledger.Capacity.Limit != machine.MaxRunning) ledger.Capacity = new ExecutorCapacity(machine.MaxRunning, 0, SoleJobMayUseAll: true);
        foreach (var end in ledger.Decide(now)) End(end.Attempt.Id, end.Outcome, end.Reason);
        while (ledger.TakeNext(now)?.Attempt is { } attempt) Start(attempt, now);
    }

    private void Start(ArmedAttempt attempt, DateTimeOffset now)
    {
        var work = attempt.Work;
        if (attempt.LineDigest is not null)
        {
            Assert.Null(((ShellWork)work).Command);
            if (machine.Crontabs.Resolve(attempt, out var why) is not { } line)
            {
                Finish(attempt.Id, new AttemptResult(Outcome.Skipped, null, why, null, now));
                return;
            }

            work = line.Job.Work;
        }

        var command = machine.EveryCommand ?? ((ShellWork)work).Command!;
        var end = command == "hang" ? now.AddYears(1) : now.AddMilliseconds(700);
        started[attempt.Id] = (attempt, new AttemptResult(command == "fail" ? Outcome.Failed : Outcome.Succeeded, null, "", now, end));
        machine.World.NoteStart(attempt.Id, command);
        Send(new Report.Started(attempt.Id, now));
    }

    private void Obey(Order order)
    {
        switch (order)
        {
            case Order.Arm x when machine.DropsNextStart.Remove(x.Attempt.Id.Execution.Job): break;
            case Order.Arm x: ledger.Arm(x.Attempt); break;
            case Order.Disarm x: Send(ledger.Disarm(x.Attempt, x.Revocation)); break;
            case Order.Kill x: End(x.Attempt, Outcome.Cancelled, x.Reason); break;
            case Order.CutOff x: End(x.Attempt, Outcome.Lost, "cut off"); break;
            case Order.Acknowledge x: if (ledger.AcknowledgedByScheduler(x.Attempt)) started.Remove(x.Attempt); break;
            default: machine.Tell(order); break;
        }
    }

    private void End(AttemptId id, Outcome outcome, string reason)
    {
        if (ledger.IsRunning(id)) started[id] = (started[id].Attempt, new AttemptResult(outcome, null, reason, ledger.StartedAt(id), machine.Clock));
        else if (ledger.FindArmed(id) is not null) Finish(id, new AttemptResult(outcome, null, reason, null, machine.Clock));
    }

    private void Finish(AttemptId id, AttemptResult result)
    {
        ledger.Finish(id, result);
        ledger.AcknowledgedByHistory(id);
        Send(new Report.Finished(id, result));
    }

    private void Send(Report report) => partition?.Invoke(new NodeReports(Node.Incarnation, [report]));
}
