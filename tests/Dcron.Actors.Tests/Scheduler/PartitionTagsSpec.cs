using Akka.Actor;
using Dcron.Actors.Scheduler;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>How a partition reacts when an executor's tags change.</summary>
public sealed class PartitionTagsSpec(ITestOutputHelper output) : PartitionTest(output)
{
    private static JobDefinition InEurope => Job("a") with { Target = Job("a").Target with { Tags = NodeRoles.TagsOf(["tag:dc=eu"]) } };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Moves_an_armed_attempt_whose_node_no_longer_matches(bool afterFailover)
    {
        var (partition, armed) = await ArmAsync(InEurope);
        if (afterFailover) partition = await TakeOverAsync(partition);

        Tag(partition, N2, "eu");
        Tag(partition, N1, "us", new LedgerEntry(armed.Id, LedgerPhase.Armed, null));
        var disarm = await OrderAsync<Order.Disarm>(Link1);
        Report(partition, new Report.Disarmed(armed.Id, disarm.Revocation));

        Assert.Equal(AttemptOf("a", "n2"), (await OrderAsync<Order.Arm>(Link2)).Attempt.Id);
    }

    [Fact]
    public async Task Keeps_an_armed_attempt_whose_node_still_matches()
    {
        var (partition, armed) = await ArmAsync(Job("a"));

        Tag(partition, N1, "us", new LedgerEntry(armed.Id, LedgerPhase.Armed, null));
        await FindAsync(partition, "a");

        await NothingCameAsync(Link1);
    }

    [Fact]
    public async Task Lets_a_running_attempt_finish_and_retries_it_on_a_node_that_matches()
    {
        var (partition, armed) = await ArmAsync(InEurope with { Retry = InEurope.Retry with { Attempts = 2 } });

        Tag(partition, N2, "eu");
        Tag(partition, N1, "us", new LedgerEntry(armed.Id, LedgerPhase.Running, Due));
        Report(partition, Finished(armed.Id, Outcome.Failed, Due));

        await OrderAsync<Order.Acknowledge>(Link1);
        Assert.Equal(AttemptOf("a", "n2", number: 2), (await OrderAsync<Order.Arm>(Link2)).Attempt.Id);
    }

    [Fact]
    public async Task Places_work_that_was_waiting_for_the_tag()
    {
        var partition = await StartAsync();
        Tag(partition, N1, "us");
        await PutAsync(partition, InEurope);
        await AdvanceToAsync(partition, Due.AddSeconds(-15));
        await NothingCameAsync(Link1);

        Tag(partition, N1, "eu");

        Assert.Equal(AttemptOf("a"), (await OrderAsync<Order.Arm>(Link1)).Attempt.Id);
    }

    private async Task<(IActorRef Partition, ArmedAttempt Armed)> ArmAsync(JobDefinition job)
    {
        var partition = await StartAsync();
        Tag(partition, N1, "eu");
        await PutAsync(partition, job);
        await AdvanceToAsync(partition, Due.AddSeconds(-15));
        return (partition, (await OrderAsync<Order.Arm>(Link1)).Attempt);
    }

    private void Tag(IActorRef partition, NodeInfo node, string dc, params LedgerEntry[] ledger) => partition.Tell(
        new NodeReady(node with { Tags = NodeRoles.TagsOf([$"tag:dc={dc}"]) }, node == N1 ? Link1.Ref : Link2.Ref, [.. ledger], 0, Session, []));
}
