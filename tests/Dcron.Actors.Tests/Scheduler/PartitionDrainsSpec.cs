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
        var armed = await ArmedAsync(partition, Job("a"));
        Ready2(partition);

        partition.Tell(Drained);
        var disarm = await OrderAsync<Order.Disarm>(Link1);
        Report(partition, new Report.Disarmed(armed.Id, disarm.Revocation));

        Assert.Equal(AttemptOf("a", "n2"), (await OrderAsync<Order.Arm>(Link2)).Attempt.Id);
    }

    [Fact]
    public async Task Lets_running_attempts_finish_on_a_drained_node()
    {
        var partition = await StartAsync();
        var armed = await ArmedAsync(partition, Job("a"));
        Report(partition, new Report.Started(armed.Id, Due));

        partition.Tell(Drained);
        await SettledAsync(partition);
        await NothingCameAsync(Link1);
        Report(partition, Finished(armed.Id, Outcome.Succeeded, Due.AddSeconds(1)));

        await OrderAsync<Order.Acknowledge>(Link1);
        Assert.Equal(Outcome.Succeeded, (await FindAsync(partition, "a"))!.Last[0].Outcome);
    }

    [Fact]
    public async Task A_drained_node_gets_no_work_until_undrained_even_after_reconnecting()
    {
        var partition = await StartAsync();
        partition.Tell(Drained);
        Ready(partition);
        await PutAsync(partition, Job("a"));
        await AdvanceToAsync(partition, Due.AddSeconds(-15));
        await NothingCameAsync(Link1);
        Ready(partition);
        await SettledAsync(partition);
        await NothingCameAsync(Link1);

        partition.Tell(Drains.None);

        Assert.Equal("a", (await OrderAsync<Order.Arm>(Link1)).Attempt.Id.Execution.Job.Value);
    }
}
