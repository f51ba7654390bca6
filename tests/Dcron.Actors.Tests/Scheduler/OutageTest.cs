using System.Collections.Immutable;
using Akka.Actor;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Settings;
using Dcron.Actors.Tests.Simulation;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>A job is due at 12:00:01 and 12:01:01. The scheduler hears nothing from the first run until 12:01:31.</summary>
public abstract class OutageTest
{
    private protected static readonly JobId Job = JobId.Parse("payroll");
    private protected static readonly DateTimeOffset FirstDue = new(2026, 11, 24, 12, 0, 1, TimeSpan.Zero);
    private protected static readonly DateTimeOffset SecondDue = FirstDue.AddMinutes(1);
    private protected static readonly DateTimeOffset OutageEnd = SecondDue.AddSeconds(30);
    private protected static readonly ImmutableArray<NodeInfo> Nodes = [CreateNode(1), CreateNode(2)];

    private protected List<JobEvent> Journal { get; } = [];

    private protected List<Order> Orders { get; } = [];

    private protected Partition Partition { get; set; } = CreatePartition();

    private protected DateTimeOffset Now { get; set; } = FirstDue.AddSeconds(-1);

    private protected List<AttemptId> FirstRun { get; set; } = [];

    public enum Placing
    {
        OneNode,
        Group,
        IndependentGroup,
    }

    private protected IEnumerable<ArmedAttempt> SecondRun =>
        Orders.OfType<Order.Arm>().Select(arm => arm.Attempt).Where(a => a.Id.Execution.Due == SecondDue);

    private protected void StartFirstRun(Placing placing, OverlapPolicy overlap)
    {
        PutJob(placing, overlap, "1 0,1 12 * * *");
        Advance(1);
        FirstRun = [.. Orders.OfType<Order.Arm>().Select(arm => arm.Attempt.Id)];
        Assert.Equal(placing == Placing.OneNode ? 1 : 2, FirstRun.Count);
    }

    private protected void PutJob(
        Placing placing,
        OverlapPolicy overlap,
        string schedule,
        Func<JobDefinition, JobDefinition>? edit = null
    )
    {
        Partition.BeginTerm(Now.AddHours(-1));
        SendLedgers(LedgerPhase.Armed);
        var job = new JobDefinition
        {
            Name = Job,
            Schedule = ScheduleParser.Parse(schedule, null, Job),
            Work = new ShellWork { Command = "true" },
            Overlap = overlap,
            Target = Target.AnyOneNode with
            {
                Nodes = placing == Placing.OneNode ? 1 : null,
                Independent = placing == Placing.IndependentGroup,
            },
        };
        RunRound(new RoutedCommand(new JobCommand.Put(edit?.Invoke(job) ?? job), ActorRefs.Nobody));
    }

    private protected void Recover(LedgerPhase phaseOfFirstRun, DateTimeOffset? at = null)
    {
        RestartPartition(at ?? OutageEnd);
        SendLedgers(phaseOfFirstRun);
    }

    private protected void RestartPartition(DateTimeOffset at)
    {
        Now = at;
        Partition = CreatePartition();
        Partition.Recover(new PartitionEvents([.. Journal]));
        Partition.BeginTerm(Now);
    }

    private protected void SendLedgers(LedgerPhase phaseOfFirstRun) =>
        RunRound([new NodesAwaited([]), .. Nodes.Select(node => Ready(node, phaseOfFirstRun))]);

    private protected NodeReady Ready(NodeInfo node, LedgerPhase phase)
    {
        var link = new CallbackActorRef("link", message => Orders.AddRange(((SendOrders)message).Orders));
        var ledger = FirstRun.Where(id => id.Node == node.Name).Select(id => new LedgerEntry(id, phase, FirstDue));
        return new NodeReady(node, link, [.. ledger], 0, 1, []) { FirstHandshakeAt = FirstDue.AddHours(-1) };
    }

    private protected static NodeReports Finished(AttemptId id, DateTimeOffset at) =>
        new(
            Nodes.Single(node => node.Name == id.Node).Incarnation,
            [new Report.Finished(id, new AttemptResult(Outcome.Succeeded, 0, "", FirstDue, at))]
        );

    private protected void Advance(int seconds)
    {
        for (var i = 0; i < seconds; i++)
        {
            Now = Now.AddSeconds(1);
            RunRound();
        }
    }

    private protected void RunRound(params object[] messages)
    {
        var round = new PartitionRound(Partition, Now);
        round.HandleMessages(messages, message => Assert.Fail($"A partition does not take {message}."));
        round.ProcessNodeWaits();
        round.PlanDueJobs(Partition.DueQueue.TakeDueJobs(Now));
        Journal.AddRange(round.Events);
        round.SendOrdersAndReplies(ActorRefs.Nobody);
    }

    private static Partition CreatePartition() =>
        new(
            DcronSettings.FromConfig(DcronSettings.ReferenceConfig) with
            {
                ConcurrencyLimits = new SlotLimits(0, [(new JobLabel("pool", "db"), 1)]),
            },
            new FailOnErrorLogger()
        );

    private static NodeInfo CreateNode(int number) =>
        new($"n{number}", new(number), ImmutableSortedDictionary<string, string>.Empty);
}
