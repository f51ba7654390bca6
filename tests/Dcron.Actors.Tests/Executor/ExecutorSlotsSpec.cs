using Akka.Actor;
using Akka.Configuration;
using Dcron.Actors.Executor;
using Dcron.Actors.History;
using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;
using Dcron.Core.Executor;
using Dcron.Core.Health;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners;
using Dcron.Runners.Attempts;
using Dcron.Runners.Platform;
using Dcron.Runners.Tests;

namespace Dcron.Actors.Tests.Executor;

public sealed class ExecutorSlotsSpec(ITestOutputHelper output) : ExecutorTest(output)
{
    [Theory]
    [InlineData("", 160)]
    [InlineData("dcron.executor.max-running = 200", 200)]
    [InlineData("dcron.executor { max-running = 200, reserved-slots = 10 }", 190)]
    public async Task Limits_one_job_to_its_share_of_the_slots(string hocon, int share)
    {
        Settings = DcronSettings.FromConfig(
            ConfigurationFactory.ParseString(hocon).WithFallback(DcronSettings.ReferenceConfig)
        ) with
        {
            NodeName = "n1",
        };
        MeasureOpenFiles = _ => null;
        var executor = await StartConnectedAsync();
        await GrantLeaseAsync(executor);

        await SendOrdersAsync(
            executor,
            [.. Enumerable.Range(0, 250).Select(i => new Order.Arm(Attempt("hung", Noon.AddSeconds(-i))))]
        );

        var hung = await GetAttemptsAsync(executor, "hung");
        Assert.Equal((share, 250 - share), (hung.Running, hung.Queued));
        Assert.StartsWith(
            $"waiting for a free slot on n1, {share} of 200 in use",
            hung.WaitReason,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_busy_executor_paces_its_reports_but_answers_orders_immediately(bool disarms)
    {
        Settings = Settings with { MaxRunningAttempts = 1 };
        var executor = await StartConnectedAsync();
        var first = await StartAttemptAsync(executor, Attempt("first", Noon));
        var waiting = Enumerable
            .Range(0, ExecutorReports.BusyReportCount + 2)
            .Select(i => Attempt($"job-{i}", Noon))
            .ToList();
        await SendOrdersAsync(executor, [.. waiting.Select(attempt => new Order.Arm(attempt))]);
        // The answers to these orders make the executor busy.
        await SendOrdersAsync(executor, [.. waiting[1..^1].Select(attempt => new Order.Disarm(attempt.Id, 1))]);
        await Scheduler.ExpectMsgAsync<ReportBatch>();

        first.Complete(RunEnd.Succeeded(0));
        await Runner.WaitForStartAsync();
        await WaitUntilIdleAsync(executor);
        await AssertNoMessageAsync(Scheduler);
        await AssertNoMessageAsync(History);

        if (disarms)
            executor.Tell(new OrderBatch(1, Self, 4, [new Order.Disarm(waiting[^1].Id, 1)]), ActorRefs.NoSender);
        else
            await AdvanceAsync(executor, ExecutorReports.BusyBatchInterval);

        Type[] gathered =
        [
            typeof(Report.Finished),
            typeof(Report.Started),
            .. disarms ? [typeof(Report.Disarmed)] : Type.EmptyTypes,
        ];
        Assert.Equal(
            gathered,
            (await Scheduler.ExpectMsgAsync<ReportBatch>()).Reports.Select(report => report.GetType())
        );
        Assert.Single((await History.ExpectMsgAsync<RecordAttempts>()).Records);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Reports_wait_behind_a_burst_of_requests_until_a_limit_or_a_pause(bool pauses)
    {
        (Runner, MeasureOpenFiles) = (new(HttpWork.KindName), _ => null);
        var executor = await StartConnectedAsync();
        await GrantLeaseAsync(executor);
        var work = new HttpWork { Url = "http://localhost/" };
        var burst = Enumerable.Range(0, 2000).Select(i => Attempt($"job-{i}", Noon, work)).ToList();
        await SendOrdersAsync(executor, [.. burst.Select(attempt => new Order.Arm(attempt))]);
        await WaitUntilIdleAsync(executor);

        await AdvanceAsync(executor, ExecutorReports.MaxBurstDelay - ExecutorReports.BusyBatchInterval);
        await AssertNoMessageAsync(Scheduler);
        if (pauses)
            executor.Tell(new OrderBatch(1, Self, 2, [new Order.Disarm(burst[^1].Id, 1)]), ActorRefs.NoSender);
        else
            await AdvanceAsync(executor, ExecutorReports.BusyBatchInterval);

        Assert.Equal(new Report.Started(burst[0].Id, Noon), (await Scheduler.ExpectMsgAsync<ReportBatch>()).Reports[0]);
    }

    [Fact]
    public async Task The_result_of_a_command_does_not_wait_behind_a_burst_of_requests()
    {
        Settings = Settings with { MaxRunningAttempts = 1 };
        (Noop, MeasureOpenFiles) = (new ScriptedRunner(HttpWork.KindName), _ => null);
        var executor = await StartConnectedAsync();
        var command = await StartAttemptAsync(executor, Attempt("payroll", Noon));
        await SendOrdersAsync(executor, new Order.Arm(Attempt("next", Noon)));
        var work = new HttpWork { Url = "http://localhost/" };
        await SendOrdersAsync(
            executor,
            [.. Enumerable.Range(0, 2000).Select(i => new Order.Arm(Attempt($"job-{i}", Noon, work)))]
        );
        await WaitUntilIdleAsync(executor);

        command.Complete(RunEnd.Succeeded(0));
        await Runner.WaitForStartAsync();
        await AdvanceAsync(executor, ExecutorReports.BusyBatchInterval);

        Assert.Equal(
            command.Run.Attempt.Id,
            Assert.Single((await History.ExpectMsgAsync<RecordAttempts>()).Records).Id
        );
    }

    [Fact]
    public async Task Reuses_each_free_slot_while_hundreds_of_attempts_run()
    {
        const int slots = 250;
        Settings = Settings with { MaxRunningAttempts = slots };
        MeasureOpenFiles = _ => null;
        var executor = await StartConnectedAsync();
        await GrantLeaseAsync(executor);
        await SendOrdersAsync(
            executor,
            [.. Enumerable.Range(0, slots + 3).Select(i => new Order.Arm(Attempt($"job-{i}", Noon)))]
        );
        for (var i = 1; i < slots; i++)
            await Runner.WaitForStartAsync();

        // Each of these starts needs the slot of the one before it.
        for (var i = 0; i < 3; i++)
            (await Runner.WaitForStartAsync()).Complete(RunEnd.Succeeded(0));
        await Runner.WaitForStartAsync();

        var all = await executor.Ask<NodeAttempts>(new AskAttempts(0), Patience);
        Assert.Equal((slots, 0), (all.Running, all.Queued));
    }

    [Fact]
    public async Task A_history_backlog_is_sent_while_reports_are_paced()
    {
        var executor = await StartConnectedAsync();
        // The history acknowledges nothing yet, so the final result of this loop stays unsent.
        for (var i = 0; i <= HistoryOutbox.MaxInFlightBatches; i++)
        {
            (await StartAttemptAsync(executor, Attempt($"done-{i}", Noon))).Complete(RunEnd.Succeeded(0));
            await Scheduler.ExpectMsgAsync<ReportBatch>();
            if (i < HistoryOutbox.MaxInFlightBatches)
                await History.ExpectMsgAsync<RecordAttempts>();
        }

        var later = Enumerable
            .Range(0, ExecutorReports.BusyReportCount)
            .Select(i => Attempt($"later-{i}", Noon.AddHours(1)))
            .ToList();
        await SendOrdersAsync(executor, [.. later.Select(attempt => new Order.Arm(attempt))]);
        await SendOrdersAsync(executor, [.. later.Select(attempt => new Order.Disarm(attempt.Id, 1))]);
        await Scheduler.ExpectMsgAsync<ReportBatch>();
        await SendOrdersAsync(executor, new Order.Arm(Attempt("paced", Noon)));
        await Runner.WaitForStartAsync();
        await WaitUntilIdleAsync(executor);
        await AssertNoMessageAsync(Scheduler);

        executor.Tell(new AttemptsRecorded(Self, 1), ActorRefs.NoSender);

        Assert.Single((await History.ExpectMsgAsync<RecordAttempts>()).Records);
    }

    [Fact]
    public async Task Reports_the_misfires_of_a_backlog_as_skipped_and_starts_the_latest()
    {
        Settings = Settings with { MaxRunningAttempts = 1 };
        var executor = await StartConnectedAsync();
        var hung = await StartAttemptAsync(executor, Attempt("a", Noon));
        var times = Enumerable.Range(1, 3).Select(i => Noon.AddSeconds(i)).ToList();
        await SendOrdersAsync(
            executor,
            [.. times.Select(at => new Order.Arm(Attempt("a", at) with { StartBy = at.AddMinutes(1) }))]
        );

        for (var i = 0; i < 3; i++)
            await AdvanceWithLeaseAsync(executor, TimeSpan.FromSeconds(30));
        hung.Complete(RunEnd.Succeeded(0));

        Assert.Equal(times[2], (await Runner.WaitForStartAsync()).Run.Attempt.StartAt);
        var skipped = (await Scheduler.ExpectMsgAsync<ReportBatch>())
            .Reports.OfType<Report.Finished>()
            .Where(r => r.Result.Outcome == Outcome.Skipped);
        Assert.Equal(times[..2], skipped.Select(r => r.Attempt.Execution.Due));
    }

    [Fact]
    public async Task Limits_slots_to_the_current_open_file_limit_and_reports_it()
    {
        long limit = 1024;
        Settings = Settings with { MaxRunningAttempts = 1500, IsMaxRunningConfigured = true };
        MeasureOpenFiles = _ => new OpenFiles(Volatile.Read(ref limit), 866);
        var executor = await StartConnectedAsync();
        await GrantLeaseAsync(executor);

        await SendOrdersAsync(
            executor,
            [.. Enumerable.Range(0, 12).Select(i => new Order.Arm(Attempt($"j{i}", Noon)))]
        );

        Assert.Equal(
            "waiting for a free slot on n1, 10 of 10 in use; the open file limit of 1024 (LimitNOFILE, ulimit -n) allows no more slots",
            (await GetAttemptsAsync(executor, "j11")).WaitReason
        );
        Volatile.Write(ref limit, 4096);
        await AdvanceWithLeaseAsync(executor, TimeSpan.FromSeconds(1));
        Assert.Equal(1, (await GetAttemptsAsync(executor, "j11")).Running);
    }

    [Fact]
    public void Measures_open_files_every_ten_seconds_while_idle_and_every_second_with_armed_attempts()
    {
        var measurements = 0;
        var runners = new RunnerSet(Noop)
        {
            MeasureOpenFiles = _ =>
            {
                measurements++;
                return null;
            },
        };
        var ledger = new ExecutorLedger();
        var monitor = new CapacityMonitor(ledger, runners, Settings, Sys.Log);

        for (var second = 0; second < 11; second++)
            monitor.UpdateCapacity();
        Assert.Equal(2, measurements);

        ledger.Arm(Attempt("job", Noon));
        monitor.UpdateCapacity();
        monitor.UpdateCapacity();
        Assert.Equal(4, measurements);
    }

    [Theory]
    [InlineData("Max open files            1024                 524288               files", 1024L)]
    [InlineData("Max open files            unlimited            unlimited            files", null)]
    public void Reads_the_soft_open_file_limit(string line, long? expected) =>
        Assert.Equal(
            expected,
            FileDescriptors.ParseSoftLimit([
                "Max processes             63                63                processes",
                line,
            ])
        );

    private static Task<NodeAttempts> GetAttemptsAsync(IActorRef executor, string job) =>
        executor.Ask<NodeAttempts>(new AskAttempts(0) { Job = JobId.Parse(job) }, Patience);
}
