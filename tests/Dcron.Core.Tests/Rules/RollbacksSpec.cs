using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Rules;

/// <summary>The store is restored to its state at noon. The rollback is detected at second 100, so the missing window
/// ends at second 117.</summary>
public sealed class RollbacksSpec
{
    private static readonly StoreRollback Rollback = StoreRollback.Create(
        Story.Noon.AddSeconds(100),
        armAhead: TimeSpan.FromSeconds(15)
    );
    private static readonly JobDefinition Plain = Story.Definition("*/10 * * * * *");
    private static readonly JobDefinition CatchUpAllJob = Plain with
    {
        Misfire = Plain.Misfire with { Policy = CatchUp.All },
    };

    [Theory]
    [InlineData(CatchUp.All)]
    [InlineData(CatchUp.Latest)]
    [InlineData(CatchUp.Skip)]
    public void The_missing_window_is_skipped_whatever_the_misfire_policy(CatchUp policy)
    {
        var story = ApplyRollback(
                Story.Create(Plain with { Misfire = Plain.Misfire with { Policy = policy } }),
                at: 105
            )
            .Plan();

        Assert.Equal([120], PlannedDues(story));
        var skip = Assert.Single(story.Skips);
        Assert.Equal(
            (10, 117, Rollbacks.MayHaveRunReason),
            (Story.Seconds(skip.After), Story.Seconds(skip.Through), skip.Reason)
        );
    }

    [Fact]
    public void Downtime_after_the_window_follows_the_misfire_policy() =>
        Assert.Equal(
            [120, 130, 140, 150, 160],
            PlannedDues(ApplyRollback(Story.Create(CatchUpAllJob), at: 150).Plan())
        );

    [Fact]
    public void An_at_least_once_job_catches_up()
    {
        var story = ApplyRollback(Story.Create(CatchUpAllJob with { OnLost = OnLost.Rerun }), at: 105).Plan();

        Assert.Empty(story.Skips);
        Assert.Equal(20, PlannedDues(story)[0]);
    }

    [Fact]
    public void A_paused_job_does_not_catch_up_the_missing_window_when_resumed()
    {
        var story = Story.Create(CatchUpAllJob);
        story.Pause();
        story.DisarmAll();

        ApplyRollback(story, at: 130).Resume();

        Assert.Equal([120, 130, 140], PlannedDues(story));
    }

    [Fact]
    public void A_job_created_after_the_rollback_is_not_affected()
    {
        var story = ApplyRollback(new Story(), at: 105);

        story.Put(Plain);

        Assert.Equal([110, 120], PlannedDues(story));
    }

    [Theory]
    [InlineData("unknown to its executor")]
    [InlineData("unknown to the next process")]
    [InlineData("revoked by a drain")]
    [InlineData("on a node that is gone")]
    public void An_armed_attempt_in_the_missing_window_is_recorded_as_lost_instead_of_rearmed(string how)
    {
        var story = Story.Create(CatchUpAllJob);
        if (how == "revoked by a drain")
            story.DrainNode("a");
        var attempt = story.Job.Open[0].Attempts[0];
        story.Nodes = [Story.Node("a", 2)];
        var decision = new Decision(story.Job, ApplyRollback(story, at: 105).PlanningContext);

        if (how == "unknown to its executor")
            Assert.False(AttemptResultRules.TryPrepareRearm(decision, attempt));
        else if (how == "revoked by a drain")
            AttemptResultRules.HandleRevocationConfirmed(decision, attempt.Id);
        else if (how == "on a node that is gone")
            AttemptResultRules.HandleNodeGone(decision, attempt.On, stoppedBy: null, InDoubtPolicy.KeepNoneOpen);
        else
            AttemptResultRules.HandleNodeRestarted(decision, attempt.On, _ => false);

        Assert.Empty(decision.State!.Open);
        Assert.Equal(
            (Outcome.Lost, Rollbacks.MayHaveRunReason),
            (decision.State.Last[0].Outcome, decision.State.Last[0].Reason)
        );
    }

    [Fact]
    public void An_attempt_in_the_missing_window_that_waited_for_a_node_is_recorded_as_lost()
    {
        var story = Story.Create(CatchUpAllJob);
        story.RemoveNode("a");
        story.Nodes = [Story.Node("b", 2)];

        ApplyRollback(story, at: 105).Plan();

        Assert.Equal([120], story.OpenDueTimes);
        Assert.Equal(Outcome.Lost, Assert.Single(story.EndedExecutions).Outcome);
    }

    [Fact]
    public void An_attempt_that_still_runs_reports_its_result()
    {
        var story = ApplyRollback(Story.Create(CatchUpAllJob), at: 105).Plan();

        story.Finish(story.FirstAttempt(10), Outcome.Succeeded);

        Assert.Equal(Outcome.Succeeded, Assert.Single(story.EndedExecutions).Outcome);
    }

    [Theory]
    [InlineData(60, "", false)]
    [InlineData(60, "b1", true)]
    [InlineData(120, "", true)]
    public void An_upstream_catch_up_does_not_repeat_a_dependent_run(int due, string suffix, bool runs)
    {
        var story = ApplyRollback(Story.Create(Story.DependentJob(AfterOn.Success, AfterJoin.All, "a")), at: 125);

        story.ReceiveUpstreamResult("a", due, suffix: suffix);

        Assert.Equal(runs, story.Planned.Any());
        Assert.Equal(
            !runs,
            story.Events.OfType<JobEvent.JoinSkipped>().Any(skip => skip.Reason == Rollbacks.MayHaveRunReason)
        );
    }

    [Theory]
    [InlineData(AfterJoin.All, 500, true)]
    [InlineData(AfterJoin.All, 90, false)]
    [InlineData(AfterJoin.Any, 500, false)]
    public void A_job_that_had_to_wait_for_a_run_that_outlasted_the_rollback_runs(AfterJoin join, int ended, bool runs)
    {
        var story = ApplyRollback(Story.Create(Story.DependentJob(AfterOn.Success, join, "a", "long")), at: 500);
        if (join == AfterJoin.All)
            story.ReceiveUpstreamResult("a", 60);
        var decision = new Decision(story.Job, story.PlanningContext);
        var end = new UndeliveredEnd(1, Story.Noon.AddSeconds(60), "", Outcome.Succeeded, decision.Now, [])
        {
            RanUntilMs = Story.Noon.AddSeconds(ended).ToUnixTimeMilliseconds(),
        };

        Joins.ApplyParentResults(decision, JobId.Parse("long"), 1, [end]);
        Planning.PlanDueTimes(decision);

        Assert.Equal(runs, !decision.Job.Open.IsEmpty);
    }

    [Fact]
    public void A_backfill_from_before_the_rollback_is_cancelled()
    {
        var story = Story.Create("@daily");
        DateTimeOffset[] due = [Story.Noon.AddHours(-36), Story.Noon.AddHours(-12)];
        story.Send(new JobCommand.Backfill(story.Job.Name, "b1", 1, due[0], due[1], [.. due], MaxParallel: 1));

        ApplyRollback(story, at: 105).Plan();

        Assert.Equal(1, story.Job.Backfill!.Cancelled);
    }

    private static Story ApplyRollback(Story story, double at)
    {
        story.Events.Clear();
        story.Rollback = Rollback;
        return story.At(at);
    }

    private static double[] PlannedDues(Story story) =>
        [.. story.Planned.Select(planned => Story.Seconds(planned.Execution.Due))];
}
