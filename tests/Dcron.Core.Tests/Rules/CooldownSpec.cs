using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Findings;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.Rules;

public sealed class CooldownSpec
{
    private static readonly JobDefinition CooldownJob = Story.Definition("* * * * *") with
    {
        Overlap = OverlapPolicy.Skip,
        Cooldown = TimeSpan.FromMinutes(5),
    };

    [Theory]
    [InlineData(Outcome.Succeeded, 70, 420)]
    [InlineData(Outcome.Succeeded, 120, 420)]
    [InlineData(Outcome.Succeeded, 120.001, 480)]
    [InlineData(Outcome.Succeeded, 500, 840)]
    [InlineData(Outcome.Failed, 70, 420)]
    [InlineData(Outcome.TimedOut, 70, 420)]
    [InlineData(Outcome.Cancelled, 70, 420)]
    [InlineData(Outcome.Lost, 70, 420)]
    public void Skips_due_times_during_the_cooldown_and_runs_the_next(Outcome outcome, double end, double next)
    {
        var story = PlanThrough(Story.Create(CooldownJob), end);

        story.Finish(story.FirstAttempt(60), outcome);
        PlanThrough(story, next);

        Assert.Equal([60, next], PlannedDueTimes(story));
        Assert.Equal(Enumerable.Range(2, ((int)next / 60) - 2).Select(minute => minute * 60d), SkippedDueTimes(story));
        Assert.All(story.Skips, skip =>
            Assert.True(
                StoredReason.IsCooldown(skip.Reason) && !skip.IsUnintended && RunFailure.FromEvent(skip) is null,
                skip.ToString()
            )
        );
    }

    [Fact]
    public void Stored_cooldown_reasons_stay_unchanged()
    {
        var story = PlanThrough(Story.Create(CooldownJob), 130.5);

        story.Finish(story.FirstAttempt(60), Outcome.Succeeded);

        Assert.Equal(
            [
                "cooldown: the previous run, j.20260302T120100Z, had not finished",
                "cooldown: the previous run ended at 2026-03-02T12:02:10Z, so runs due before 2026-03-02T12:07:11Z are skipped",
            ],
            PlanThrough(story, 180).Skips.Select(skip => skip.Reason)
        );
    }

    [Theory]
    [InlineData(Outcome.Skipped, 120)]
    [InlineData(Outcome.Cancelled, 120)]
    [InlineData(Outcome.Failed, 420)]
    [InlineData(Outcome.Lost, 420)]
    public void An_attempt_without_a_start_time_begins_a_cooldown_only_if_it_failed_or_may_have_run(
        Outcome outcome,
        double next
    )
    {
        var story = PlanThrough(Story.Create(CooldownJob), 70);

        story.FinishWith(story.FirstAttempt(60), new AttemptResult(outcome, null, "", null, story.Now));

        Assert.Equal([60, next], PlannedDueTimes(PlanThrough(story, 600)));
    }

    [Theory]
    [InlineData(70, 420)]
    [InlineData(1_000_000, 540)]
    public void The_cooldown_begins_at_the_reported_end_time_unless_that_is_in_the_future(double reported, double next)
    {
        var story = PlanThrough(Story.Create(CooldownJob), 200);

        story.FinishWith(
            story.FirstAttempt(60),
            new AttemptResult(Outcome.Succeeded, 0, "", Story.Noon.AddSeconds(60), Story.Noon.AddSeconds(reported))
        );

        Assert.Equal([60, next], PlannedDueTimes(PlanThrough(story, 600)));
    }

    [Fact]
    public void A_job_with_a_cooldown_is_neither_planned_nor_skipped_before_its_due_time()
    {
        var story = Story.Create(CooldownJob).At(59).Plan();
        Assert.Equal((0, Story.Noon.AddSeconds(60)), (story.Job.Open.Length, story.WakeAt));

        Assert.Empty(AfterFirstRun(CooldownJob).At(119).Plan().Skips);
    }

    [Fact]
    public void The_cooldown_does_not_delay_a_retry_and_begins_after_the_last_attempt()
    {
        var story = PlanThrough(Story.Create(CooldownJob with { Retry = RetryPolicy.None with { Attempts = 2 } }), 70);
        story.Finish(story.FirstAttempt(60), Outcome.Failed);
        var retry = story.Job.Open.Single().Attempts[1];
        Assert.Equal(80, Story.Seconds(retry.StartAt));

        PlanThrough(story, 130).Finish(retry.Id, Outcome.Succeeded);

        Assert.Equal([60, 480], PlannedDueTimes(PlanThrough(story, 600)));
    }

    [Fact]
    public void The_cooldown_begins_when_the_last_node_finishes_regardless_of_reporting_order()
    {
        var story = PlanThrough(
            Story.OnThreeNodes(CooldownJob with { Target = Target.AnyOneNode with { Nodes = null } }),
            200
        );

        foreach (var (node, end) in new[] { ("a", 70), ("b", 190), ("c", 80) })
            story.FinishWith(
                story.FirstAttempt(60, node),
                new AttemptResult(Outcome.Succeeded, 0, "", Story.Noon.AddSeconds(60), Story.Noon.AddSeconds(end))
            );

        Assert.Equal([60, 540], PlannedDueTimes(PlanThrough(story, 600)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_manual_run_ignores_the_cooldown_and_restarts_it_on_finishing(bool force)
    {
        var story = PlanThrough(AfterFirstRun(CooldownJob), 410);

        Assert.IsType<JobReply.RunAccepted>(story.Send(new JobCommand.Run(CooldownJob.Name, "m1") { Force = force }));
        story.At(415).Finish(story.Job.Open.Single().Attempts.Single().Id, Outcome.Succeeded);

        Assert.Equal([60, 410, 720], PlannedDueTimes(PlanThrough(story, 800)));
    }

    [Fact]
    public void A_backfill_ignores_the_cooldown_and_restarts_it_on_finishing()
    {
        var story = AfterFirstRun(CooldownJob);
        var first = Story.Noon.AddSeconds(-120);
        var second = Story.Noon.AddSeconds(-60);

        story.Send(
            new JobCommand.Backfill(
                CooldownJob.Name,
                "b1",
                story.Job.Revision,
                first,
                second,
                [first, second],
                MaxParallel: 1
            )
        );
        story.At(80).Finish(story.Job.Open.Single().Attempts.Single().Id, Outcome.Succeeded);
        PlanThrough(story, 130).Finish(story.Job.Open.Single().Attempts.Single().Id, Outcome.Succeeded);

        Assert.Equal([60, -120, -60, 480], PlannedDueTimes(PlanThrough(story, 600)));
    }

    [Theory]
    [InlineData(CatchUp.Latest, 400, null, 0)]
    [InlineData(CatchUp.Skip, 430, 420d, 0)]
    [InlineData(CatchUp.Latest, 1000, 900d, 1)]
    [InlineData(CatchUp.All, 1000, 420d, 0)]
    [InlineData(CatchUp.Skip, 1000, 960d, 1)]
    public void Applies_the_misfire_policy_only_after_the_cooldown(
        CatchUp policy,
        double back,
        double? runs,
        int misfires
    )
    {
        var story = AfterFirstRun(CooldownJob with { Misfire = MisfirePolicy.Default with { Policy = policy } })
            .At(back)
            .Plan();

        Assert.Equal(runs, story.OpenDueTimes.Select(due => (double?)due).SingleOrDefault());
        Assert.Equal(
            (369d, true),
            (Story.Seconds(story.Skips.First().Through), StoredReason.IsCooldown(story.Skips.First().Reason))
        );
        Assert.Equal(misfires, story.Skips.Count(skip => skip.IsUnintended));
        Assert.Equal(
            Enumerable.Range(1, (int)back / 60).Select(minute => minute * 60d),
            PlannedDueTimes(story).Concat(SkippedDueTimes(story)).Order()
        );
    }

    [Theory]
    [InlineData(CatchUp.Latest, 200, 420)]
    [InlineData(CatchUp.Latest, 500, 480)]
    [InlineData(CatchUp.All, 500, 420)]
    public void The_cooldown_keeps_elapsing_while_the_job_is_paused(CatchUp policy, double resumed, double next)
    {
        var story = AfterFirstRun(CooldownJob with { Misfire = MisfirePolicy.Default with { Policy = policy } });
        story.Pause();

        story.At(resumed).Resume();

        Assert.Equal([60, next], PlannedDueTimes(PlanThrough(story, 600)));
        Assert.Equal(
            Enumerable.Range(1, 10).Select(minute => minute * 60d),
            PlannedDueTimes(story).Concat(SkippedDueTimes(story)).Order()
        );
    }

    [Theory]
    [InlineData(300, 600, 720)]
    [InlineData(300, 60, 180)]
    [InlineData(300, 0, 120)]
    [InlineData(0, 300, 420)]
    public void An_edited_cooldown_counts_from_the_previous_run(int before, int after, double next)
    {
        var story = PlanThrough(AfterFirstRun(CooldownJob with { Cooldown = TimeSpan.FromSeconds(before) }), 110);

        story.Put(CooldownJob with { Cooldown = TimeSpan.FromSeconds(after) });
        story.DisarmAll();

        Assert.Equal([next], PlanThrough(story, next).OpenDueTimes);
        Assert.Equal(after == 0, story.Job.LastRunEnd is null);
    }

    [Fact]
    public void A_recreated_job_does_not_inherit_the_cooldown()
    {
        var story = AfterFirstRun(CooldownJob);

        story.Delete();
        story.Put(CooldownJob);

        Assert.Equal([120], PlanThrough(story, 120).OpenDueTimes);
    }

    [Fact]
    public void Reports_cooldown_skips_to_dependent_jobs_as_intentional()
    {
        var story = new Story { Dependents = [JobId.Parse("next")] };
        story.Put(CooldownJob);

        PlanThrough(story, 130).Finish(story.FirstAttempt(60), Outcome.Succeeded);
        var skips = PlanThrough(story, 180).Job.ParentOutbox.Undelivered.Where(end => end.Outcome == Outcome.Skipped);

        Assert.Equal([true, true], skips.Select(end => end.Cause!.Expected));
    }

    /// <summary>Creates a scenario in which the run due at 60 s succeeded at 70 s.</summary>
    private static Story AfterFirstRun(JobDefinition job)
    {
        var story = PlanThrough(Story.Create(job), 70);
        story.Finish(story.FirstAttempt(60), Outcome.Succeeded);
        return story;
    }

    /// <summary>Plans once per second, like a scheduler without an outage.</summary>
    private static Story PlanThrough(Story story, double end)
    {
        for (var second = Math.Floor(Story.Seconds(story.Now)) + 1; second < end; second++)
            story.At(second).Plan();
        return story.At(end).Plan();
    }

    private static double[] PlannedDueTimes(Story story) =>
        [.. story.Planned.Select(planned => Story.Seconds(planned.Execution.Due))];

    private static double[] SkippedDueTimes(Story story) =>
        [
            .. story
                .Skips.SelectMany(skip => DueTimes.Between(CooldownJob, skip.After, skip.Through))
                .Select(Story.Seconds),
        ];
}
