using Dcron.Actors.Protocol;
using Dcron.Core.Jobs;

namespace Dcron.Actors.Tests.Scheduler;

public sealed class PartitionStoreCheckSpec(ITestOutputHelper output) : PartitionTest(output)
{
    // A partition restarts automatically after a store failover, and may recover from a stale replica.
    [Fact]
    public async Task A_recovered_partition_decides_nothing_until_the_node_has_checked_the_store()
    {
        Settings = Settings with { UsesMembershipTable = true };
        var partition = await StartAsync();

        var asker = SendCommand(partition, new JobCommand.Put(Job("a")));
        await DrainMailboxAsync(partition);
        Assert.Empty(Events);
        await AssertNoMessageAsync(asker);

        partition.Tell(new MembershipVerified(null), TestActor);
        await asker.ExpectMsgAsync<JobReply.Accepted>(cancellationToken: TestContext.Current.CancellationToken);
    }
}
