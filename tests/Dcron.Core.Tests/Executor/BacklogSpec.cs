using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.Executor;

/// <summary>Attempts that queue behind a hung job. In each test, one job initially holds all 50 slots.</summary>
public sealed class BacklogSpec
{
    private readonly SlotsStory story = new(ExecutorCapacity.Create(50, isConfigured: true, reserved: null));

    public BacklogSpec()
    {
        story.ArmAndStart("hung", 50);
        story.Started.Clear();
    }

    [Theory]
    [InlineData(CatchUp.Skip)]
    [InlineData(CatchUp.Latest)]
    public void Runs_only_the_latest_due_time_after_a_long_hang_and_skips_the_others(CatchUp policy)
    {
        var latest = AccumulateBacklog(600, policy);
        Assert.Equal(61, story.Ledger.AwaitingSlotCount);

        story.FinishRunning(_ => true);

        Assert.Equal(latest.Id, Assert.Single(story.Started).Attempt.Id);
        Assert.Equal(599, story.Skipped.Count);
        Assert.Equal(
            "misfire: it waited 1m2s for a free slot; the job's misfire policy does not run it this late",
            story.Skipped[0].Reason
        );
    }

    [Theory]
    [InlineData(CatchUp.Latest, 50, 50)]
    [InlineData(CatchUp.All, 600, 600)]
    [InlineData(CatchUp.All, 1500, MisfirePolicy.MaxCatchUp)]
    public void Starts_the_backlog_that_the_misfire_policy_keeps_in_order_at_a_limited_rate(
        CatchUp policy,
        int seconds,
        int kept
    )
    {
        AccumulateBacklog(seconds, policy);

        for (var i = 0; i < 300; i++)
        {
            story.FinishRunning(_ => true);
            story.Advance();
        }

        Assert.Equal((kept, seconds - kept), (story.Started.Count, story.Skipped.Count));
        Assert.Equal(
            story.Started.Select(s => s.Attempt.StartAt).Order(),
            story.Started.Select(s => s.Attempt.StartAt)
        );
        Assert.Equal(4, story.Started.CountBy(s => s.StartedAt.ToUnixTimeSeconds()).Max(second => second.Value));
    }

    [Fact]
    public void Keeps_the_two_latest_overdue_attempts_waiting_while_no_slot_is_free()
    {
        for (var minute = 0; minute < 10; minute++)
        {
            story.ArmScheduled("report", schedule: "* * * * *");
            story.Advance(60);
        }

        var waiting = story
            .Ledger.GetUnfinishedAttempts(story.Now, JobId.Parse("report"))
            .Select(a => (story.Now - a.ActualOrPlannedStart).TotalSeconds);
        Assert.Equal([120.0, 60.0], waiting);
    }

    [Theory]
    [InlineData(-600, 90, "1m30s")]
    [InlineData(0, 90, "1m30s")]
    [InlineData(20, 90, "1m10s")]
    [InlineData(-600, 30, null)]
    [InlineData(40, 90, null)]
    public void Counts_the_wait_from_the_later_of_the_start_time_and_the_turn(int turn, int seconds, string? waited)
    {
        var attempt = story.CreateAttempt("hung", Trigger.Schedule);
        story.Arm(attempt with { TurnAt = story.Now.AddSeconds(turn), StartBy = story.Now.AddMinutes(1) });
        story.Advance(seconds);

        var first = story.Running[0];
        story.FinishRunning(running => running == first);

        string[] expected = waited is null ? [] : [$"misfire: it waited {waited} for a free slot"];
        Assert.Equal(expected, story.Skipped.Select(skip => skip.Reason.Split(';')[0]));
        Assert.Equal(waited is null ? 1 : 0, story.Started.Count);
    }

    [Fact]
    public void Starts_the_only_due_time_of_an_idle_job_however_late()
    {
        var nightly = story.ArmScheduled("nightly", policy: CatchUp.Skip, schedule: "0 12 * * *");
        story.Advance(5 * 3600);

        story.FinishRunning(_ => true);

        Assert.Equal(nightly.Id, Assert.Single(story.Started).Attempt.Id);
    }

    [Theory]
    [InlineData(Trigger.Manual, 0)]
    [InlineData(Trigger.Backfill, 0)]
    [InlineData(Trigger.CatchUp, 0)]
    [InlineData(Trigger.After, 200)]
    public void Limits_the_backlog_of_dependent_runs_but_never_skips_requested_runs(Trigger trigger, int skipped)
    {
        story.ArmAndStart("hung", 1200, trigger: trigger);

        story.Advance(2 * 3600);

        Assert.Equal((skipped, 1200 - skipped), (story.Skipped.Count, story.Ledger.AwaitingSlotCount));
    }

    private ArmedAttempt AccumulateBacklog(int seconds, CatchUp policy)
    {
        ArmedAttempt? latest = null;
        for (var i = 0; i < seconds; i++)
        {
            latest = story.ArmScheduled("hung", policy: policy);
            story.Advance();
        }

        return latest!;
    }
}
