using Akka.Actor;
using Dcron.Actors.Scheduler;
using Dcron.Core.Definitions;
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
        var (partition, start) = await StartWithDueJobAsync(Job("a"));
        var entry = await ExpectQueueEntryAsync();

        partition.Tell(new SlotsGranted(start - 1, 1, [entry]));
        await DrainMailboxAsync(partition);
        await AssertNoMessageAsync(Link1);

        partition.Tell(new SlotsGranted(start, 2, [entry]));
        await ExpectArmedAsync(entry);
    }

    [Fact]
    public async Task Ignores_a_slot_granted_before_an_edit_put_the_job_under_another_limit()
    {
        Settings = Settings with { ConcurrencyLimits = new SlotLimits(5, [(new JobLabel("pool", "db"), 1)]) };
        var job = Job("a");
        var (partition, start) = await StartWithDueJobAsync(job);
        var outdated = await ExpectQueueEntryAsync();
        await PutAsync(partition, job with { Labels = job.Labels.Add("pool", "db") });
        var current = await ExpectQueueEntryAsync();
        Assert.Equal(["cluster", "pool=db"], current.LimitNames);

        partition.Tell(new SlotsGranted(start, 1, [outdated]));
        await DrainMailboxAsync(partition);
        await AssertNoMessageAsync(Link1);

        partition.Tell(new SlotsGranted(start, 2, [current]));
        await ExpectArmedAsync(current);
    }

    private async Task<(IActorRef Partition, long StartSequenceNr)> StartWithDueJobAsync(JobDefinition job)
    {
        var partition = Sys.ActorOf(PartitionProps(1));
        var first = (SlotsReported)await Owner.FishForMessageAsync(m => m is SlotsReported);
        await ExpectPartitionUpAsync();
        ConnectNode1(partition);
        await PutAsync(partition, job);
        await AdvanceToAsync(partition, Due);
        return (partition, first.StartSequenceNr!.Value);
    }

    private async Task<SlotQueue.QueueEntry> ExpectQueueEntryAsync()
    {
        var report = (SlotsReported)
            await Owner.FishForMessageAsync(m => m is SlotsReported { JobSlotUsage.IsEmpty: false });
        var usage = Assert.Single(report.JobSlotUsage);
        return new(usage.Priority, Assert.Single(usage.WaitingRequests), usage.LimitNames);
    }

    private async Task ExpectArmedAsync(SlotQueue.QueueEntry entry) =>
        Assert.Equal(entry.Request.Attempt.Execution, (await ExpectOrderAsync<Order.Arm>(Link1)).Attempt.Id.Execution);
}
