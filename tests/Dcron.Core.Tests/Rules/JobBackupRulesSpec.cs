using Dcron.Core.Access;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Rules;

public sealed class JobBackupRulesSpec
{
    private static readonly JobDefinition Plain = Story.Definition("*/10 * * * * *");
    private static readonly JobDefinition CatchUpAllJob = Plain with
    {
        Misfire = Plain.Misfire with { Policy = CatchUp.All },
    };

    [Fact]
    public void Skips_due_times_since_the_backup_regardless_of_the_misfire_policy()
    {
        var after = Restore(CreateRunningStory(), at: 45);

        Assert.Equal([50, 60], after.OpenDueTimes);
        var skip = Assert.Single(after.Skips);
        Assert.Equal(
            (12, 45, JobBackupRules.RestoreSkipReason),
            (Story.Seconds(skip.After), Story.Seconds(skip.Through), skip.Reason)
        );
    }

    [Fact]
    public void A_restore_with_catch_up_runs_executions_that_were_armed_but_not_those_already_started()
    {
        var before = CreateRunningStory();

        Assert.Equal(
            [before.FirstAttempt(10).Execution],
            JobBackupRules.GetPossiblyStartedExecutions(before.Job, before.Now)
        );
        Assert.Equal([20, 30, 40, 50, 60], Restore(before, at: 45, catchesUp: true).OpenDueTimes);
    }

    [Fact]
    public void An_execution_killed_early_stays_killed_after_a_restore()
    {
        var before = CreateRunningStory();
        before.Send(JobCommand.Kill.FromRequest(before.FirstAttempt(20).Execution, "", ""));

        Assert.Equal([30], Restore(before, at: 16).OpenDueTimes);
    }

    [Fact]
    public void A_restore_repeats_no_runs_when_the_clock_is_earlier_than_the_backup_time() =>
        Assert.Equal([20], Restore(CreateRunningStory(), at: 6).OpenDueTimes);

    [Fact]
    public void A_paused_job_stays_paused_and_never_catches_up_pre_restore_runs()
    {
        var before = CreateRunningStory();
        before.Pause();

        var after = Restore(before, at: 45);
        Assert.Equal(before.Job.Pause, after.Job.Pause);
        after.Resume();

        Assert.Equal([50, 60], after.OpenDueTimes);
    }

    [Fact]
    public void A_backfill_continues_only_if_the_restore_catches_up()
    {
        var before = Story.Create("0 0 * * * *");
        DateTimeOffset[] due = [Story.Noon.AddHours(-2), Story.Noon.AddHours(-1)];
        before.Send(new JobCommand.Backfill(before.Job.Name, "b1", 1, due[0], due[1], [.. due], MaxParallel: 1));

        Assert.Empty(Restore(before, at: 5).Planned);
        Assert.NotNull(Restore(before, at: 5).Job.Backfill!.EndedAt);
        Assert.Equal([-3600], Restore(before, at: 5, catchesUp: true).OpenDueTimes);
    }

    [Fact]
    public void A_restore_abandons_an_unfinished_workflow_and_accepts_new_upstream_results()
    {
        var before = Story.Create(Story.DependentJob(AfterOn.Done, AfterJoin.All, "p"));
        before.Pause();
        before.At(2).ReceiveUpstreamResult("p", 1, number: 7);

        var after = Restore(before, at: 5);
        after.Resume();
        after.At(7).ReceiveUpstreamResult("p", 6, Outcome.Succeeded, number: 1);

        Assert.Empty(Assert.Single(after.Events.OfType<JobEvent.JoinSkipped>()).Dependents);
        Assert.Equal([6], after.OpenDueTimes);
    }

    [Fact]
    public void An_existing_job_is_not_overwritten()
    {
        var story = CreateRunningStory();
        var there = story.Job;

        story.Send(
            new JobCommand.Put(Plain) { Saved = JobBackupRules.CreateBackupState(Story.Create(Plain).Job, Story.Noon) }
        );

        Assert.Same(there, story.Job);
    }

    [Fact]
    public void Restored_tokens_are_added_and_revoked_tokens_stay_revoked()
    {
        var book = TokenState.Empty.Apply(
            new TokenEntry([Token("new", "admin"), Token("gone", "ci") with { RevokedAt = Story.Noon }], [])
        );

        var decided = TokenRules.DecideCommand(
            book,
            new TokenCommand.Restore([Token("old", "admin"), Token("gone", "ci"), Token("other", "web")]),
            Story.Noon
        );

        Assert.Equal(["admin-old", "web"], decided.JournalEntry!.Kept.Select(token => token.Holder.Name));

        static AccessToken Token(string id, string name) =>
            new(id, TokenUse.Api, "", new(CallerKind.Token, name, Role.Viewer, []), "", Story.Noon, null);
    }

    // At 12 s, the execution due at 10 s is running and the one due at 20 s is armed.
    private static Story CreateRunningStory() => Story.Create(CatchUpAllJob).At(12).Plan();

    private static Story Restore(Story before, double at, bool catchesUp = false)
    {
        var after = new Story { Now = Story.Noon.AddSeconds(at), Dependents = [JobId.Parse("next")] };
        after.Send(
            new JobCommand.Put(before.Job.Definition)
            {
                Saved = JobBackupRules.CreateBackupState(before.Job, before.Now),
                CatchesUp = catchesUp,
            }
        );
        return after;
    }
}
