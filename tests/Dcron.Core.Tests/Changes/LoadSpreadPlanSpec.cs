using Dcron.Core.Changes;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using static Dcron.Core.Tests.Changes.ForecastSamples;

namespace Dcron.Core.Tests.Changes;

public sealed class LoadSpreadPlanSpec
{
    private static readonly DateTimeOffset TwoAm = new(2026, 11, 25, 2, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("0 2 * * *", "", 2, 0, 50)]
    [InlineData("@hourly", "", 2, 0, 50)]
    [InlineData("30 7 * * *", "'timezone': 'Asia/Kolkata'", 4, 30, 59)]
    public void Spreads_jobs_over_the_hour_by_duration_and_predicts_the_load(
        string schedule,
        string zone,
        int peak,
        int first,
        int last
    )
    {
        JobView[] jobs = [.. Enumerable.Range(0, 12).Select(i => WithDuration(10, Job($"j{i}", schedule, zone)))];

        var spread = PlanSpread(jobs, TwoAm);

        Assert.Equal(
            (12, 12, 0, 0),
            (
                spread.PeakLoadBefore,
                spread.LoadPerMinuteBefore[9],
                spread.LoadPerMinuteBefore[10],
                spread.UnknownDurationJobCount
            )
        );
        Assert.InRange(spread.PeakLoadAfter, 2, peak);
        var moved = ClusterWith(jobs).WithStepsApplied(spread.Proposal.Steps).Jobs;
        Assert.All(moved.Values, job =>
            Assert.InRange(int.Parse(job.Definition.Schedule.Text.Replace("@hourly", "0").Split(' ')[0]), first, last)
        );
        var again = PlanSpread(
            [.. jobs.Select(job => job with { Definition = moved[job.Definition.Name].Definition })],
            TwoAm
        );
        Assert.Equal(spread.LoadPerMinuteAfter.ToList(), again.LoadPerMinuteBefore.ToList());
        Assert.Empty(again.Proposal.Steps);
    }

    [Fact]
    public void Accounts_for_jobs_that_cannot_be_rescheduled_and_lists_them()
    {
        var spread = PlanSpread(
            [
                WithDuration(20, Job("left", "0 2 * * *")),
                Job("root", "0 2 * * *"),
                Job("right", "after root"),
                Job("both", "after left right"),
                Job("often", "@every 1s"),
                Job("jittered", "0 2 * * *", "'jitter': '10s'"),
                Job("theirs", "0 2 * * *"),
                Job("free", "0 2 * * *"),
            ],
            TwoAm
        );

        var step = Assert.IsType<ChangeStep.Job>(Assert.Single(spread.Proposal.Steps));
        Assert.Equal(
            ("free", "20 2 * * *", 5),
            (step.Subject, step.After!.Schedule.Text, spread.UnknownDurationJobCount)
        );
        Assert.Equal(["left", "root", "often", "jittered"], spread.Proposal.SkippedJobs.Select(remark => remark.Thing));
    }

    [Fact]
    public void A_plan_becomes_invalid_once_one_of_its_jobs_has_been_due()
    {
        var spread = PlanSpread([Job("a", "0 2,3 * * *"), Job("b", "0 2,3 * * *")], TwoAm);

        Assert.Null(spread.WhyStale(TwoAm.AddSeconds(-1)));
        Assert.Contains("would run twice", spread.WhyStale(TwoAm.AddSeconds(1)), StringComparison.Ordinal);
    }

    [Fact]
    public void Does_not_move_a_job_that_would_then_run_twice()
    {
        var spread = PlanSpread([Job("a", "0 12 * * *"), Job("b", "0 12 * * *")], TwoAm.AddHours(10));

        Assert.Empty(spread.Proposal.Steps);
        Assert.Contains("would run twice", spread.Proposal.SkippedJobs[0].Text, StringComparison.Ordinal);
    }

    private static LoadSpreadPlan PlanSpread(JobView[] jobs, DateTimeOffset hour) =>
        LoadSpreadPlan.Compute(ClusterWith(jobs), jobs, job => job.Name.Value != "theirs", hour, Now);

    private static JobView WithDuration(int minutes, JobView job) =>
        job with
        {
            LastOutcomes =
            [
                new LastOutcome(
                    ExecutionId.Scheduled(job.Definition.Name, Now.AddMinutes(-minutes)),
                    Outcome.Succeeded,
                    "",
                    Now
                ),
            ],
        };
}
