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
    private static JobDefinition EuropeJob =>
        Job("a") with
        {
            Target = Job("a").Target with { Tags = NodeRoles.DecodeTags(["tag:dc=eu"]) },
        };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Moves_an_armed_attempt_whose_node_no_longer_matches(bool afterFailover)
    {
        var (partition, armed) = await ArmAsync(EuropeJob);
        if (afterFailover)
            partition = await FailOverAsync(partition);

        ConnectWithTag(partition, N2, "eu");
        ConnectWithTag(partition, N1, "us", new LedgerEntry(armed.Id, LedgerPhase.Armed, null));
        var disarm = await ExpectOrderAsync<Order.Disarm>(Link1);
        SendReports(partition, new Report.Disarmed(armed.Id, disarm.RevocationId));

        Assert.Equal(AttemptIdFor("a", "n2"), (await ExpectOrderAsync<Order.Arm>(Link2)).Attempt.Id);
    }

    [Fact]
    public async Task Gives_a_new_matching_node_its_share_of_the_armed_attempts()
    {
        var name = Enumerable.Range(0, 100).Select(i => JobId.Parse($"job-{i}")).First(IsInShareOfNode2);
        var (partition, armed) = await ArmAsync(EuropeJob with { Name = name });
        await AdvanceToAsync(partition, Due.AddSeconds(-10));

        ConnectWithTag(partition, N2, "eu");
        var disarm = await ExpectOrderAsync<Order.Disarm>(Link1);
        await AssertNoMessageAsync(Link2);
        SendReports(partition, new Report.Disarmed(armed.Id, disarm.RevocationId));

        Assert.Equal(AttemptIdFor(name.Value, "n2"), (await ExpectOrderAsync<Order.Arm>(Link2)).Attempt.Id);

        static bool IsInShareOfNode2(JobId job) =>
            Targeting.ChooseNodes(Target.AnyOneNode, [N1, N2], ExecutionId.Scheduled(job, Due))[0] == N2;
    }

    [Fact]
    public async Task Keeps_an_armed_attempt_whose_node_still_matches()
    {
        var (partition, armed) = await ArmAsync(Job("a"));

        ConnectWithTag(partition, N1, "us", new LedgerEntry(armed.Id, LedgerPhase.Armed, null));
        await FindAsync(partition, "a");

        await AssertNoMessageAsync(Link1);
    }

    [Fact]
    public async Task Lets_a_running_attempt_finish_and_retries_it_on_a_node_that_matches()
    {
        var (partition, armed) = await ArmAsync(EuropeJob with { Retry = EuropeJob.Retry with { Attempts = 2 } });

        ConnectWithTag(partition, N2, "eu");
        ConnectWithTag(partition, N1, "us", new LedgerEntry(armed.Id, LedgerPhase.Running, Due));
        SendReports(partition, Finished(armed.Id, Outcome.Failed, Due));

        await ExpectOrderAsync<Order.Acknowledge>(Link1);
        Assert.Equal(AttemptIdFor("a", "n2", number: 2), (await ExpectOrderAsync<Order.Arm>(Link2)).Attempt.Id);
    }

    [Fact]
    public async Task Places_work_that_was_waiting_for_the_tag()
    {
        var partition = await StartAsync();
        ConnectWithTag(partition, N1, "us");
        await PutAsync(partition, EuropeJob);
        await AdvanceToAsync(partition, Due.AddSeconds(-15));
        await AssertNoMessageAsync(Link1);

        ConnectWithTag(partition, N1, "eu");

        Assert.Equal(AttemptIdFor("a"), (await ExpectOrderAsync<Order.Arm>(Link1)).Attempt.Id);
    }

    private async Task<(IActorRef Partition, ArmedAttempt Armed)> ArmAsync(JobDefinition job)
    {
        var partition = await StartAsync();
        ConnectWithTag(partition, N1, "eu");
        await PutAsync(partition, job);
        await AdvanceToAsync(partition, Due.AddSeconds(-15));
        return (partition, (await ExpectOrderAsync<Order.Arm>(Link1)).Attempt);
    }

    private void ConnectWithTag(IActorRef partition, NodeInfo node, string dc, params LedgerEntry[] ledger) =>
        partition.Tell(
            new NodeReady(
                node with
                {
                    Tags = NodeRoles.DecodeTags([$"tag:dc={dc}"]),
                },
                node == N1 ? Link1.Ref : Link2.Ref,
                [.. ledger],
                0,
                Session,
                []
            )
        );
}
