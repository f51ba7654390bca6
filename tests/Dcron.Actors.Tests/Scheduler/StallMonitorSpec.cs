using Akka.Actor;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Executor;
using Dcron.Core.Health;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>Stall detection by a real scheduler, with default settings and a fake clock.</summary>
public sealed class StallMonitorSpec(ITestOutputHelper output) : SingleNodeTest(output)
{
    [Fact]
    public async Task A_new_scheduler_reports_an_empty_stall_list_instead_of_null()
    {
        await JoinAsync();
        await StartDirectoryAsync();

        Assert.True((await GetSchedulerStatusAsync(StartScheduler())).Stalls is { IsEmpty: true });
    }

    [Fact]
    public async Task Detects_orders_that_never_arrive()
    {
        var scheduler = await StartAsync(
            () => Sys.ActorOf(Props.Create(() => new ExecutorWithoutOrders()), ClusterPeers.ExecutorName),
            "@every 1s"
        );

        var stall = await WaitForStallAsync(scheduler, StallCauses.OrdersUnconfirmed);

        Assert.Equal(("n1", "a"), (stall.Node, Assert.Single(stall.Jobs).Value));
    }

    [Fact]
    public async Task Detects_an_attempt_that_overruns_its_timeout_and_clears_the_stall_afterwards()
    {
        var scheduler = await StartAsync(StartExecutor, "@manually");
        // A run is refused until the executor has reported to the scheduler.
        var run = new JobCommand.Run(JobId.Parse("a"), "r1");
        await AdvanceUntilAsync(
            scheduler,
            async () => await scheduler.Ask<JobReply>(run, Until.Patience) is JobReply.RunAccepted,
            "the run is accepted"
        );
        await AdvanceUntilAsync(scheduler, () => Task.FromResult(Runner.StartedCount == 1), "the job runs");

        Assert.Equal("a", Assert.Single((await WaitForStallAsync(scheduler, StallCauses.TimeoutOverrun)).Jobs).Value);

        (await Runner.WaitForStartAsync()).Complete(RunEnd.Failed("stopped"));
        await AdvanceUntilAsync(
            scheduler,
            async () => (await GetSchedulerStatusAsync(scheduler)).Stalls is { IsEmpty: true },
            "the stall is resolved"
        );
    }

    private async Task<IActorRef> StartAsync(Func<IActorRef> startExecutor, string schedule)
    {
        await JoinAsync();
        await StartDirectoryAsync();
        startExecutor();
        var scheduler = StartScheduler();
        await PutAsync(
            scheduler,
            new JobDefinition
            {
                Name = JobId.Parse("a"),
                Schedule = ScheduleParser.Parse(schedule, null, JobId.Parse("a")),
                Work = new ShellWork { Command = "true" },
                Timeout = TimeSpan.FromSeconds(1),
            }
        );
        return scheduler;
    }

    private async Task<Stall> WaitForStallAsync(IActorRef scheduler, string cause)
    {
        Stall? found = null;
        await AdvanceUntilAsync(
            scheduler,
            async () =>
                (found = (await GetSchedulerStatusAsync(scheduler)).Stalls?.FirstOrDefault(one => one.Cause == cause))
                    is not null,
            cause
        );
        return found!;
    }

    /// <summary>An executor that answers the handshake and queries, but drops every batch of orders.</summary>
    private sealed class ExecutorWithoutOrders : ReceiveActor
    {
        public ExecutorWithoutOrders()
        {
            Receive<Hello>(hello => Sender.Tell(new LedgerReport(hello.Term, hello.To, 0, [], hello.Session)));
            Receive<AskAttempts>(_ => Sender.Tell(new NodeAttempts([], 0, 0, 0)));
            Receive<OrderBatch>(_ => { });
        }
    }
}
