using CsCheck;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Rules;

public sealed class RunawaySpec
{
    private static readonly RunawayLimits TypicalLimits = new(10, 1000);

    [Fact]
    public void Pauses_a_job_that_far_exceeds_its_rate_and_gives_the_reason()
    {
        var story = new Story { Runaway = TypicalLimits };
        story.Put(Story.Definition("@every 10s"));
        for (var i = 1; i <= 990; i++)
            RunToSuccess(story.At(i * 0.01), i);
        Assert.Null(story.Job.Pause);
        for (var i = 991; i <= 1010; i++)
            RunToSuccess(story, i);

        Assert.Equal(RunawayGuard.PauseAuthor, story.Job.Pause?.By);
        Assert.StartsWith(
            "1001 executions in the minute from 2026-03-02T12:00:00Z, more than the 1000",
            story.Job.Pause?.Reason,
            StringComparison.Ordinal
        );
        Assert.True(story.Job.IsRevoking);
        Assert.Contains(
            "runaway guard has paused it",
            Assert.IsType<JobReply.Refused>(story.At(90).Run("later")).Reason,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Resets_the_count_every_minute()
    {
        var story = new Story { Runaway = new RunawayLimits(1, 10) };
        story.Put(Story.Definition("@manually"));
        for (var minute = 0; minute < 5; minute++)
        for (var i = 1; i <= 10; i++)
            Assert.IsType<JobReply.RunAccepted>(story.At(minute * 60).Run($"m{minute}.{i}"));
    }

    [Fact]
    public void Pauses_the_job_and_rejects_manual_runs_until_it_is_resumed()
    {
        var story = new Story { Runaway = new RunawayLimits(2, 5) };
        story.Put(Story.Definition("@every 60s"));
        for (var i = 1; i <= 5; i++)
            RunToSuccess(story, i);
        // Inject a sixth execution that no user requested, like a run that an upstream job triggers.
        story.InjectExecution("x");
        story.Plan();

        Assert.Equal(RunawayGuard.PauseAuthor, story.Job.Pause?.By);
        Assert.StartsWith(
            "6 executions in the minute from 2026-03-02T12:00:00Z, more than the 5",
            story.Job.Pause?.Reason,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "runaway guard has paused it",
            Assert.IsType<JobReply.Refused>(story.At(90).Run("m9")).Reason,
            StringComparison.Ordinal
        );

        story.Resume();
        Assert.IsType<JobReply.RunAccepted>(story.Run("m10"));
        Assert.Null(story.Plan().Job.Pause);
    }

    [Fact]
    public void Does_not_count_runs_triggered_by_dependencies()
    {
        var story = new Story { Runaway = new RunawayLimits(1, 10) };
        story.Put(Story.DependentJob(AfterOn.Success, AfterJoin.All, "a"));
        story.At(1000);
        for (var i = 1; i <= 30; i++)
            story.ReceiveUpstreamResult("a", i, number: i);

        Assert.Equal(30, story.Planned.Count());
        Assert.Null(story.Job.Pause);
    }

    [Fact]
    public void Runaway_protection_is_disabled_when_its_minimum_threshold_is_zero()
    {
        var story = new Story { Runaway = new RunawayLimits(10, 0) };
        story.Put(Story.Definition("@manually"));
        for (var i = 1; i <= 3000; i++)
            RunToSuccess(story, i);

        Assert.Null(story.Plan().Job.Pause);
    }

    // An every-second job under normal operation: outages, catch-ups, edits, pauses, retries and a hundred manual runs
    // a minute.
    [Fact]
    public void Never_pauses_a_job_under_normal_operation()
    {
        Gen.Select(Gen.Int[0, 7], Gen.Int[1, 4])
            .Array[10, 25]
            .Seeded()
            .Sample(
                steps =>
                {
                    // The minimum threshold (150) is far below the default, but still allows the hundred manual runs.
                    // The factor (10) allows ten times the scheduled rate.
                    var story = new Story { Runaway = new RunawayLimits(10, 150) };
                    var job = Story.Definition("@every 1s") with
                    {
                        Misfire = new MisfirePolicy(CatchUp.All, TimeSpan.FromHours(1)),
                        Retry = RetryPolicy.None with { Attempts = 3, Delay = TimeSpan.Zero },
                    };
                    story.Put(job);
                    var seconds = 0;
                    var runs = 0;
                    foreach (var (what, wait) in steps)
                    {
                        story.At(seconds += what == 0 ? wait * 100 : wait);
                        switch (what)
                        {
                            case 1:
                                story.Put(job with { Timeout = TimeSpan.FromSeconds(seconds) });
                                break;
                            case 2:
                                story.Pause();
                                break;
                            case 3:
                                story.Resume();
                                break;
                            case 4 when runs < 100:
                                for (var i = 0; i < 20; i++)
                                    RunToSuccess(story, ++runs);
                                break;
                            case 5:
                                foreach (var id in DueArmedAttempts(story))
                                    story.Finish(id, Outcome.Failed);
                                break;
                        }

                        story.DisarmAll();
                        story.Plan();
                        foreach (var id in DueArmedAttempts(story))
                            story.Finish(id, Outcome.Succeeded);
                    }

                    Assert.NotEqual(RunawayGuard.PauseAuthor, story.Job.Pause?.By);
                },
                iter: 50
            );
    }

    [Fact]
    public void Tolerates_the_repeated_hour_when_daylight_saving_time_ends()
    {
        var job = Story.Definition("* * * * * *") with
        {
            Schedule = ScheduleParser.Parse("* * * * * *", "Europe/Berlin", JobId.Parse("j")),
        };
        var story = new Story
        {
            Runaway = new RunawayLimits(2, 60),
            Now = new DateTimeOffset(2026, 10, 25, 0, 59, 0, TimeSpan.Zero),
        };
        story.Put(job);
        for (var i = 0; i < 300; i++)
        {
            story.Now = story.Now.AddSeconds(1);
            story.Plan();
            foreach (var id in DueArmedAttempts(story))
                story.Finish(id, Outcome.Succeeded);
        }

        Assert.Null(story.Job.Pause);
    }

    private static List<AttemptId> DueArmedAttempts(Story story) =>
        [
            .. story
                .Job.Open.SelectMany(o => o.Attempts)
                .Where(a => a.Phase == AttemptPhase.Armed && a.StartAt <= story.Now)
                .Select(a => a.Id),
        ];

    private static void RunToSuccess(Story story, int number)
    {
        if (story.Run($"m{number}") is JobReply.RunAccepted run)
            story.Finish(new AttemptId(run.Execution, "a", 1), Outcome.Succeeded);
    }
}
