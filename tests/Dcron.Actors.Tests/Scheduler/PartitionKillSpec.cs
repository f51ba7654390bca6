using System.Collections.Immutable;
using Dcron.Actors.Scheduler;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>Kill orders, and the other orders that an executor needs to enforce the overlap policy.</summary>
public sealed class PartitionKillSpec(ITestOutputHelper output) : PartitionTest(output)
{
    [Fact]
    public async Task Sends_a_kill_to_the_executor_after_persisting_it()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));

        var reply = await AskAndExpectAsync<JobReply.KillAccepted>(
            partition,
            new JobCommand.Kill(armed.Id.Execution, "killed by ada")
        );

        Assert.Equal(["n1"], reply.Nodes);
        Assert.Equal(new Order.Kill(armed.Id, "killed by ada"), await ExpectOrderAsync<Order.Kill>(Link1));
        Assert.Single(Events.OfType<JobEvent.ExecutionKilled>());
    }

    [Theory]
    [InlineData(LedgerPhase.Armed)]
    [InlineData(LedgerPhase.Running)]
    public async Task Resends_a_kill_after_a_failover(LedgerPhase phase)
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        await AskAndExpectAsync<JobReply.KillAccepted>(partition, new JobCommand.Kill(armed.Id.Execution, "killed"));
        await ExpectOrderAsync<Order.Kill>(Link1);

        partition = await FailOverAsync(partition);
        ConnectNode1(partition, new LedgerEntry(armed.Id, phase, phase == LedgerPhase.Running ? Noon : null));

        Assert.Equal(new Order.Kill(armed.Id, "killed"), await ExpectOrderAsync<Order.Kill>(Link1));
    }

    [Fact]
    public async Task Cancels_a_killed_attempt_that_never_reached_its_executor()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        await AskAndExpectAsync<JobReply.KillAccepted>(partition, new JobCommand.Kill(armed.Id.Execution, "killed"));

        partition = await FailOverAsync(partition);
        ConnectNode1(partition);

        Assert.Equal(
            (Outcome.Cancelled, "killed"),
            (await FindAsync(partition, "a"))!.LastOutcomes.Select(l => (l.Outcome, l.Reason)).Single()
        );
    }

    [Fact]
    public async Task Arms_a_retry_before_it_acknowledges_the_failure()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(
            partition,
            Job("a") with
            {
                Overlap = OverlapPolicy.Queue,
                Retry = RetryPolicy.None with { Attempts = 2 },
            }
        );
        Assert.Equal((OverlapPolicy.Queue, true), (armed.Overlap, armed.RetryPossible));

        SendReports(partition, Finished(armed.Id, Outcome.Failed, Due));

        var orders = (await Link1.ExpectMsgAsync<SendOrders>()).Orders;
        var retry = Assert.IsType<Order.Arm>(orders[0]).Attempt;
        Assert.Equal((OverlapPolicy.Queue, false), (retry.Overlap, retry.RetryPossible));
        Assert.Equal(new Order.Acknowledge(armed.Id), orders[1]);
    }

    [Fact]
    public async Task Sends_the_work_with_the_overrides_of_a_manual_run()
    {
        var partition = await StartAsync();
        ConnectNode1(partition);
        await PutAsync(partition, Job("a", "@manually"));
        var overrides = new RunOverrides(
            ImmutableSortedDictionary<string, string>.Empty.Add("LEVEL", "debug"),
            ["--full"]
        );

        await AskAndExpectAsync<JobReply.RunAccepted>(
            partition,
            new JobCommand.Run(JobId.Parse("a"), "m1") { Overrides = overrides }
        );

        var work = Assert.IsType<ShellWork>((await ExpectOrderAsync<Order.Arm>(Link1)).Attempt.Work);
        Assert.Equal(("true", "debug", "--full"), (work.Command, work.Environment["LEVEL"], work.Arguments.Single()));
        Assert.Equal(overrides, (await FindAsync(partition, "a"))!.OpenExecutions.Single().Request.Overrides);
    }

    [Fact]
    public async Task Shows_which_execution_a_queued_one_waits_for()
    {
        var partition = await StartAsync();
        ConnectNode1(partition);
        await PutAsync(partition, Job("a", "@manually") with { Overlap = OverlapPolicy.Queue });
        var first = await AskAndExpectAsync<JobReply.RunAccepted>(
            partition,
            new JobCommand.Run(JobId.Parse("a"), "m1")
        );
        await AskAndExpectAsync<JobReply.RunAccepted>(partition, new JobCommand.Run(JobId.Parse("a"), "m2"));

        var waiting = (await FindAsync(partition, "a"))!.OpenExecutions[1].Attempts.Single();
        Assert.Equal(
            (AttemptState.Waiting, $"overlap: waiting for {first.Execution} to finish"),
            (waiting.State, waiting.Reason)
        );
    }
}
