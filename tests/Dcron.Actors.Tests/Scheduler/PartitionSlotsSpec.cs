using Akka.Actor;
using Dcron.Actors.Scheduler;
using Dcron.Core.Executor;
using Dcron.Core.Rules;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>How a partition uses the slots that the scheduler grants.</summary>
public sealed class PartitionSlotsSpec(ITestOutputHelper output) : PartitionTest(output)
{
    // The scheduler has reclaimed every slot that it granted before the partition started, and may have given it to
    // another partition.
    [Fact]
    public async Task Ignores_a_slot_granted_before_the_partition_started()
    {
        Settings = Settings with { ConcurrencyLimits = new SlotLimits(1, []) };
        var partition = Sys.ActorOf(PartitionProps(1));
        var first = (SlotsReported)await Owner.FishForMessageAsync(m => m is SlotsReported);
        await ExpectPartitionUpAsync();
        ConnectNode1(partition);
        await PutAsync(partition, Job("a"));
        await AdvanceToAsync(partition, Due);
        var waiting = (SlotsReported)
            await Owner.FishForMessageAsync(m => m is SlotsReported { JobSlotUsage.IsEmpty: false });
        var request = Assert.Single(Assert.Single(waiting.JobSlotUsage).WaitingRequests);

        partition.Tell(new SlotsGranted(first.StartSequenceNr!.Value - 1, 1, [request]));
        await DrainMailboxAsync(partition);
        await AssertNoMessageAsync(Link1);

        partition.Tell(new SlotsGranted(first.StartSequenceNr.Value, 2, [request]));
        Assert.Equal(request.Attempt.Execution, (await ExpectOrderAsync<Order.Arm>(Link1)).Attempt.Id.Execution);
    }
}
