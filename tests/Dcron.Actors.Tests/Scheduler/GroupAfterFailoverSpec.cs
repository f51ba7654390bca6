using System.Collections.Immutable;
using Akka.Actor;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Settings;
using Dcron.Actors.Tests.Simulation;
using Dcron.Core.Definitions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>A new scheduler has the ledger of node n1, but has not read the node records, by which n2 is
/// absent.</summary>
public sealed class GroupAfterFailoverSpec
{
    private static readonly JobId Job = JobId.Parse("everywhere");
    private static readonly ImmutableSortedDictionary<string, string> NoTags = ImmutableSortedDictionary<
        string,
        string
    >.Empty;

    private readonly Partition partition = new(
        DcronSettings.FromConfig(DcronSettings.ReferenceConfig),
        new FailOnErrorLogger(),
        options: new() { AwaitsNodeRecords = true }
    );
    private readonly List<string> armedNodes = [];
    private DateTimeOffset now = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(false, false, 3)]
    [InlineData(false, true, 3)]
    [InlineData(true, false, 3)]
    [InlineData(true, true, 3)]
    [InlineData(false, false, 50)]
    [InlineData(true, true, 50)]
    public void A_run_on_all_nodes_waits_for_the_records_and_then_includes_the_absent_node(
        bool isManual,
        bool isIndependent,
        int secondsUntilRecords
    )
    {
        StartRun(isManual, isIndependent);
        Advance(secondsUntilRecords);
        Assert.Empty(armedNodes);

        var absent = new NodeRecord("n2", new(2), "", [NodeRoles.Executor], NoTags) { State = NodeState.Absent };
        RunRound(new NodeRecordsChanged(ImmutableDictionary<string, NodeRecord>.Empty.Add("n2", absent), [absent]));
        Advance(1);

        Assert.Equal(["n1"], armedNodes);
        Assert.Equal(["n1", "n2"], Assert.Single(partition.Jobs.Find(Job)!.Open).Attempts.Select(a => a.Id.Node));
    }

    [Fact]
    public void If_the_records_cannot_be_read_the_connected_nodes_run_it_after_a_minute()
    {
        StartRun(isManual: false, isIndependent: false);

        Advance(59);
        Assert.Empty(armedNodes);
        Advance(1);
        Assert.Equal(["n1"], armedNodes);
    }

    private void StartRun(bool isManual, bool isIndependent)
    {
        partition.BeginTerm(now);
        var link = new CallbackActorRef("link", message =>
            armedNodes.AddRange(((SendOrders)message).Orders.OfType<Order.Arm>().Select(arm => arm.Attempt.Id.Node))
        );
        RunRound(new NodesAwaited([]), new NodeReady(new("n1", new(1), NoTags), link, [], 1, 1, []));
        var job = new JobDefinition
        {
            Name = Job,
            Schedule = ScheduleParser.Parse(isManual ? "@manually" : "1 0 12 * * *", null, Job),
            Work = new ShellWork { Command = "true" },
            Target = Target.AnyOneNode with { Nodes = null, Independent = isIndependent },
        };
        RunRound(new RoutedCommand(new JobCommand.Put(job), ActorRefs.Nobody));
        if (isManual)
            RunRound(new RoutedCommand(new JobCommand.Run(Job, "m1"), ActorRefs.Nobody));
    }

    private void Advance(int seconds)
    {
        for (var i = 0; i < seconds; i++)
        {
            now = now.AddSeconds(1);
            RunRound();
        }
    }

    private void RunRound(params object[] messages)
    {
        var round = new PartitionRound(partition, now);
        foreach (var message in messages)
            Assert.True(round.TryHandleMessage(message));
        round.ProcessNodeWaits();
        round.PlanDueJobs(partition.DueQueue.TakeDueJobs(now));
        round.SendOrdersAndReplies(ActorRefs.Nobody);
    }
}
