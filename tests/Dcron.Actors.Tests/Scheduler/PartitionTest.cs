using System.Collections.Immutable;
using Akka.Actor;
using Akka.Pattern;
using Akka.TestKit;
using Akka.TestKit.Xunit;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Settings;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>Base class for tests of one partition, with a fake clock, an in-memory store and a probe for each
/// collaborator.</summary>
public abstract class PartitionTest(ITestOutputHelper output) : TestKit(Store.Settings, "partition", output)
{
    private protected static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    private protected static readonly DateTimeOffset Due = Noon.AddMinutes(1);
    private protected const long Session = 11;
    private protected static readonly NodeInfo N1 = Node("n1", 1);
    private protected static readonly NodeInfo N2 = Node("n2", 2);

    private protected FakeTimeProvider Clock { get; } = new(Noon);
    private protected Store Journal => Store.For(Sys);
    private protected TestProbe Owner => field ??= CreateOwnerProbe();
    private protected TestProbe History => field ??= CreateTestProbe("history");
    private protected TestProbe Watchers => field ??= CreateTestProbe("watchers");
    private protected TestProbe Link1 => field ??= CreateTestProbe("link1");
    private protected TestProbe Link2 => field ??= CreateTestProbe("link2");
    private protected DcronSettings Settings { get; set; } =
        DcronSettings.FromConfig(DcronSettings.ReferenceConfig) with
        {
            NodeName = "s1",
        };
    private protected PartitionOptions Options { get; set; } = new();

    /// <summary>The dependent jobs by parent, which the owner probe sends to a partition that starts.</summary>
    private protected ImmutableDictionary<JobId, ImmutableArray<JobId>> Dependents { get; set; } =
        ImmutableDictionary<JobId, ImmutableArray<JobId>>.Empty;

    private protected ImmutableArray<object> Entries => Journal.Entries("partition-0");

    private protected IEnumerable<JobEvent> Events => Entries.OfType<PartitionEvents>().SelectMany(e => e.Events);

    private protected Props PartitionProps(long term)
    {
        var settings = Settings;
        var options = Options;
        var owner = Owner.Ref;
        var history = History.Ref;
        var watchers = Watchers.Ref;
        var clock = Clock;
        return Props.Create(() => new PartitionActor(0, term, settings, options, owner, history, watchers, clock));
    }

    /// <summary>Starts a partition and waits until it is up.</summary>
    private protected async Task<IActorRef> StartAsync(long term = 1)
    {
        var partition = Sys.ActorOf(PartitionProps(term));
        await ExpectPartitionUpAsync();
        return partition;
    }

    /// <summary>Starts a partition under a backoff supervisor, as the scheduler does.</summary>
    private protected async Task<IActorRef> StartSupervisedAsync()
    {
        var partition = Sys.ActorOf(
            BackoffSupervisor.Props(
                Backoff.OnStop(
                    PartitionProps(1),
                    "actor",
                    TimeSpan.FromMilliseconds(1),
                    TimeSpan.FromMilliseconds(10),
                    0,
                    -1
                )
            )
        );
        await ExpectPartitionUpAsync();
        return partition;
    }

    /// <summary>Simulates a failover: stops the partition and starts a new one in the given term.</summary>
    private protected async Task<IActorRef> FailOverAsync(IActorRef partition, long term = 2)
    {
        await WatchAsync(partition);
        Sys.Stop(partition);
        await ExpectTerminatedAsync(partition);
        return await StartAsync(term);
    }

    private protected TestProbe SendCommand(IActorRef partition, JobCommand command)
    {
        var asker = CreateTestProbe();
        partition.Tell(new RoutedCommand(command, asker.Ref));
        return asker;
    }

    private protected async Task<T> AskAndExpectAsync<T>(IActorRef partition, JobCommand command)
        where T : JobReply =>
        Assert.IsType<T>(
            await SendCommand(partition, command).ReceiveOneAsync(TimeSpan.FromSeconds(60), CancellationToken.None)
        );

    private protected Task PutAsync(IActorRef partition, JobDefinition job) =>
        AskAndExpectAsync<JobReply.Accepted>(partition, new JobCommand.Put(job));

    private protected async Task<JobView?> FindAsync(IActorRef partition, string job)
    {
        var asker = CreateTestProbe();
        partition.Tell(new PartitionQuery(new FindJob(JobId.Parse(job)).Evaluate, asker.Ref));
        return (await asker.ExpectMsgAsync<JobFound>()).Job;
    }

    /// <summary>Waits until the partition reports that it is up, and skips any earlier messages.</summary>
    private protected async Task<PartitionUp> ExpectPartitionUpAsync() =>
        (PartitionUp)await Owner.FishForMessageAsync(m => m is PartitionUp);

    private protected void ConnectNode1(IActorRef partition, params LedgerEntry[] ledger) =>
        partition.Tell(new NodeReady(N1, Link1.Ref, [.. ledger], 0, Session, []));

    private protected void ConnectNode2(IActorRef partition) =>
        partition.Tell(new NodeReady(N2, Link2.Ref, [], 0, Session, []));

    private protected static void SendReports(IActorRef partition, params Report[] reports) =>
        partition.Tell(new NodeReports(N1.Incarnation, [.. reports]));

    private protected static Report.Finished Finished(AttemptId id, Outcome outcome, DateTimeOffset at) =>
        new(id, new AttemptResult(outcome, outcome == Outcome.Succeeded ? 0 : 1, "", at, at));

    /// <summary>Saves a job that is due at 12:01, and returns its attempt once that is armed on n1.</summary>
    private protected async Task<ArmedAttempt> PutAndArmAsync(IActorRef partition, JobDefinition job)
    {
        ConnectNode1(partition);
        await PutAsync(partition, job);
        await AdvanceToAsync(partition, Due.AddSeconds(-15));
        return (await ExpectOrderAsync<Order.Arm>(Link1)).Attempt;
    }

    /// <summary>Expects the next message to hold exactly one order.</summary>
    private protected static async Task<T> ExpectOrderAsync<T>(TestProbe link)
        where T : Order => Assert.IsType<T>(Assert.Single((await link.ExpectMsgAsync<SendOrders>()).Orders));

    private protected async Task AdvanceToAsync(IActorRef partition, DateTimeOffset to)
    {
        // Wait for any write in flight, or messages queued behind it would be handled at the new time. A query does
        // this, because it is answered only after all earlier messages.
        if (!Journal.IsHeld)
            await FindAsync(partition, "no-such-job");

        // Let the partition set its timer first. A timer that is set during the jump would be based on the old time.
        await DrainMailboxAsync(partition);
        Clock.Advance(to - Clock.GetUtcNow());
        await DrainMailboxAsync(partition);
    }

    /// <summary>Waits until the partition has processed all earlier messages, except those blocked by a write in
    /// flight.</summary>
    private protected static async Task DrainMailboxAsync(IActorRef partition)
    {
        // The second round trip flushes the actor's messages to itself, and the third flushes their follow-ups.
        for (var i = 0; i < 3; i++)
            await partition.Ask<ActorIdentity>(new Identify(null), TimeSpan.FromSeconds(60));
    }

    /// <summary>Asserts that the probe has no unread messages.</summary>
    private protected static async Task AssertNoMessageAsync(TestProbe probe)
    {
        var fence = new object();
        probe.Ref.Tell(fence);
        Assert.Same(fence, await probe.ReceiveOneAsync(TimeSpan.FromSeconds(60), CancellationToken.None));
    }

    private protected static JobDefinition Job(string name, string schedule = "0 1 12 * * *") =>
        new()
        {
            Name = JobId.Parse(name),
            Schedule = ScheduleParser.Parse(schedule, null, JobId.Parse(name)),
            Work = new ShellWork { Command = "true" },
        };

    private protected static AttemptId AttemptIdFor(string job, string node = "n1", int number = 1) =>
        new(ExecutionId.Scheduled(JobId.Parse(job), Due), node, number);

    // A partition does nothing until it knows the dependent jobs, so the probe sends them automatically.
    private TestProbe CreateOwnerProbe()
    {
        var owner = CreateTestProbe("owner");
        owner.IgnoreMessages<PartitionDown>();
        owner.SetAutoPilot(
            new DelegateAutoPilot(
                (sender, message) =>
                {
                    if (message is PartitionUp)
                        sender.Tell(new DependentsKnown(Dependents), owner.Ref);
                    return AutoPilot.KeepRunning;
                }
            )
        );
        return owner;
    }

    private static NodeInfo Node(string name, long incarnation) =>
        new(name, new Incarnation(incarnation), ImmutableSortedDictionary<string, string>.Empty);
}
