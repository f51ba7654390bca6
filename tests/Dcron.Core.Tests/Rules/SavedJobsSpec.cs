using Dcron.Core.Access;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Rules;

public sealed class SavedJobsSpec
{
    private static readonly JobDefinition Plain = Story.Definition("*/10 * * * * *");
    private static readonly JobDefinition Eager = Plain with { Misfire = Plain.Misfire with { Policy = CatchUp.All } };

    [Fact]
    public void Skips_due_times_since_the_backup_regardless_of_the_misfire_policy()
    {
        var after = Restored(Running(), at: 45);

        Assert.Equal([50, 60], after.OpenDues);
        var skip = Assert.Single(after.Skips);
        Assert.Equal((12, 45, SavedJobs.SkipReason), (Story.Seconds(skip.After), Story.Seconds(skip.Through), skip.Reason));
    }

    [Fact]
    public void A_catch_up_runs_armed_executions_but_not_those_in_progress()
    {
        var before = Running();

        Assert.Equal([before.First(10).Execution], SavedJobs.UnderWay(before.Job, before.Now));
        Assert.Equal([20, 30, 40, 50, 60], Restored(before, at: 45, catchesUp: true).OpenDues);
    }

    [Fact]
    public void An_execution_killed_early_stays_killed_after_a_restore()
    {
        var before = Running();
        before.Ask(JobCommand.Kill.Asked(before.First(20).Execution, "", ""));

        Assert.Equal([30], Restored(before, at: 16).OpenDues);
    }

    [Fact]
    public void A_clock_that_is_behind_the_backup_repeats_nothing() => Assert.Equal([20], Restored(Running(), at: 6).OpenDues);

    [Fact]
    public void A_paused_job_stays_paused_and_never_catches_up_pre_restore_runs()
    {
        var before = Running();
        before.Pause();

        var after = Restored(before, at: 45);
        Assert.Equal(before.Job.Pause, after.Job.Pause);
        after.Resume();

        Assert.Equal([50, 60], after.OpenDues);
    }

    [Fact]
    public void A_backfill_continues_only_if_the_restore_catches_up()
    {
        var before = Story.Of("0 0 * * * *");
        DateTimeOffset[] due = [Story.Noon.AddHours(-2), Story.Noon.AddHours(-1)];
        before.Ask(new JobCommand.Backfill(before.Job.Name, "b1", 1, due[0], due[1], [.. due], MaxParallel: 1));

        Assert.Empty(Restored(before, at: 5).Planned);
        Assert.NotNull(Restored(before, at: 5).Job.Backfill!.EndedAt);
        Assert.Equal([-3600], Restored(before, at: 5, catchesUp: true).OpenDues);
    }

    [Fact]
    public void Abandons_an_unfinished_chain_and_accepts_new_upstream_results()
    {
        var before = Story.Of(Story.After(AfterOn.Done, AfterJoin.All, "p"));
        before.Pause();
        before.At(2).Hears("p", 1, number: 7);

        var after = Restored(before, at: 5);
        after.Resume();
        after.At(7).Hears("p", 6, Outcome.Succeeded, number: 1);

        Assert.Empty(Assert.Single(after.Events.OfType<JobEvent.JoinSkipped>()).Followers);
        Assert.Equal([6], after.OpenDues);
    }

    [Fact]
    public void An_existing_job_is_not_overwritten()
    {
        var story = Running();
        var there = story.Job;

        story.Ask(new JobCommand.Put(Plain) { Saved = SavedJobs.Of(Story.Of(Plain).Job, Story.Noon) });

        Assert.Same(there, story.Job);
    }

    [Fact]
    public void Restored_tokens_are_added_and_revoked_tokens_stay_revoked()
    {
        var book = TokenState.Empty.Apply(new TokenEntry([Token("new", "admin"), Token("gone", "ci") with { RevokedAt = Story.Noon }], []));

        var decided = TokenRules.Decide(book, new TokenCommand.Restore([Token("old", "admin"), Token("gone", "ci"), Token("other", "web")]), Story.Noon);

        Assert.Equal(["admin-old", "web"], decided.Entry!.Kept.Select(token => token.Holder.Name));

        static AccessToken Token(string id, string name) => new(id, TokenUse.Api, "", new(CallerKind.Token, name, Role.Viewer, []), "", Story.Noon, null);
    }

    // At 12 s, the execution due at 10 s is running and the one due at 20 s is armed.
    private static Story Running() => Story.Of(Eager).At(12).Plan();

    private static Story Restored(Story before, double at, bool catchesUp = false)
    {
        var after = new Story { Now = Story.Noon.AddSeconds(at), Followers = [JobId.Of("next")] };
        after.Ask(new JobCommand.Put(before.Job.Definition) { Saved = SavedJobs.Of(before.Job, before.Now), CatchesUp = catchesUp });
        return after;
    }
}
