using Akka.Actor;
using Dcron.Core.Executor;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Executor;

/// <summary>Time jumps: the clock is set forward or back, or the machine is suspended.</summary>
public sealed class ExecutorClockSpec(ITestOutputHelper output) : ExecutorTest(output)
{
    [Fact]
    public async Task Skips_attempts_whose_start_deadline_passed_during_a_clock_jump()
    {
        var executor = await StartConnectedAsync();
        await SendOrdersAsync(
            executor,
            new Order.Arm(Attempt("unwanted", Due) with { StartBy = Due.AddMinutes(1) }),
            new Order.Arm(Attempt("wanted", Due) with { StartBy = Due.AddHours(2) }),
            new Order.Arm(Attempt("by-hand", Due)),
            new Order.Arm(Attempt("later", Noon.AddHours(2)) with { StartBy = Noon.AddHours(3) })
        );

        await JumpClockAsync(executor, hours: 1);

        var runs = new[]
        {
            (await Runner.WaitForStartAsync()).Run.Attempt.Id.Execution.Job.Value,
            (await Runner.WaitForStartAsync()).Run.Attempt.Id.Execution.Job.Value,
        };
        Assert.Equal(["by-hand", "wanted"], runs.Order(StringComparer.Ordinal));
        var skipped = Assert.Single((await Scheduler.ExpectMsgAsync<ReportBatch>()).Reports.OfType<Report.Finished>());
        Assert.Equal(("unwanted", Outcome.Skipped), (skipped.Attempt.Execution.Job.Value, skipped.Result.Outcome));
        Assert.StartsWith(
            "misfire: its time passed unseen on node n1, which slept from 2026-11-24T12:00:00Z to",
            skipped.Result.Reason,
            StringComparison.Ordinal
        );
    }

    // Waiting for a lease or a free slot does not count as a time jump.
    [Fact]
    public async Task Starts_an_attempt_that_waited_for_the_lease_past_its_deadline()
    {
        var executor = await StartConnectedAsync();
        await SendOrdersAsync(executor, new Order.Arm(Attempt("a", Due) with { StartBy = Due.AddMinutes(1) }));

        for (var i = 0; i < 20; i++)
            await AdvanceAsync(executor, TimeSpan.FromSeconds(10));
        await GrantLeaseAsync(executor);

        Assert.Equal("a", (await Runner.WaitForStartAsync()).Run.Attempt.Id.Execution.Job.Value);
    }

    [Fact]
    public async Task A_forward_clock_jump_does_not_trigger_a_timeout()
    {
        var executor = await StartConnectedAsync();
        var run = await StartAttemptAsync(executor, Attempt("a", Noon, timeout: TimeSpan.FromMinutes(30)));

        await JumpClockAsync(executor, hours: 1);
        Assert.False(run.IsStopped());
        await JumpClockAsync(executor, hours: -2);
        await AdvanceAsync(executor, TimeSpan.FromMinutes(30));

        await run.WaitForStopRequestAsync();
    }

    [Fact]
    public async Task A_backward_clock_jump_starts_nothing_early()
    {
        var executor = await StartConnectedAsync();
        await SendOrdersAsync(executor, new Order.Arm(Attempt("a", Due)));

        await JumpClockAsync(executor, hours: -1);
        await AdvanceWithLeaseAsync(executor, TimeSpan.FromMinutes(59));
        Assert.Equal(0, Runner.StartedCount);
        await AdvanceWithLeaseAsync(executor, TimeSpan.FromMinutes(2));

        await Runner.WaitForStartAsync();
    }

    private async Task JumpClockAsync(IActorRef executor, int hours)
    {
        await WaitUntilIdleAsync(executor);
        Clock.Step(TimeSpan.FromHours(hours));
        await AdvanceWithLeaseAsync(executor, TimeSpan.FromSeconds(1));
    }
}
