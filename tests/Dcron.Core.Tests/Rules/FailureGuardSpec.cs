using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;
using Dcron.Core.Tests.Crontabs;
using Dcron.Core.Work;
using static Dcron.Core.Primitives.Outcome;

namespace Dcron.Core.Tests.Rules;

public sealed class FailureGuardSpec
{
    private static readonly JobId JobName = JobId.Parse("j");

    [Theory]
    [InlineData(true, Failed, TimedOut, Lost)]
    [InlineData(true, Failed, Skipped, Failed, Cancelled, Failed)]
    [InlineData(false, Failed, Failed)]
    [InlineData(false, Failed, Failed, Succeeded, Failed, Failed)]
    public void Pauses_after_consecutive_failures(bool isPaused, params Outcome[] outcomes)
    {
        var story = Story.Create(GuardedJob(3));

        foreach (var outcome in outcomes)
            RunNext(story, outcome);

        Assert.Equal(isPaused ? Pause.FailureGuardAuthor : null, story.Job.Pause?.By);
    }

    [Fact]
    public void The_last_failed_retry_pauses_the_job_atomically_with_a_reason()
    {
        var story = Story.Create(GuardedJob(1) with { Retry = RetryPolicy.None with { Attempts = 2 } });
        RunNext(story, Failed);
        var decision = new Decision(story.Job, story.PlanningContext);
        Assert.Null(story.Job.Pause);

        AttemptResultRules.FinishAttempt(
            decision,
            story.FirstAttempt(10) with
            {
                Number = 2,
            },
            new(Failed, 1, "exit code 1", story.Now, story.Now)
        );

        Assert.Equal(["AttemptFinished", "ExecutionEnded", "Paused"], decision.Events.Select(e => e.GetType().Name));
        Assert.True(decision.State!.Pause is { IsAutomatic: true, Until: null });
        Assert.Equal(
            "execution j.20260302T120010Z failed (pauseAfterFailures is 1); fix the cause, then resume the job",
            decision.State.Pause.Reason
        );
    }

    [Theory]
    [InlineData(OverlapPolicy.Allow)]
    [InlineData(OverlapPolicy.Skip)]
    [InlineData(OverlapPolicy.Queue)]
    [InlineData(OverlapPolicy.Replace)]
    public void Arms_no_attempt_that_could_start_after_the_limit_is_reached(OverlapPolicy overlap)
    {
        var story = Story.Create(GuardedJob(1) with { Overlap = overlap });
        Assert.Empty(story.Job.Open);
        Assert.Equal(Story.Noon.AddSeconds(10), story.WakeAt);

        foreach (var second in new[] { 10, 19, 20, 30 })
            Assert.Equal([story.FirstAttempt(10)], ArmedAttempts(story.At(second).Plan()));
        story.Finish(story.FirstAttempt(10), Failed);

        Assert.Empty(story.At(100).Plan().Job.Open);
        Assert.NotNull(story.Job.Pause);
    }

    [Fact]
    public void Limits_concurrent_runs_to_the_number_of_failures_left_before_the_automatic_pause()
    {
        var story = Story.Create(GuardedJob(2));
        foreach (var second in new[] { 10, 20, 30, 40 })
            story.At(second).Plan();
        var third = story.Job.Open[2];

        Assert.Equal([story.FirstAttempt(10), story.FirstAttempt(20)], ArmedAttempts(story));
        Assert.Contains(
            "waiting for j.20260302T120010Z",
            OverlapRules.WhyWaiting(story.Job, third, third.Attempts[0], story.Now)
        );
        story.Finish(story.FirstAttempt(10), Failed);
        Assert.Equal([story.FirstAttempt(20)], ArmedAttempts(story));
        story.At(41).Finish(story.FirstAttempt(20), Succeeded);
        Assert.Equal([story.FirstAttempt(30), story.FirstAttempt(40)], ArmedAttempts(story));
        Assert.Equal(
            story.Now,
            PendingPlacement.GetUnblockedTime(story.Job.Definition, story.Job.Last, asked: null, third.Due)
        );
    }

    [Fact]
    public void Resuming_resets_the_count_even_after_an_operator_replaced_the_pause()
    {
        var story = Story.Create(GuardedJob(2));
        for (var round = 0; round < 3; round++)
        {
            RunNext(story, Failed);
            Assert.Null(story.Job.Pause);
            RunNext(story, Failed);
            Assert.StartsWith("2 consecutive executions failed", story.Job.Pause?.Reason);

            if (round == 1)
                story.Pause();
            story.Resume();
        }
    }

    [Fact]
    public void Resuming_keeps_the_count_of_a_job_without_a_failure_guard()
    {
        var story = Story.Create(GuardedJob(0));
        RunNext(story, Failed);
        story.Pause();
        story.Resume();

        Assert.Equal(1, story.Job.ConsecutiveFailures);
    }

    [Theory]
    [InlineData(null, "ada")]
    [InlineData(60, Pause.FailureGuardAuthor)]
    public void Replaces_a_timed_pause_but_not_an_indefinite_one(int? seconds, string author)
    {
        var story = Story.Create(GuardedJob(1)).At(10).Plan();
        story.MarkStarted(story.FirstAttempt(10));
        story.Send(
            new JobCommand.Pause(JobName, "") { By = "ada", Until = seconds is { } s ? Story.Noon.AddSeconds(s) : null }
        );

        story.Finish(story.FirstAttempt(10), Failed);

        Assert.Equal(author, story.At(100).Plan().Job.Pause?.By);
    }

    [Fact]
    public void The_end_of_a_cluster_pause_neither_resets_the_count_nor_resumes_the_job()
    {
        var all = new PauseRules(1, [new PauseRule(null, "maintenance", "ada", Story.Noon, null)]);
        var story = Story.Create(GuardedJob(2));
        RunNext(story, Failed);
        story.SetPauseRules(all);
        story.SetPauseRules(PauseRules.None);

        story.At(20).Plan().MarkStarted(story.FirstAttempt(20));
        story.SetPauseRules(all);
        story.Finish(story.FirstAttempt(20), Failed);
        story.SetPauseRules(PauseRules.None);

        Assert.Equal(Pause.FailureGuardAuthor, story.Job.Pause?.By);
    }

    [Fact]
    public void Manual_runs_count_toward_the_failure_limit_and_do_not_resume_the_job()
    {
        var story = Story.Create(GuardedJob(1));
        story.Run("one");
        story.Send(new JobCommand.Run(JobName, "forced") { Force = true });
        story.Run("waits");
        Assert.Equal(["one", "forced"], ArmedAttempts(story).Select(id => id.Execution.Suffix));

        story.Finish(ArmedAttempts(story)[0], Failed);
        var pause = story.Job.Pause;
        story.Finish(ArmedAttempts(story)[0], Failed);
        story.Finish(ArmedAttempts(story).Single(), Succeeded);

        Assert.Equal((Pause.FailureGuardAuthor, pause, 0), (pause?.By, story.Job.Pause, story.Job.ConsecutiveFailures));
    }

    [Fact]
    public void A_parallel_backfill_stops_at_the_limit_and_continues_after_the_resume()
    {
        var story = Story.Create(GuardedJob(2));
        DateTimeOffset[] due = [.. Enumerable.Range(-6, 5).Select(i => Story.Noon.AddSeconds(10 * i))];
        story.Send(
            new JobCommand.Backfill(JobName, "b1", story.Job.Revision, due[0], due[^1], [.. due], MaxParallel: 5)
        );

        while (ArmedAttempts(story) is [var attempt, ..])
            story.Finish(attempt, Failed);
        Assert.Equal((2, 3), (story.Planned.Count(), story.Job.Backfill!.Left.Length));
        story.Resume();
        while (ArmedAttempts(story) is [var attempt, ..])
            story.Finish(attempt, Succeeded);

        Assert.Equal((2, 3), (story.Job.Backfill.Failed, story.Job.Backfill.Succeeded));
    }

    [Fact]
    public void Catch_up_runs_and_bursts_of_dependent_runs_stop_at_the_failure_limit()
    {
        var late = Story
            .Create(GuardedJob(2) with { Misfire = new MisfirePolicy(CatchUp.All, TimeSpan.FromHours(1)) })
            .At(600)
            .Plan();
        var dependent = Story
            .Create(Story.DependentJob(AfterOn.Success, AfterJoin.All, "a") with { PauseAfterFailures = 2 })
            .At(600);
        for (var i = 1; i <= 5; i++)
            dependent.ReceiveUpstreamResult("a", i, number: i);

        foreach (var story in new[] { late, dependent })
        {
            while (ArmedAttempts(story) is [var attempt, ..])
                story.Finish(attempt, Failed);

            Assert.Equal(2, story.Job.Counters.Failed);
            Assert.All(story.EndedExecutions.Skip(2), end =>
                Assert.Equal((Cancelled, "the job was paused before it started"), (end.Outcome, end.Reason))
            );
            Assert.Equal(story.Planned.Count(), story.EndedExecutions.Count());
        }
    }

    [Fact]
    public void Adding_the_limit_revokes_armed_attempts_and_applies_at_the_next_failure()
    {
        var story = Story.Create(GuardedJob(0));
        for (var i = 0; i < 3; i++)
            RunNext(story, Failed);

        story.Put(GuardedJob(2));
        story.DisarmAll();
        Assert.True(story.Job is { Open.IsEmpty: true, Pause: null });
        RunNext(story, Failed);

        Assert.StartsWith("4 consecutive executions failed", story.Job.Pause?.Reason);
    }

    [Fact]
    public void A_crontab_line_cannot_set_a_failure_guard_or_exit_codes()
    {
        var line = Assert
            .Single(new EditedCrontab(EditedCrontab.SystemFile).Read("0 3 * * * root backup\n").Lines)
            .SanitizedJob;
        var work = (ShellWork)line.Work;

        var admitted = WatchedJobs.SanitizeDeclaredJob(
            line with
            {
                PauseAfterFailures = 1,
                Work = work with { SuccessExitCodes = [1] },
            },
            line.Crontab!.Nodes[0]
        );

        Assert.True(admitted is { PauseAfterFailures: 0, Work: ShellWork { SuccessExitCodes.IsEmpty: true } });
    }

    [Theory]
    [InlineData(Pause.FailureGuardAuthor, null, true)]
    [InlineData(RunawayGuard.PauseAuthor, null, true)]
    [InlineData(RunawayGuard.PauseAuthor, "rule", false)]
    [InlineData("ada", null, false)]
    public void Only_pauses_by_the_failure_guard_or_runaway_protection_count_as_automatic(
        string by,
        string? rule,
        bool isAutomatic
    ) => Assert.Equal(isAutomatic, new Pause(Story.Noon, "") { By = by, Rule = rule }.IsAutomatic);

    private static JobDefinition GuardedJob(int failures) =>
        Story.Definition("*/10 * * * * *") with
        {
            PauseAfterFailures = failures,
        };

    private static void RunNext(Story story, Outcome outcome)
    {
        var due = Story.Seconds(story.Now) + 10;
        story.At(due).Plan().Finish(story.FirstAttempt(due), outcome);
    }

    private static List<AttemptId> ArmedAttempts(Story story) =>
        [
            .. story
                .Job.Open.SelectMany(open => open.Attempts)
                .Where(attempt => attempt.Phase == AttemptPhase.Armed)
                .Select(attempt => attempt.Id),
        ];
}
