using Dcron.Actors.Protocol;
using Dcron.Application.RunReports;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using static Dcron.Core.Primitives.Outcome;

namespace Dcron.Application.Tests.RunReports;

/// <summary>The fixture is a two-job workflow that failed at 01:00, 02:00 and 03:00.</summary>
public sealed class RepairQueueSpec
{
    private readonly FakeRunHistory history = FakeRunHistory
        .New()
        .AddJob("head", "0 1,2,3 * * *", overlap: "skip")
        .AddJob("tail", "after head");

    public RepairQueueSpec()
    {
        for (var hour = 1; hour <= 3; hour++)
            history.AddRun("head", Failed, hour: hour).AddUpstreamFailureSkip("tail", by: "head", hour);
    }

    private string StartedRuns =>
        string.Join(
            ' ',
            history.SentCommands.Cast<JobCommand.Run>().Select(run => $"{run.Job}{run.InPlaceOf!.Value.Due.Hour}")
        );

    [Fact]
    public async Task A_repeated_rerun_does_not_move_on_to_a_manual_run_that_failed_before_it()
    {
        var manual = FakeRunHistory.Id("head", 4) with { Suffix = "m1" };
        // The manual run is the job's last outcome, as it is until the rerun's result reaches the view.
        history
            .FinishExecution(FakeRunHistory.Id("head", 3) with { Suffix = "r1" }, Succeeded)
            .FinishExecution(manual, Failed, Trigger.Manual);

        var preview = await history.Repair.PreviewAsync(manual.Job, null, default);

        Assert.Equal("it already succeeded", preview.RejectionReason);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public async Task A_later_manual_success_warns_before_a_rerun_but_a_later_mark_does_not(bool isMark, int warnings)
    {
        var reason = isMark ? StoredReason.FormatMarkedSucceeded("ada", "loaded by hand") : "";
        var manual = FakeRunHistory.Id("head", 3) with { Suffix = "m1" };
        history.FinishExecution(manual, Succeeded, Trigger.Manual, reason: reason);
        var failed = FakeRunHistory.Id("head", 2);

        var preview = await history.Repair.PreviewAsync(failed.Job, failed, default);

        Assert.Equal((null, warnings), (preview.RejectionReason, preview.Warnings.Count));
    }

    [Theory]
    [InlineData("r1", Trigger.Backfill, "", 0)]
    [InlineData("m1", Trigger.Backfill, "", 0)]
    [InlineData("b1", Trigger.Backfill, null, 0)]
    [InlineData("r1", Trigger.Backfill, null, 0)]
    [InlineData("b1", Trigger.After, null, 0)]
    [InlineData("r1", Trigger.Backfill, "b1", 0)]
    [InlineData("r1", Trigger.Backfill, "m1", 1)]
    [InlineData("m1", Trigger.After, null, 1)]
    [InlineData("k1", Trigger.Manual, null, 1)]
    public async Task The_repair_of_a_later_due_time_is_no_manual_success(
        string suffix,
        Trigger trigger,
        string? inPlaceOf,
        int warnings
    )
    {
        history.FinishExecution(FakeRunHistory.Id("head", 3) with { Suffix = suffix }, Succeeded, trigger, inPlaceOf);
        var failed = FakeRunHistory.Id("head", 2);

        var preview = await history.Repair.PreviewAsync(failed.Job, failed, default);

        Assert.Equal((null, warnings), (preview.RejectionReason, preview.Warnings.Count));
    }

    [Theory]
    [InlineData("b1", false)]
    [InlineData("b1", true)]
    [InlineData("m1", false)]
    public async Task A_job_that_was_skipped_outside_its_schedule_names_its_upstream_job(string suffix, bool hasRun)
    {
        var skipped = FakeRunHistory.Id("new", 2) with { Suffix = suffix };
        var reason = $"after: {Cause.FromUpstreamOutcome(JobId.Parse("head"), Failed).Text}, so 'new' did not run";
        history.AddJob("new", "after head");
        if (hasRun)
            history.AddRun("new", Succeeded);
        history.FinishExecution(skipped, Skipped, Trigger.After, reason: reason);

        var preview = await history.Repair.PreviewAsync(skipped.Job, null, default);

        Assert.EndsWith("rerun from that job: dcron rerun head", preview.RejectionReason);
    }

    [Theory]
    [InlineData("no eligible node: no executor is up", null)]
    [InlineData("overlap: nightly.20251020T030000Z was still open", "it already succeeded")]
    public async Task A_manual_run_that_was_skipped_unintentionally_is_rerun(string reason, string? rejection)
    {
        var manual = FakeRunHistory.Id("nightly", 4) with { Suffix = "m1" };
        history
            .AddJob("nightly")
            .AddRun("nightly", Succeeded)
            .FinishExecution(manual, Skipped, Trigger.Manual, reason: reason);

        var preview = await history.Repair.PreviewAsync(manual.Job, null, default);

        Assert.Equal((rejection, rejection is null), (preview.RejectionReason, preview.DueTime == manual));
    }

    [Fact]
    public async Task Each_rerun_starts_after_the_previous_workflow_run_has_finished()
    {
        var results = await RepairAsync("head", 3, 1, 2);
        Assert.Equal(
            [(1, false), (2, true), (3, true)],
            results.Select(one => (one.Execution!.Value.Due.Hour, one.IsQueued))
        );
        await AssertStartedAsync("head1");

        history.FinishExecution(results[0].Execution!.Value, Succeeded);
        await AssertStartedAsync("head1");

        history.FinishExecution(FakeRunHistory.Id("tail", 1), Succeeded);
        await AssertStartedAsync("head1 head2");

        history.FinishExecution(results[1].Execution!.Value, Failed);
        await AssertStartedAsync("head1 head2 head3");
    }

    [Fact]
    public async Task Other_workflows_do_not_wait_and_a_second_request_is_not_queued_twice()
    {
        history.AddJob("other").AddRun("other", Failed);
        await RepairAsync("head", 1, 2);

        Assert.Equal(
            ["it is already queued", null],
            (await RepairAsync("head", 2, 3)).Select(one => one.RejectionReason)
        );
        await RepairAsync("other", 3);
        await AssertStartedAsync("head1 other3");
    }

    [Fact]
    public async Task Drops_a_queued_due_time_that_was_rerun_in_the_meantime()
    {
        var results = await RepairAsync("head", 1, 2, 3);
        history
            .FinishExecution(results[0].Execution!.Value, Failed)
            .FinishExecution(FakeRunHistory.Id("head", 2) with { Suffix = "m1" }, Failed);

        await history.Queue.StartReadyRerunsAsync(default);
        await AssertStartedAsync("head1 head3");
    }

    [Fact]
    public async Task The_queue_survives_a_failover()
    {
        history.FinishExecution((await RepairAsync("head", 1, 2))[0].Execution!.Value, Failed).IsUnavailable = true;
        await Assert.ThrowsAsync<SchedulerUnavailableException>(() => history.Queue.StartReadyRerunsAsync(default));

        history.IsUnavailable = false;
        await AssertStartedAsync("head1 head2");
    }

    [Theory]
    [InlineData(true, "the job was paused or deleted")]
    [InlineData(false, "this node is stopping")]
    public async Task A_pause_or_shutdown_cancels_and_logs_every_queued_rerun(bool pause, string reason)
    {
        await RepairAsync("head", 1, 2, 3);

        if (pause)
            await history.PauseJob("head").Queue.StartReadyRerunsAsync(default);
        else
            history.Queue.Dispose();

        Assert.False(history.Queue.Contains(FakeRunHistory.Id("head", 2)));
        Assert.Equal(
            [
                .. new[] { 2, 3 }.Select(hour =>
                    $"Cancelled the queued rerun of {FakeRunHistory.Id("head", hour)}: {reason}"
                ),
            ],
            history.LogMessages[1..]
        );
    }

    [Fact]
    public async Task One_owner_can_fill_at_most_half_of_the_queue()
    {
        var first = FakeRunHistory.Id("head", 1);
        var places = Enumerable
            .Range(0, RerunQueue.MaxQueued + 2)
            .Select(i => first with { Due = first.Due.AddSeconds(i) });
        var reruns = places
            .Select(place => new QueuedRerun(place, place, _ => Task.FromResult<string?>(null)) { QuotaSubject = "a" })
            .ToList();

        var ofOne = await history.Queue.SubmitAsync(reruns[..^1], default);
        var ofAnother = await history.Queue.SubmitAsync([reruns[^1] with { QuotaSubject = "b" }], default);

        Assert.Equal(
            (RerunQueue.MaxQueued / 2, true),
            (ofOne.Count(one => one.IsQueued), Assert.Single(ofAnother).IsQueued)
        );
    }

    [Fact]
    public async Task A_stopping_node_queues_nothing()
    {
        history.Queue.Dispose();

        var results = await RepairAsync("head", 1, 2);

        Assert.Equal(
            [null, "this node is stopping; try again on another node"],
            results.Select(one => one.RejectionReason)
        );
    }

    private Task<List<Rerun>> RepairAsync(string job, params int[] hours) =>
        history.Repair.RunAsync(hours.Select(hour => FakeRunHistory.Id(job, hour)), "", default);

    private async Task AssertStartedAsync(string started)
    {
        await history.Queue.StartReadyRerunsAsync(default);
        Assert.Equal(started, StartedRuns);
    }
}
