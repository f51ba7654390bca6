using Dcron.Actors.Protocol;
using Dcron.Core.Jobs;

namespace Dcron.Actors.Tests.Scheduler;

public sealed class PartitionStoreCheckSpec(ITestOutputHelper output) : PartitionTest(output)
{
    // A partition restarts automatically after a store failover, and may recover from a stale replica.
    [Fact]
    public async Task A_recovered_partition_decides_nothing_until_the_node_has_checked_the_store()
    {
        Settings = Settings with { KeepsList = true };
        var partition = await StartAsync();

        var asker = Ask(partition, new JobCommand.Put(Job("a")));
        await SettledAsync(partition);
        Assert.Empty(Events);
        await NothingCameAsync(asker);

        partition.Tell(new Belongs(null), TestActor);
        await asker.ExpectMsgAsync<JobReply.Accepted>(cancellationToken: TestContext.Current.CancellationToken);
    }
}
