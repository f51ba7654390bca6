using Akka.Actor;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Primitives;
using Dcron.Runners.Attempts;

namespace Dcron.Actors.Tests.Executor;

/// <summary>The executor enforces the overlap policy at the due time, with or without a scheduler.</summary>
public sealed class ExecutorOverlapSpec(ITestOutputHelper output) : ExecutorTest(output)
{
    [Fact]
    public async Task Skips_an_overlapping_attempt_and_reports_the_skip()
    {
        var executor = await StartConnectedAsync();
        await StartAttemptAsync(executor, Attempt("a", Noon) with { Overlap = OverlapPolicy.Skip });
        await SendOrdersAsync(executor, new Order.Arm(Attempt("a", Due) with { Overlap = OverlapPolicy.Skip }));

        await AdvanceWithLeaseAsync(executor, TimeSpan.FromSeconds(10));

        Assert.Equal(
            new AttemptResult(Outcome.Skipped, null, "overlap: a.20261124T120000Z was still open", null, Due),
            await ExpectResultAsync()
        );
        Assert.Equal(1, Runner.StartedCount);
    }

    [Fact]
    public async Task Starts_a_queued_attempt_when_the_previous_one_finishes()
    {
        var executor = await StartConnectedAsync();
        var run = await StartAttemptAsync(executor, Attempt("a", Noon) with { Overlap = OverlapPolicy.Queue });
        await SendOrdersAsync(executor, new Order.Arm(Attempt("a", Due) with { Overlap = OverlapPolicy.Queue }));
        await AdvanceWithLeaseAsync(executor, TimeSpan.FromSeconds(12));
        await AssertNoMessageAsync(Scheduler);

        run.Complete(RunEnd.Succeeded(0));

        Assert.Equal(Due, (await Runner.WaitForStartAsync()).Run.Attempt.StartAt);
    }

    [Fact]
    public async Task Stops_the_running_attempt_before_starting_its_replacement()
    {
        var executor = await StartConnectedAsync();
        var run = await StartAttemptAsync(executor, Attempt("a", Noon) with { Overlap = OverlapPolicy.Replace });
        await SendOrdersAsync(executor, new Order.Arm(Attempt("a", Due) with { Overlap = OverlapPolicy.Replace }));
        await AdvanceWithLeaseAsync(executor, TimeSpan.FromSeconds(10));
        Assert.True(run.IsStopped());
        Assert.Equal(1, Runner.StartedCount);

        run.Complete(RunEnd.Failed("exit code 1", 1));

        Assert.Equal(Due, (await Runner.WaitForStartAsync()).Run.Attempt.StartAt);
    }

    [Fact]
    public async Task Does_not_apply_the_overlap_policy_without_a_lease()
    {
        var executor = await StartConnectedAsync();
        var run = await StartAttemptAsync(executor, Attempt("a", Noon) with { Overlap = OverlapPolicy.Replace });
        await SendOrdersAsync(executor, new Order.Arm(Attempt("a", Due) with { Overlap = OverlapPolicy.Replace }));

        await AdvanceAsync(executor, TimeSpan.FromSeconds(10));
        Assert.False(run.IsStopped());

        await GrantLeaseAsync(executor);
        Assert.True(run.IsStopped());
    }

    [Fact]
    public async Task A_retryable_failure_blocks_the_next_attempt_until_acknowledged()
    {
        var executor = await StartConnectedAsync();
        var first = Attempt("a", Noon) with { Overlap = OverlapPolicy.Queue, RetryPossible = true };
        var run = await StartAttemptAsync(executor, first);
        await SendOrdersAsync(executor, new Order.Arm(Attempt("a", Due) with { Overlap = OverlapPolicy.Queue }));
        run.Complete(RunEnd.Failed("exit code 1", 1));
        Assert.Equal(Outcome.Failed, (await ExpectResultAsync()).Outcome);
        await AdvanceWithLeaseAsync(executor, TimeSpan.FromSeconds(10));
        Assert.Equal(1, Runner.StartedCount);

        // Do not use SendOrdersAsync, which expects this batch's acknowledgement as the next message. The executor has
        // resent the failed result meanwhile.
        executor.Tell(new OrderBatch(1, Self, 3, [new Order.Acknowledge(first.Id)]), Scheduler.Ref);

        Assert.Equal(Due, (await Runner.WaitForStartAsync()).Run.Attempt.StartAt);
    }
}
