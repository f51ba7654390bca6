using Dcron.Core.Changes;
using Dcron.Core.Jobs;
using Dcron.Core.Tests.Rules;

namespace Dcron.Core.Tests.Changes;

public sealed class BulkPauseSpec
{
    // Pause end times are in seconds after noon. Null means indefinitely.
    [Theory]
    [InlineData(null, 8, true)]
    [InlineData(null, null, true)]
    [InlineData(60, 8, true)]
    [InlineData(60, 60, true)]
    [InlineData(8, 60, false)]
    [InlineData(8, null, false)]
    public void A_bulk_pause_replaces_only_a_shorter_pause(int? present, int? bulk, bool kept)
    {
        var story = Story.Create("@manually");
        story.Send(new JobCommand.Pause(story.Job.Name, "destroys data") { Until = At(present) });

        var proposal = Proposal.Pause([View(story.Job)], "maintenance", "", At(bulk));
        // The scheduler repeats the check for a longer pause, because the job may have been paused after the bulk
        // change was previewed.
        var reply = story.Send(
            new JobCommand.Pause(story.Job.Name, "maintenance") { Until = At(bulk), OnlyExtends = true }
        );

        Assert.Equal((kept, kept), (proposal.Steps.IsEmpty, reply is JobReply.Refused));
        Assert.Equal(
            kept,
            proposal.SkippedJobs is [{ Thing: "j" } remark]
                && remark.Text.Contains("destroys data", StringComparison.Ordinal)
        );
        Assert.Equal(
            kept ? ("destroys data", At(present)) : ("maintenance", At(bulk)),
            (story.Job.Pause!.Reason, story.Job.Pause.Until)
        );
    }

    [Fact]
    public void A_pause_of_one_job_may_still_be_shortened()
    {
        var story = Story.Create("@manually");
        story.Pause();

        story.Send(new JobCommand.Pause(story.Job.Name, "") { Until = At(8) });

        Assert.Equal(At(8), story.Job.Pause!.Until);
    }

    [Fact]
    public void A_cluster_pause_still_applies_after_a_shorter_bulk_pause_ends()
    {
        var story = Story.Create("@manually");
        story.SetPauseRules(PauseRules.None.With(new PauseRule(null, "moving", "", Story.Noon, null)));

        Assert.IsType<JobReply.Accepted>(
            story.Send(new JobCommand.Pause(story.Job.Name, "") { Until = At(8), OnlyExtends = true })
        );

        Assert.Equal(PauseRule.AllJobsRuleId, story.At(9).Plan().Job.Pause?.Rule);
    }

    private static DateTimeOffset? At(int? seconds) => seconds is { } value ? Story.Noon.AddSeconds(value) : null;

    private static JobView View(JobState job) =>
        new(job.Definition, job.Revision, job.CreatedAt, job.UpdatedAt, job.Pause, job.Cursor, [], [], []);
}
