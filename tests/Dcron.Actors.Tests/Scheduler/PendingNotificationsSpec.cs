using Akka.Actor;
using Akka.TestKit;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Core.Executor;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>Results go to the notifier once they are persisted, and the next scheduler resends those that were not
/// confirmed.</summary>
public sealed class PendingNotificationsSpec(ITestOutputHelper output) : PartitionTest(output)
{
    private TestProbe Notifier => field ??= CreateNotifierProbe();

    [Fact]
    public async Task Resends_a_result_after_a_failover_until_it_is_confirmed()
    {
        Settings = Settings with { HasNotifier = true };
        var partition = await StartAsync();
        var end = await RunToFailureAsync(partition);

        partition = await FailOverAsync(partition);
        Assert.Equal([end], (await Notifier.ExpectMsgAsync<ExecutionsEnded>()).Executions);
        partition.Tell(new NotificationsSettled([end.Id]));
        await DrainMailboxAsync(partition);

        await DrainMailboxAsync(await FailOverAsync(partition, 3));
        await AssertNoMessageAsync(Notifier);
    }

    [Fact]
    public async Task Sends_no_results_from_before_notifications_were_enabled()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("backup"));
        SendReports(partition, Finished(armed.Id, Outcome.Succeeded, Due));
        await DrainMailboxAsync(partition);
        Settings = Settings with { HasNotifier = true };

        await DrainMailboxAsync(await FailOverAsync(partition));
        await AssertNoMessageAsync(Notifier);
    }

    private async Task<PendingNotification> RunToFailureAsync(IActorRef partition)
    {
        _ = Notifier;
        var armed = await PutAndArmAsync(partition, Job("backup"));
        SendReports(partition, new Report.Started(armed.Id, Due), Finished(armed.Id, Outcome.Failed, Due));
        Assert.Equal([armed.Id.Execution], (await Notifier.ExpectMsgAsync<ExecutionsStarted>()).Executions);
        var end = Assert.Single((await Notifier.ExpectMsgAsync<ExecutionsEnded>()).Executions);
        Assert.Equal((armed.Id.Execution, Outcome.Failed), (end.Id, end.Outcome));
        return end;
    }

    private TestProbe CreateNotifierProbe()
    {
        var probe = CreateTestProbe();
        Sys.ActorOf(Props.Create(() => new Forwarder(probe.Ref)), ClusterPeers.NotifierName);
        return probe;
    }

    private sealed class Forwarder(IActorRef to) : UntypedActor
    {
        protected override void OnReceive(object message) => to.Forward(message);
    }
}
