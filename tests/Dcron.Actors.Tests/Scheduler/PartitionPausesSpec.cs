using Akka.Actor;
using Akka.TestKit;
using Dcron.Actors.Scheduler;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>How a partition applies label-wide and cluster-wide pauses.</summary>
public sealed class PartitionPausesSpec(ITestOutputHelper output) : PartitionTest(output)
{
    private static readonly PauseRules ClusterPause = PauseRules.None.With(
        new PauseRule(null, "moving", "ada", Noon, null)
    );

    [Fact]
    public async Task Confirms_a_pause_only_after_armed_attempts_are_disarmed()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        var keeper = SendPauses(partition, ClusterPause);
        var disarm = await ExpectOrderAsync<Order.Disarm>(Link1);
        await DrainMailboxAsync(partition);
        await AssertNoMessageAsync(keeper);

        SendReports(partition, new Report.Disarmed(armed.Id, disarm.RevocationId));

        var followed = await keeper.ExpectMsgAsync<PausesApplied>();
        Assert.Equal((0, 1, 0), (followed.PartitionIndex, followed.RulesVersion, followed.UnresponsiveNodes.Count));
        Assert.Equal(ClusterPause.Version, Entries.OfType<PauseRules>().Single().Version);
    }

    [Fact]
    public async Task Names_the_node_that_did_not_confirm_in_time()
    {
        var partition = await StartAsync();
        await PutAndArmAsync(partition, Job("a"));
        var keeper = SendPauses(partition, ClusterPause);
        await ExpectOrderAsync<Order.Disarm>(Link1);

        await AdvanceToAsync(partition, Clock.GetUtcNow() + Settings.RevocationTimeout);

        Assert.Equal("n1", Assert.Single((await keeper.ExpectMsgAsync<PausesApplied>()).UnresponsiveNodes));
    }

    [Fact]
    public async Task Recovers_pauses_after_a_failover_and_ignores_a_repeated_update()
    {
        var partition = await StartAsync();
        await PutAsync(partition, Job("a"));
        await SendPauses(partition, ClusterPause).ExpectMsgAsync<PausesApplied>();
        partition = await FailOverAsync(partition);
        await PutAsync(partition, Job("b"));
        Assert.Equal("all", (await FindAsync(partition, "b"))!.Pause?.Rule);
        var before = Entries.Length;

        await SendPauses(partition, ClusterPause).ExpectMsgAsync<PausesApplied>();

        Assert.Equal(before, Entries.Length);
    }

    [Fact]
    public async Task Recovers_pauses_from_a_snapshot()
    {
        Settings = Settings with { SnapshotAfterEvents = 10 };
        var partition = await StartAsync();
        await SendPauses(partition, ClusterPause).ExpectMsgAsync<PausesApplied>();
        for (var i = 1; i <= 45; i++)
            await PutAsync(partition, Job("a") with { Description = $"{i}" });
        partition = await FailOverAsync(partition);
        await PutAsync(partition, Job("b"));

        Assert.Equal("all", (await FindAsync(partition, "b"))!.Pause?.Rule);
    }

    private TestProbe SendPauses(IActorRef partition, PauseRules rules)
    {
        var keeper = CreateTestProbe();
        partition.Tell(new ApplyPauses(rules, keeper.Ref));
        return keeper;
    }
}
