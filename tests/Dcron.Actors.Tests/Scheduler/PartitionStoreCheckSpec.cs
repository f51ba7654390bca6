using Dcron.Actors.Primitives;
using Dcron.Actors.Stores;
using Dcron.Core.Jobs;

namespace Dcron.Actors.Tests.Scheduler;

public sealed class PartitionStoreCheckSpec(ITestOutputHelper output) : PartitionTest(output)
{
    [Fact]
    public async Task A_recovered_partition_decides_nothing_until_the_executors_have_vouched_for_the_store()
    {
        var memory = StoreMemory.For(Sys);
        memory.Guard = new(memory, new("store", 0, 1, DateTimeOffset.UnixEpoch), _ => { });
        var partition = await StartAsync();

        var asker = SendCommand(partition, new JobCommand.Put(Job("a")));
        await DrainMailboxAsync(partition);
        Assert.Empty(Events);
        await AssertNoMessageAsync(asker);

        memory.Guard.StopWaitingForNodes();
        partition.Tell(Wake.Instance, TestActor);
        await asker.ExpectMsgAsync<JobReply.Accepted>(cancellationToken: TestContext.Current.CancellationToken);
    }
}
