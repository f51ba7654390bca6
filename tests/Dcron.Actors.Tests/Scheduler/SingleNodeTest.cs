using System.Diagnostics;
using System.Globalization;
using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Pattern;
using Akka.TestKit.Xunit;
using Dcron.Actors.ClusterState;
using Dcron.Actors.Executor;
using Dcron.Actors.Health;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Calendars;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Settings;
using Dcron.Actors.Tests.Executor;
using Dcron.Actors.Tests.Wire;
using Dcron.Core.Definitions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Runners;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>Base class for a single-node cluster on a fake clock. The scheduler, partitions, link, executor and node
/// directory are real, and only the history is faked.</summary>
public abstract class SingleNodeTest : TestKit
{
    private static readonly Config Roles = ConfigurationFactory.ParseString(
        """akka.cluster.roles = [scheduler, executor, "name:n1"]"""
    );

    private readonly SteppedBootClock bootClock;

    protected SingleNodeTest(ITestOutputHelper output)
        : base(Roles.WithFallback(Store.Settings).WithFallback(StrictNode.Settings("cluster")), "dcron", output) =>
        bootClock = new SteppedBootClock(Clock);

    private protected FakeTimeProvider Clock { get; } = new(new DateTimeOffset(2026, 11, 24, 12, 0, 0, TimeSpan.Zero));
    private protected ScriptedRunner Runner { get; } = new();
    private protected DcronSettings Settings { get; set; } =
        DcronSettings.FromConfig(DcronSettings.ReferenceConfig) with
        {
            NodeName = "n1",
            ArmAhead = TimeSpan.FromSeconds(2),
            PartitionCount = 3,
            WitnessTimeout = TimeSpan.Zero,
            NoEligibleNodeGrace = TimeSpan.FromDays(1),
        };
    private protected PartitionOptions Options { get; set; } = new();
    private protected List<SchedulerFeature> Features { get; } =
    [CalendarActor.Feature, PauseActor.Feature, SchedulerHeartbeat.Feature, StallMonitor.Feature];
    private protected Store Journal => Store.For(Sys);

    private protected async Task JoinAsync()
    {
        using var timeout = new CancellationTokenSource(Patience);
        await Cluster.Get(Sys).JoinAsync(Cluster.Get(Sys).SelfAddress, timeout.Token);
        Sys.ActorOf(Props.Create(() => new FakeHistory()), ClusterPeers.HistoryName);
    }

    // Retries, because a stopped actor's name becomes free slightly after its termination is reported.
    private async Task<IActorRef> StartAsync(Props props, string name)
    {
        IActorRef actor = ActorRefs.Nobody;
        await AwaitAssertAsync(() => actor = Sys.ActorOf(props, name), Patience);
        return actor;
    }

    private protected async Task<IActorRef> StartDirectoryAsync()
    {
        var clock = Clock;
        var directory = await StartAsync(
            Props.Create(() => new NodeDirectoryActor(clock)),
            ClusterPeers.NodeDirectoryName
        );
        await AwaitAssertAsync(
            async () =>
                Assert.Equal(
                    NodeStatus.Up,
                    Assert.Single((await directory.Ask<NodesShown>(new AskNodes(), Patience)).Nodes).Status
                ),
            Patience
        );
        await AwaitAssertAsync(() => Assert.Single(new ClusterPeers(Sys).GetNodeDirectories()), Patience);
        return directory;
    }

    private protected IActorRef StartExecutor()
    {
        var runners = new RunnerSet(Runner, new NoopRunner())
        {
            RunSetUpStep = (_, step, _) => Task.FromResult(step()),
        };
        var settings = Settings;
        var self = new Incarnation(Cluster.Get(Sys).SelfUniqueAddress.Uid);
        var peers = new ClusterPeers(Sys);
        var clock = Clock;
        var boot = bootClock;
        return Sys.ActorOf(
            Props.Create(() => new ExecutorActor(settings, self, peers, runners, clock, boot)),
            ClusterPeers.ExecutorName
        );
    }

    /// <summary>Starts a fake executor that forwards all messages to the test actor.</summary>
    private protected IActorRef StartFakeExecutor()
    {
        var test = TestActor;
        return Sys.ActorOf(Props.Create(() => new Forwarder(test)), ClusterPeers.ExecutorName);
    }

    private protected IActorRef StartScheduler() => Sys.ActorOf(SchedulerProps());

    private protected IActorRef StartSupervisedScheduler() =>
        Sys.ActorOf(
            BackoffSupervisor.Props(
                Backoff.OnStop(
                    SchedulerProps(),
                    "actor",
                    TimeSpan.FromMilliseconds(1),
                    TimeSpan.FromMilliseconds(10),
                    0,
                    -1
                )
            )
        );

    private Props SchedulerProps()
    {
        var settings = Settings;
        var options = Options;
        var features = Features.ToArray();
        var clock = Clock;
        return Props.Create(() => new SchedulerActor(settings, options, features, clock));
    }

    private protected async Task StopAsync(IActorRef actor)
    {
        await WatchAsync(actor);
        Sys.Stop(actor);
        await ExpectTerminatedAsync(actor);
    }

    private protected static Task<SchedulerShown> GetSchedulerStatusAsync(IActorRef scheduler) =>
        scheduler.Ask<SchedulerShown>(new ShowScheduler(), Patience);

    private protected static async Task<JobView?> FindAsync(IActorRef scheduler, string job) =>
        (await scheduler.Ask<JobFound>(new FindJob(JobId.Parse(job)), Patience)).Job;

    private protected static Task<JobReply> PutAsync(IActorRef scheduler, JobDefinition job) =>
        scheduler.Ask<JobReply>(new JobCommand.Put(job), Patience);

    /// <summary>A schedule that is due in ten seconds, and then not for a year. Tests that count starts need it,
    /// because the clock can pass several due times of a frequent job while one thread is delayed.</summary>
    private protected string DueOnce() =>
        Clock.GetUtcNow().AddSeconds(10).ToString("s m H d M '*'", CultureInfo.InvariantCulture);

    /// <summary>Advances the clock in steps until the condition holds. The simulated time that passes varies, because
    /// members join in real time.</summary>
    /// <param name="syncJob">If set, each step waits only for this job's partition, for tests in which another
    /// partition is down. If null, each step waits for all partitions.</param>
    private protected async Task AdvanceUntilAsync(
        IActorRef scheduler,
        Func<Task<bool>> condition,
        string description,
        string? syncJob = null
    )
    {
        for (var waited = Stopwatch.StartNew(); !await condition(); )
        {
            Assert.True(
                waited.Elapsed < Patience,
                $"Not within {Patience.TotalSeconds:0} s, in which the test's clock went on to {Clock.GetUtcNow():O}: {description}"
            );
            await AdvanceAsync(scheduler, TimeSpan.FromMilliseconds(100), syncJob);
        }
    }

    private protected async Task AdvanceAsync(IActorRef scheduler, TimeSpan time, string? syncJob = null)
    {
        for (var passed = TimeSpan.Zero; passed < time; passed += TimeSpan.FromMilliseconds(100))
        {
            Clock.Advance(TimeSpan.FromMilliseconds(100));
            // Wait for a lease renewal: the executor's request, the directory's grant, and its receipt.
            await IdentifyAsync(ClusterPeers.ExecutorName);
            await IdentifyAsync(ClusterPeers.NodeDirectoryName);
            await IdentifyAsync(ClusterPeers.ExecutorName);
            // A list query passes through the scheduler and every partition, so it waits for all of them.
            if (syncJob is null)
                await scheduler.Ask<JobsListed>(new ListJobs(null, 1), Patience);
            else
                await FindAsync(scheduler, syncJob);
        }
    }

    private Task IdentifyAsync(string name) =>
        Sys.ActorSelection("/user/" + name).Ask<ActorIdentity>(new Identify(null), Patience);

    private protected sealed class Forwarder : ReceiveActor
    {
        public Forwarder(IActorRef to) => ReceiveAny(m => to.Forward(m));
    }

    /// <summary>Acknowledges every record without storing it.</summary>
    private sealed class FakeHistory : ReceiveActor
    {
        public FakeHistory()
        {
            Receive<RecordAttempts>(m => Sender.Tell(new AttemptsRecorded(m.Sender, m.BatchNumber)));
            Receive<RecordFromScheduler>(m => Sender.Tell(new SchedulerRecorded(m.BatchNumber)));
        }
    }
}
