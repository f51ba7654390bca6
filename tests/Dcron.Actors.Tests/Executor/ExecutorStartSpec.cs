using Akka.Actor;
using Dcron.Core.Executor;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;

namespace Dcron.Actors.Tests.Executor;

/// <summary>When armed work starts, and when it does not.</summary>
public sealed class ExecutorStartSpec(ITestOutputHelper output) : ExecutorTest(output)
{
    [Fact]
    public async Task Starts_an_attempt_exactly_at_its_due_time()
    {
        var executor = await StartConnectedAsync();
        await SendOrdersAsync(executor, new Order.Arm(Attempt("a", Due)));

        await AdvanceAsync(executor, TimeSpan.FromSeconds(10) - TimeSpan.FromMilliseconds(1));
        await GrantLeaseAsync(executor);
        Assert.Equal(0, Runner.StartedCount);
        await AdvanceAsync(executor, TimeSpan.FromMilliseconds(1));

        Assert.Equal("a", (await Runner.WaitForStartAsync()).Run.Attempt.Id.Execution.Job.Value);
        Assert.Equal(Due, Assert.IsType<Report.Started>(await ExpectReportAsync()).At);
    }

    [Fact]
    public async Task Starts_a_due_attempt_only_once_it_has_a_lease()
    {
        var executor = await StartConnectedAsync();
        await SendOrdersAsync(executor, new Order.Arm(Attempt("a", Due)));

        await AdvanceAsync(executor, TimeSpan.FromSeconds(12));
        Assert.Equal(0, Runner.StartedCount);
        await GrantLeaseAsync(executor);

        await Runner.WaitForStartAsync();
        Assert.Equal(Due.AddSeconds(2), Assert.IsType<Report.Started>(await ExpectReportAsync()).At);
    }

    [Fact]
    public async Task Handles_orders_while_starting_thousands_of_due_attempts()
    {
        IActorRef executor = ActorRefs.Nobody;
        // The order arrives while the first attempt is starting.
        var counting = new CountingRunner(onFirst: () =>
            executor.Tell(new OrderBatch(1, Self, 2, [new Order.Disarm(Attempt("j10499", Due).Id)]), Scheduler.Ref)
        );
        Noop = counting;
        executor = await StartConnectedAsync();
        await SendOrdersAsync(
            executor,
            [.. Enumerable.Range(0, 10_500).Select(i => new Order.Arm(Attempt($"j{i}", Due, new NoopWork())))]
        );
        await AdvanceAsync(executor, TimeSpan.FromSeconds(10) - TimeSpan.FromMilliseconds(1));
        await GrantLeaseAsync(executor);

        for (var i = 0; i < 3; i++)
            await AdvanceAsync(executor, TimeSpan.FromMilliseconds(1));

        Assert.Equal(10_499, counting.Count);
    }

    [Fact]
    public async Task Splits_a_long_list_of_armed_attempts_into_several_reports()
    {
        var executor = await StartConnectedAsync();
        await SendOrdersAsync(
            executor,
            [.. Enumerable.Range(0, 5001).Select(i => new Order.Arm(Attempt($"j{i}", Due)))]
        );

        executor.Tell(new Hello(2, Self, Session: 12), Scheduler.Ref);
        var first = await Scheduler.ExpectMsgAsync<LedgerReport>();
        var second = await Scheduler.ExpectMsgAsync<LedgerReport>();

        Assert.Equal((0, true, 5000, 12), (first.Part, first.More, first.Entries.Length, first.Session));
        Assert.Equal((1, false, 1, 12), (second.Part, second.More, second.Entries.Length, second.Session));
    }

    [Fact]
    public async Task Grants_no_lease_from_an_expired_confirmation()
    {
        var executor = await StartConnectedAsync();
        await SendOrdersAsync(executor, new Order.Arm(Attempt("a", Noon)));
        var asked = await Directory.ExpectMsgAsync<PulseRequest>();
        await AdvanceAsync(executor, Settings.LeaseDuration);

        executor.Tell(new Pulse(1, Self, asked.Stamp));
        await WaitUntilIdleAsync(executor);

        Assert.Equal(0, Runner.StartedCount);
    }

    [Fact]
    public async Task Ignores_confirmations_for_another_process_or_from_the_future()
    {
        var executor = await StartConnectedAsync();
        await SendOrdersAsync(executor, new Order.Arm(Attempt("a", Noon)));

        executor.Tell(new Pulse(1, new Incarnation(8), BootClock.ElapsedMilliseconds));
        executor.Tell(new Pulse(1, Self, BootClock.ElapsedMilliseconds + 1));
        await WaitUntilIdleAsync(executor);

        Assert.Equal(0, Runner.StartedCount);
    }

    [Fact]
    public async Task Starts_nothing_after_a_suspend_until_the_lease_is_renewed()
    {
        var executor = await StartConnectedAsync();
        await GrantLeaseAsync(executor);
        await SendOrdersAsync(executor, new Order.Arm(Attempt("a", Noon.AddSeconds(1))));
        BootClock.Suspend(Settings.LeaseDuration);

        await AdvanceAsync(executor, TimeSpan.FromSeconds(1));
        Assert.Equal(0, Runner.StartedCount);
        await GrantLeaseAsync(executor);

        await Runner.WaitForStartAsync();
    }

    [Fact]
    public async Task Requests_a_lease_every_second_and_reports_its_load()
    {
        MeasureOpenFiles = _ => null;
        var executor = await StartConnectedAsync();
        await Directory.ExpectMsgAsync<PulseRequest>();
        await SendOrdersAsync(executor, new Order.Arm(Attempt("a", Noon)), new Order.Arm(Attempt("b", Due)));

        await AdvanceAsync(executor, TimeSpan.FromSeconds(1));

        var asked = await Directory.ExpectMsgAsync<PulseRequest>();
        var expected = new PulseRequest(
            "n1",
            Self,
            BootClock.ElapsedMilliseconds,
            Noon.AddSeconds(1),
            Armed: 2,
            Running: 0,
            Queued: 1
        );
        Assert.Equal(
            expected with
            {
                Capacity = Settings.MaxRunningAttempts,
                MaxRequests = 2000,
                InheritsAllVariables = true,
            },
            asked
        );
    }

    [Fact]
    public async Task Reports_the_round_trip_time_to_a_scheduler_node()
    {
        var executor = await StartConnectedAsync();
        var first = await Directory.ExpectMsgAsync<PulseRequest>();
        executor.Tell(new Pulse(1, Self, first.Stamp), Directory.Ref);
        await WaitUntilIdleAsync(executor);

        await AdvanceAsync(executor, TimeSpan.FromSeconds(1));

        Assert.Null(first.RoundTrip);
        Assert.Equal(TimeSpan.FromMilliseconds(1), (await Directory.ExpectMsgAsync<PulseRequest>()).RoundTrip);
    }

    [Fact]
    public async Task Respects_max_running_and_starts_queued_attempts_in_due_order()
    {
        Settings = Settings with { MaxRunningAttempts = 1 };
        var executor = await StartConnectedAsync();
        await GrantLeaseAsync(executor);
        await SendOrdersAsync(
            executor,
            new Order.Arm(Attempt("c", Noon.AddSeconds(1))),
            new Order.Arm(Attempt("a", Noon)),
            new Order.Arm(Attempt("b", Noon))
        );

        foreach (var job in new[] { "a", "b", "c" })
        {
            await AdvanceWithLeaseAsync(executor, TimeSpan.FromSeconds(1));
            var run = await Runner.WaitForStartAsync();
            Assert.Equal(job, run.Run.Attempt.Id.Execution.Job.Value);
            await WaitUntilIdleAsync(executor);
            Assert.Equal(job[0] - 'a' + 1, Runner.StartedCount);
            run.Complete(RunEnd.Succeeded(0));
        }
    }

    [Fact]
    public async Task Starts_the_next_attempt_as_soon_as_a_slot_is_free()
    {
        Settings = Settings with { MaxRunningAttempts = 1 };
        var executor = await StartConnectedAsync();
        await GrantLeaseAsync(executor);
        await SendOrdersAsync(executor, new Order.Arm(Attempt("a", Noon)), new Order.Arm(Attempt("b", Noon)));

        (await Runner.WaitForStartAsync()).Complete(RunEnd.Succeeded(0));

        Assert.Equal("b", (await Runner.WaitForStartAsync()).Run.Attempt.Id.Execution.Job.Value);
    }

    [Fact]
    public async Task Starts_nothing_that_was_disarmed()
    {
        var executor = await StartConnectedAsync();
        var attempt = Attempt("a", Due);
        await SendOrdersAsync(executor, new Order.Arm(attempt));
        await SendOrdersAsync(executor, new Order.Disarm(attempt.Id, 5));
        Assert.Equal(new Report.Disarmed(attempt.Id, 5), await ExpectReportAsync());

        await AdvanceWithLeaseAsync(executor, TimeSpan.FromSeconds(10));

        Assert.Equal(0, Runner.StartedCount);
    }

    [Fact]
    public async Task Refuses_to_disarm_a_started_attempt()
    {
        var executor = await StartConnectedAsync();
        var attempt = Attempt("a", Noon);
        await StartAttemptAsync(executor, attempt);

        await SendOrdersAsync(executor, new Order.Disarm(attempt.Id, 5));

        Assert.Equal(new Report.DisarmRefused(attempt.Id), await ExpectReportAsync());
    }

    [Fact]
    public async Task Reports_only_the_result_of_work_that_finishes_synchronously()
    {
        var executor = await StartConnectedAsync();
        await GrantLeaseAsync(executor);

        await SendOrdersAsync(executor, new Order.Arm(Attempt("a", Noon, new NoopWork())));

        var result = await ExpectResultAsync();
        Assert.Equal((Outcome.Succeeded, Noon), (result.Outcome, result.StartedAt));
    }

    [Fact]
    public async Task Work_that_finishes_synchronously_is_not_limited_by_max_running()
    {
        Settings = Settings with { MaxRunningAttempts = 1 };
        var executor = await StartConnectedAsync();
        await GrantLeaseAsync(executor);

        await SendOrdersAsync(
            executor,
            [.. Enumerable.Range(0, 10).Select(i => new Order.Arm(Attempt($"a{i}", Noon, new NoopWork())))]
        );

        var reports = (await Scheduler.ExpectMsgAsync<ReportBatch>()).Reports;
        Assert.Equal(10, reports.OfType<Report.Finished>().Count());
    }

    private sealed class CountingRunner(Action onFirst) : IWorkRunner
    {
        public string Kind => NoopWork.KindName;

        public int Count { get; private set; }

        public ValueTask<RunEnd> RunAsync(Run run, CancellationToken stop)
        {
            if (++Count == 1)
                onFirst();
            return new(RunEnd.Succeeded());
        }
    }
}
