using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Rules;

public sealed class DecisionsSpec
{
    private static readonly JobDefinition EveryTen = Story.Definition("@every 10s");
    private static readonly JobDefinition OtherWork = EveryTen with { Work = new ShellWork { Command = "other" } };

    [Fact]
    public void An_identical_definition_changes_nothing()
    {
        var story = Story.Create(EveryTen);
        var before = story.Events.Count;

        Assert.Equal(
            JobChange.None,
            Assert.IsType<JobReply.Accepted>(story.Send(new JobCommand.Put(EveryTen with { }))).Change
        );
        Assert.Equal(before, story.Events.Count);
    }

    [Fact]
    public void An_edit_that_does_not_affect_launches_revokes_nothing()
    {
        var story = Story.Create(EveryTen);
        story.At(5).Put(EveryTen with { Description = "new", Retry = RetryPolicy.None with { Attempts = 3 } });

        Assert.Empty(story.Events.OfType<JobEvent.AttemptsRevoked>());
        Assert.Equal((2L, Story.Noon.AddSeconds(20)), (story.Job.Revision, story.At(6).Plan().Job.Cursor));
        Assert.Equal([10.0, 20], story.OpenDueTimes);
    }

    [Fact]
    public void An_edit_revokes_unstarted_attempts_and_replans_them_after_confirmation()
    {
        var story = Story.Create(EveryTen);
        story.At(5.5).Put(OtherWork);

        Assert.True(story.Job.IsRevoking);
        Assert.Equal(Story.Noon.AddSeconds(5), story.Job.Cursor);
        Assert.Single(story.At(6).Plan().Planned);

        story.DisarmAll();
        Assert.Equal([10.0, 20], story.OpenDueTimes);
        Assert.All(story.Job.Open, o => Assert.Equal(2, o.Revision));
    }

    [Fact]
    public void A_schedule_edit_drops_obsolete_due_times_without_recording_them()
    {
        var story = Story.Create(EveryTen);
        story.At(5).Put(Story.Definition("*/7 * * * * *"));
        story.DisarmAll();

        Assert.Equal([7.0, 14], story.OpenDueTimes);
        Assert.Empty(story.EndedExecutions);
        Assert.Empty(story.Skips);
    }

    [Fact]
    public void An_edit_does_not_replan_an_attempt_that_started_before_revocation()
    {
        var story = Story.Create(EveryTen);
        story.At(9.5).Put(OtherWork);
        story.At(10.1).RefuseRevocation(story.FirstAttempt(10));
        story.DisarmAll();
        story.At(11).Finish(story.FirstAttempt(10), Outcome.Succeeded);
        for (var t = 11; t < 60; t++)
            story.At(t).Plan();

        Assert.Single(story.Planned, p => p.Execution.Due == Story.Noon.AddSeconds(10));
        Assert.Single(story.EndedExecutions);
    }

    [Fact]
    public void An_edit_applies_to_the_due_times_before_a_run_that_was_killed_in_advance()
    {
        var story = Story.Create(EveryTen);
        var killed = story.FirstAttempt(10);
        story.At(1).Send(new JobCommand.Kill(killed.Execution, "killed"));
        story.At(1).Put(OtherWork);
        story.RefuseRevocation(killed);
        story.FinishWith(killed, new AttemptResult(Outcome.Cancelled, null, "killed", null, story.Now));
        story.At(5).Plan();

        story.At(5.5).Put(Story.Definition("*/7 * * * * *"));
        story.DisarmAll();

        Assert.Equal([7.0, 14], story.OpenDueTimes);
    }

    [Fact]
    public void A_started_attempt_does_not_prevent_replanning_earlier_revoked_due_times()
    {
        var story = Story.Create("@every 1s");
        story.At(0.5).Put(Story.Definition("@every 1s") with { Work = new NoopWork() });
        story.At(3.5).RefuseRevocation(story.FirstAttempt(3));
        story.DisarmAll();

        // Due times 1 and 2 were disarmed on other nodes, so they get the new definition.
        Assert.Equal(Enumerable.Range(1, 18).Select(i => (double)i), story.OpenDueTimes);
        Assert.Single(story.Planned, p => p.Execution.Due == Story.Noon.AddSeconds(3));
    }

    [Fact]
    public void An_edit_rearms_an_overdue_attempt_with_the_new_definition()
    {
        var story = Story.Create(EveryTen);
        story.At(10.5).Put(OtherWork);
        story.ConfirmDisarmed(story.FirstAttempt(10));

        Assert.Equal(
            AttemptPhase.Armed,
            story.Job.FindOpenExecution(story.FirstAttempt(10).Execution)!.Attempts[0].Phase
        );
        Assert.Single(story.Events.OfType<JobEvent.AttemptMoved>());
        Assert.Empty(story.EndedExecutions);
    }

    [Fact]
    public void An_edit_does_not_revoke_a_running_attempt()
    {
        var story = Story.Create(EveryTen);
        story.At(10.1).MarkStarted(story.FirstAttempt(10));
        story.At(10.5).Put(OtherWork);

        Assert.DoesNotContain(story.Events.OfType<JobEvent.AttemptsRevoked>().SelectMany(e => e.Attempts), a =>
            a == story.FirstAttempt(10)
        );
    }

    [Fact]
    public void An_edit_does_not_replan_an_attempt_started_early_by_clock_skew()
    {
        var story = Story.Create(EveryTen);
        story.At(9.6).MarkStarted(story.FirstAttempt(10));
        story.At(9.8).Put(OtherWork);
        story.DisarmAll();
        story.At(9.9).Finish(story.FirstAttempt(10), Outcome.Succeeded);
        story.At(9.95).Put(EveryTen);
        story.DisarmAll();
        story.At(12).Plan();

        Assert.Single(story.Planned, p => p.Execution.Due == Story.Noon.AddSeconds(10));
    }

    [Fact]
    public void Two_consecutive_edits_launch_only_the_last_definition()
    {
        var story = Story.Create("@every 1s");
        story.At(0.5).Put(Story.Definition("@every 30s"));
        story.At(3.5).Put(Story.Definition("@every 20s"));
        story.DisarmAll();

        Assert.Empty(story.OpenDueTimes);
        Assert.Equal([20.0], story.At(5).Plan().OpenDueTimes);
        // The first edit revoked due times 1 to 3, which passed before the executor confirmed the revocation.
        Assert.Equal([1.0, 2, 3], story.EndedExecutions.Select(e => Story.Seconds(e.Execution.Due)));
        Assert.All(story.EndedExecutions, e => Assert.Equal(Outcome.Cancelled, e.Outcome));
    }

    [Fact]
    public void A_pause_revokes_unstarted_attempts_and_a_resume_continues_planning()
    {
        var story = Story.Create(EveryTen);
        story.At(5).Pause();
        story.DisarmAll();
        Assert.Empty(story.Job.Open);
        Assert.Null(story.Job.NextDue);
        Assert.Empty(story.At(30).Plan().Job.Open);

        story.At(31).Resume();
        Assert.Equal([30.0, 40], story.OpenDueTimes);
        Assert.Equal(Trigger.CatchUp, story.Job.Open[0].Trigger);
    }

    [Theory]
    [InlineData(CatchUp.Skip, new[] { 40.0 })]
    [InlineData(CatchUp.Latest, new[] { 30.0, 40.0 })]
    [InlineData(CatchUp.All, new[] { 10.0, 20.0, 30.0, 40.0 })]
    public void The_misfire_policy_applies_even_after_a_short_pause(CatchUp policy, double[] dues)
    {
        var story = Story.Create(EveryTen with { Misfire = new MisfirePolicy(policy, TimeSpan.FromHours(1)) });
        story.At(5).Pause();
        story.DisarmAll();
        story.At(31).Resume();

        Assert.Equal(dues, story.OpenDueTimes);
        Assert.Equal(4 - dues.Length, story.Skips.Sum(s => DueTimes.Between(EveryTen, s.After, s.Through).Count()));
    }

    [Fact]
    public void A_pause_cancels_an_overdue_attempt_that_has_not_started()
    {
        var story = Story.Create(EveryTen);
        story.At(10.5).Pause();
        story.ConfirmDisarmed(story.FirstAttempt(10));

        Assert.Equal(
            (Outcome.Cancelled, "the job was paused before it started"),
            (story.EndedExecutions.Single().Outcome, story.EndedExecutions.Single().Reason)
        );
    }

    [Fact]
    public void An_edit_during_a_pause_skips_the_due_times_missed_so_far()
    {
        var story = Story.Create(EveryTen);
        story.At(5).Pause();
        story.DisarmAll();
        story.At(35).Put(Story.Definition("*/7 * * * * *"));

        var skip = Assert.Single(story.Skips);
        Assert.Equal(
            ("the job was paused", Story.Noon.AddSeconds(5), Story.Noon.AddSeconds(35)),
            (skip.Reason, skip.After, skip.Through)
        );
        story.At(36).Resume();
        Assert.Equal([42.0, 49], story.OpenDueTimes);
    }

    [Fact]
    public void A_deleted_job_is_gone_when_its_last_attempt_has_ended()
    {
        var story = Story.Create(EveryTen);
        story.At(10.1).MarkStarted(story.FirstAttempt(10));
        story.At(11).Delete();
        Assert.IsType<JobReply.NotFound>(story.Run("x"));

        story.DisarmAll();
        Assert.Equal([10.0], story.OpenDueTimes);
        story.At(12).Finish(story.FirstAttempt(10), Outcome.Failed);
        Assert.Null(story.State);
    }

    [Fact]
    public void A_deletion_does_not_arm_attempts_waiting_for_a_node()
    {
        var story = Story.Create(EveryTen);
        story.At(8).RemoveNode("a");
        Assert.Equal(AttemptPhase.Unplaced, story.Job.Open[0].Attempts[0].Phase);

        story.Nodes.Add(Story.Node("b", 2));
        story.At(12).Delete();
        Assert.Null(story.State);
        Assert.DoesNotContain(story.Events, e => e is JobEvent.AttemptMoved { Replacement: not null });
    }

    [Fact]
    public void A_recreated_job_does_not_retry_executions_of_the_deleted_job()
    {
        var story = Story.Create(EveryTen with { Retry = RetryPolicy.None with { Attempts = 3 } });
        story.At(10.1).MarkStarted(story.FirstAttempt(10));
        story.At(11).Delete();
        story.At(12).Put(OtherWork with { Retry = RetryPolicy.None with { Attempts = 3 } });
        story.DisarmAll();
        story.Finish(story.FirstAttempt(10), Outcome.Failed);

        Assert.Equal([20.0], story.OpenDueTimes);
        Assert.Equal(2, story.Job.Open[0].Revision);
        Assert.Equal(Outcome.Failed, Assert.Single(story.EndedExecutions).Outcome);
    }

    [Fact]
    public void A_recreated_job_does_not_replan_attempts_that_may_have_started()
    {
        var story = Story.Create(EveryTen);
        story.At(9.2).Delete();
        story.RemoveNode("a");
        story.Nodes.Add(Story.Node("b", 2));
        story.At(9.5).Put(EveryTen);
        Assert.Equal([20.0], story.OpenDueTimes);

        story.Delete();
        story.DisarmAll();
        Assert.Null(story.At(10).Plan().State);
    }

    [Fact]
    public void A_repeated_run_request_is_idempotent()
    {
        var story = Story.Create("@manually");
        var first = story.Run("m1");
        var again = story.At(3).Run("m1");
        story.Finish(
            ((JobReply.RunAccepted)first).Execution is var id ? new AttemptId(id, "a", 1) : default,
            Outcome.Succeeded
        );

        Assert.Equal(first, again);
        Assert.Equal(first, story.At(9).Run("m1"));
        Assert.NotEqual(first, story.Run("m2"));
    }

    [Fact]
    public void A_run_is_refused_while_another_is_open_and_overlap_is_skip()
    {
        var story = Story.Create(Story.Definition("@manually") with { Overlap = OverlapPolicy.Skip });
        story.Run("m1");

        Assert.Contains(
            "overlap",
            Assert.IsType<JobReply.Refused>(story.At(5).Run("m2")).Reason,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_run_that_no_node_can_take_is_refused_with_the_reason()
    {
        var story = Story.Create(
            Story.Definition("@manually") with
            {
                Target = new Target(Target.AnyOneNode.Tags.Add("dc", "eu"), 1),
            }
        );

        Assert.Contains("dc=eu", Assert.IsType<JobReply.Refused>(story.Run("m1")).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_result_of_a_deleted_job_does_not_delete_a_new_ephemeral_job_with_the_same_name()
    {
        var story = Story.Create("@manually");
        story.Run("m1");
        var running = story.Job.Open.Single().Attempts.Single().Id;
        story.MarkStarted(running);
        story.At(5).Delete();
        story.Put(Story.Definition("@at 2026-03-03T12:00:00Z") with { Ephemeral = true });

        story.At(9).Finish(running, Outcome.Succeeded);

        Assert.False(story.Job.Deleted);
        Assert.Equal(Story.Noon.AddDays(1), story.Job.NextDue);
    }
}
