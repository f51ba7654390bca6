using System.Collections.Immutable;
using Akka.Actor;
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
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>Sixty jobs, due every two seconds, are armed on node n1. Then two more nodes report to the
/// partition.</summary>
public sealed class WorkSpreadSpec
{
    private const int JobCount = 60;

    private readonly Partition partition = new(
        DcronSettings.FromConfig(DcronSettings.ReferenceConfig),
        new FailOnErrorLogger()
    );
    private readonly List<(NodeInfo Node, AttemptId Id)> armed = [];
    private DateTimeOffset now = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(OverlapPolicy.Allow)]
    [InlineData(OverlapPolicy.Skip)]
    [InlineData(OverlapPolicy.Queue)]
    public void Armed_work_spreads_to_nodes_that_return(OverlapPolicy overlap)
    {
        var shares = GetSharesOfArmedWork(overlap, previousTerm: 0);

        Assert.Equal(3, shares.Count);
        Assert.All(shares, share => Assert.InRange(share, 0.2, 0.5));
    }

    [Fact]
    public void A_job_that_forbids_overlap_stays_armed_when_nodes_only_report_to_a_new_scheduler() =>
        Assert.Single(GetSharesOfArmedWork(OverlapPolicy.Skip, previousTerm: 1));

    [Fact]
    public void A_repeated_handshake_is_no_arrival_but_the_end_of_unreachability_is()
    {
        var start = now;
        partition.BeginTerm(now);
        Connect(1, previousTerm: 0);
        Connect(2, previousTerm: 1);
        Connect(3, previousTerm: 1);
        RunRound(new NodeUnavailable(new Incarnation(3)));

        now = now.AddSeconds(5);
        Connect(1, previousTerm: 0);
        Connect(2, previousTerm: 1);
        Connect(3, previousTerm: 1);

        Assert.Equal([start, null, now], partition.Nodes.EligibleNodes.Select(node => node.AvailableSince));
    }

    private List<double> GetSharesOfArmedWork(OverlapPolicy overlap, long previousTerm)
    {
        partition.BeginTerm(now);
        RunRound(new NodesAwaited([]));
        Connect(1, previousTerm);
        for (var i = 0; i < JobCount; i++)
        {
            var name = JobId.Parse($"job-{i}");
            var job = new JobDefinition
            {
                Name = name,
                Schedule = ScheduleParser.Parse("*/2 * * * * *", null, name),
                Work = new ShellWork { Command = "true" },
                Overlap = overlap,
            };
            RunRound(new RoutedCommand(new JobCommand.Put(job), ActorRefs.Nobody));
        }

        RunDueAttempts(seconds: 4);
        Connect(2, previousTerm);
        RunDueAttempts(seconds: 4);
        Connect(3, previousTerm);

        // No due time is skipped or late, and each job is armed far ahead again.
        Assert.Equal(JobCount * 16, RunDueAttempts(seconds: 32));
        Assert.Equal(JobCount * 7, armed.Count);
        return [.. armed.CountBy(a => a.Node.Name, StringComparer.Ordinal).Select(n => (double)n.Value / armed.Count)];
    }

    private void Connect(int number, long previousTerm)
    {
        var node = new NodeInfo($"n{number}", new Incarnation(number), ImmutableSortedDictionary<string, string>.Empty);
        var link = new CallbackActorRef("link", message =>
            armed.AddRange(((SendOrders)message).Orders.OfType<Order.Arm>().Select(order => (node, order.Attempt.Id)))
        );
        RunRound(new NodeReady(node, link, [], previousTerm, 1, []));
    }

    private int RunDueAttempts(int seconds)
    {
        var count = 0;
        for (var i = 0; i < seconds; i++)
        {
            now = now.AddSeconds(1);
            var result = new AttemptResult(Outcome.Succeeded, 0, "", now, now);
            var due = armed.FindAll(a => a.Id.Execution.Due == now);
            count += armed.RemoveAll(a => a.Id.Execution.Due == now);
            RunRound([.. due.Select(a => new NodeReports(a.Node.Incarnation, [new Report.Finished(a.Id, result)]))]);
        }

        return count;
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
