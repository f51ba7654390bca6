using Akka.Actor;
using Dcron.Core.Executor;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>How a partition handles the attempts of a drained node.</summary>
public sealed class PartitionDrainsSpec(ITestOutputHelper output) : PartitionTest(output)
{
    private static readonly Drains Drained = Drains.None.With(new Drain("n1", "new disk", "ada", Noon));

    [Fact]
    public async Task Moves_pending_attempts_off_a_drained_node()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        ConnectNode2(partition);

        partition.Tell(Drained);
        var disarm = await ExpectOrderAsync<Order.Disarm>(Link1);
        SendReports(partition, new Report.Disarmed(armed.Id, disarm.RevocationId));

        Assert.Equal(AttemptIdFor("a", "n2"), (await ExpectOrderAsync<Order.Arm>(Link2)).Attempt.Id);
    }

    [Fact]
    public async Task Lets_running_attempts_finish_on_a_drained_node()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        SendReports(partition, new Report.Started(armed.Id, Due));

        partition.Tell(Drained);
        await DrainMailboxAsync(partition);
        await AssertNoMessageAsync(Link1);
        SendReports(partition, Finished(armed.Id, Outcome.Succeeded, Due.AddSeconds(1)));

        await ExpectOrderAsync<Order.Acknowledge>(Link1);
        Assert.Equal(Outcome.Succeeded, (await FindAsync(partition, "a"))!.LastOutcomes[0].Outcome);
    }

    [Fact]
    public async Task A_drained_node_gets_no_work_until_undrained_even_after_reconnecting()
    {
        var partition = await StartAsync();
        partition.Tell(Drained);
        ConnectNode1(partition);
        await PutAsync(partition, Job("a"));
        await AdvanceToAsync(partition, Due.AddSeconds(-15));
        await AssertNoMessageAsync(Link1);
        ConnectNode1(partition);
        await DrainMailboxAsync(partition);
        await AssertNoMessageAsync(Link1);

        partition.Tell(Drains.None);

        Assert.Equal("a", (await ExpectOrderAsync<Order.Arm>(Link1)).Attempt.Id.Execution.Job.Value);
    }
}
