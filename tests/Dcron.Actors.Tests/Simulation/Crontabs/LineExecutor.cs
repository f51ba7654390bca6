using System.Collections.Immutable;
using Dcron.Actors.Scheduler;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Simulation.Crontabs;

/// <summary>One of a machine's two executors, with its link. It uses the real ledger, and its commands survive a
/// process restart.</summary>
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
        (this.machine, Node) = (
            machine,
            new NodeInfo(machine.Name, new Incarnation(incarnation), ImmutableSortedDictionary<string, string>.Empty)
        );
        if (before is null)
            return;
        predecessors = before.predecessors.Add(before.Node.Incarnation);
        started = before.started;
        foreach (var (attempt, result) in started.Values)
            ledger.Adopt(attempt, result.StartedAt!.Value, supervised: true);
    }

    public NodeInfo Node { get; }

    public bool IsConnected => partition is not null;

    public int Running => ledger.RunningCount;

    public int Queued => ledger.CountWaitingAttempts(machine.Clock);

    public void Connect(Action<object> to)
    {
        partition = to;
        var link = new CallbackActorRef("link", message =>
        {
            if (ReferenceEquals(partition, to))
                foreach (var order in ((SendOrders)message).Orders)
                    HandleOrder(order);
        });
        to(
            new NodeReady(Node, link, [.. ledger.GetEntries()], 0, 0, predecessors)
            {
                WatchesCrontabs = machine.WatchesCrontabs,
            }
        );
        foreach (var report in ledger.GetUnacknowledgedResults(DateTimeOffset.MaxValue))
            Send(report);
    }

    public void Disconnect() => partition = null;

    /// <summary>Finishes and starts attempts. The executor holds an execution lease whenever it is connected.</summary>
    public void Tick()
    {
        var now = machine.Clock;
        foreach (
            var (id, (_, result)) in started.Where(one =>
                ledger.IsRunning(one.Key) && one.Value.Result.FinishedAt <= now
            )
        )
            Finish(id, result);
        if (!IsConnected || machine.AreExecutorsFrozen)
            return;
        if (ledger.Capacity.SlotLimit != machine.MaxRunning)
            ledger.Capacity = new ExecutorCapacity(machine.MaxRunning, 0, SingleJobMayUseAllSlots: true);
        foreach (var end in ledger.ApplyOverlapPolicies(now))
            TerminateAttempt(end.Attempt.Id, end.Outcome, end.Reason);
        while (ledger.StartNextDue(now)?.Attempt is { } attempt)
            Start(attempt, now);
        foreach (var (attempt, reason) in ledger.TakeSkippedAttempts() ?? [])
            Finish(attempt.Id, new AttemptResult(Outcome.Skipped, null, reason, null, now));
    }

    private void Start(ArmedAttempt attempt, DateTimeOffset now)
    {
        var work = attempt.Work;
        if (attempt.LineDigest is not null)
        {
            Assert.Null(((ShellWork)work).Command);
            if (machine.Crontabs.ResolveLine(attempt, out var why) is not { } line)
            {
                Finish(attempt.Id, new AttemptResult(Outcome.Skipped, null, why, null, now));
                return;
            }

            work = line.Job.Work;
        }

        var command = machine.CommandOverride
            ?? machine.World.CommandOverrides.GetValueOrDefault(attempt.Id.Execution.Job)
            ?? ((ShellWork)work).Command!;
        var end = command == "hang" ? now.AddYears(1) : now.AddSeconds(command == "slow" ? 25 : 0.7);
        started[attempt.Id] = (
            attempt,
            new AttemptResult(command == "fail" ? Outcome.Failed : Outcome.Succeeded, null, "", now, end)
        );
        machine.World.RecordStart(attempt.Id, command);
        Send(new Report.Started(attempt.Id, now));
    }

    private void HandleOrder(Order order)
    {
        switch (order)
        {
            case Order.Arm x when machine.DropsNextStart.Remove(x.Attempt.Id.Execution.Job):
                break;
            case Order.Arm x:
                ledger.Arm(x.Attempt);
                break;
            case Order.Disarm x:
                Send(ledger.Disarm(x.Attempt, x.RevocationId));
                break;
            case Order.Kill x:
                TerminateAttempt(x.Attempt, Outcome.Cancelled, x.Reason);
                break;
            case Order.CutOff x:
                TerminateAttempt(x.Attempt, Outcome.Lost, "cut off");
                break;
            case Order.Acknowledge x:
                if (ledger.RecordSchedulerAck(x.Attempt))
                    started.Remove(x.Attempt);
                break;
            default:
                machine.Tell(order);
                break;
        }
    }

    private void TerminateAttempt(AttemptId id, Outcome outcome, string reason)
    {
        if (ledger.IsRunning(id))
            started[id] = (
                started[id].Attempt,
                new AttemptResult(outcome, null, reason, ledger.GetStartTime(id), machine.Clock)
            );
        else if (ledger.FindArmed(id) is not null)
            Finish(id, new AttemptResult(outcome, null, reason, null, machine.Clock));
    }

    private void Finish(AttemptId id, AttemptResult result)
    {
        ledger.RecordResult(id, result);
        ledger.RecordHistoryAck(id);
        Send(new Report.Finished(id, result));
    }

    private void Send(Report report) => partition?.Invoke(new NodeReports(Node.Incarnation, [report]));
}
