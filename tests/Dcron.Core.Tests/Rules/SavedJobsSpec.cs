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
    public void What_was_due_since_is_skipped_with_its_reason_whatever_the_misfire_policy()
    {
        var after = Restored(Running(), at: 45);

        Assert.Equal([50, 60], after.OpenDues);
        var skip = Assert.Single(after.Skips);
        Assert.Equal((12, 45, SavedJobs.SkipReason), (Story.Seconds(skip.After), Story.Seconds(skip.Through), skip.Reason));
    }

    [Fact]
    public void A_catch_up_runs_what_was_only_armed_and_not_what_was_under_way()
    {
        var before = Running();

        Assert.Equal([before.First(10).Execution], SavedJobs.UnderWay(before.Job, before.Now));
        Assert.Equal([20, 30, 40, 50, 60], Restored(before, at: 45, catchesUp: true).OpenDues);
    }

    [Fact]
    public void What_was_killed_ahead_of_its_time_stays_so()
    {
        var before = Running();
        before.Ask(JobCommand.Kill.Asked(before.First(20).Execution, "", ""));

        Assert.Equal([30], Restored(before, at: 16).OpenDues);
    }

    [Fact]
    public void A_clock_that_is_behind_the_backup_repeats_nothing() => Assert.Equal([20], Restored(Running(), at: 6).OpenDues);

    [Fact]
    public void A_paused_job_stays_paused_and_its_end_brings_nothing_back_from_before_the_restore()
    {
        var before = Running();
        before.Pause();

        var after = Restored(before, at: 45);
        Assert.Equal(before.Job.Pause, after.Job.Pause);
        after.Resume();

        Assert.Equal([50, 60], after.OpenDues);
    }

    [Fact]
    public void A_backfill_goes_on_only_in_a_catch_up()
    {
        var before = Story.Of("0 0 * * * *");
        DateTimeOffset[] due = [Story.Noon.AddHours(-2), Story.Noon.AddHours(-1)];
        before.Ask(new JobCommand.Backfill(before.Job.Name, "b1", 1, due[0], due[1], [.. due], MaxParallel: 1));

        Assert.Empty(Restored(before, at: 5).Planned);
        Assert.NotNull(Restored(before, at: 5).Job.Backfill!.EndedAt);
        Assert.Equal([-3600], Restored(before, at: 5, catchesUp: true).OpenDues);
    }

    [Fact]
    public void A_chain_that_was_half_way_does_not_go_on_and_the_next_one_is_heard()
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
    public void A_job_that_is_there_is_left_alone()
    {
        var story = Running();
        var there = story.Job;

        story.Ask(new JobCommand.Put(Plain) { Saved = SavedJobs.Of(Story.Of(Plain).Job, Story.Noon) });

        Assert.Same(there, story.Job);
    }

    [Fact]
    public void Tokens_come_beside_those_that_there_are_and_revive_none()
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
