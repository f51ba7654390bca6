using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;

namespace Dcron.Core.Tests.Rules;

public sealed class OneOffsSpec
{
    private const string AtNoon = "@at 2026-03-02T12:00:00Z";

    private static readonly DateTimeOffset Later = Story.Noon.AddMinutes(5);

    [Theory]
    [InlineData(AtNoon, -1, false)]
    [InlineData(AtNoon, 0, true)]
    [InlineData(AtNoon, 2, true)]
    [InlineData("@manually", 2, false)]
    [InlineData($"{AtNoon} | @daily", 2, false)]
    public void Warns_about_a_new_job_whose_only_due_time_has_passed(string schedule, int savedAt, bool warns)
    {
        var story = new Story().At(savedAt);
        story.Put(Story.Definition(schedule));

        Assert.Equal(
            warns,
            OneOffs.GetPastTimeWarnings(story.Job.Definition.Schedule, stored: null, story.Now).Length == 1
        );
        Assert.Equal(warns, schedule != "@manually" && story.Job.NextDue is null && story.Job.Open.IsEmpty);
    }

    [Theory]
    [InlineData(-60, null, "", false)]
    [InlineData(2, null, "", true)]
    [InlineData(2, -3600, "m1", true)]
    [InlineData(2, 0, "", false)]
    [InlineData(2, 30, "m1", false)]
    [InlineData(60, 30, "", true)]
    public void Warns_about_a_job_saved_late_that_has_not_run_since(int savedAt, int? ranAt, string suffix, bool warns)
    {
        var job = StoredJob(AtNoon, savedAt, ranAt, suffix);

        Assert.Equal(warns, OneOffs.GetPastTimeWarnings(job.Definition.Schedule, job, Later).Length == 1);
    }

    [Fact]
    public void Warns_about_an_edit_to_a_past_time()
    {
        var warning = Assert.Single(
            OneOffs.GetPastTimeWarnings(Story.Definition(AtNoon).Schedule, StoredJob("@daily", -60, ranAt: 30), Later)
        );

        Assert.StartsWith("schedule: 2026-03-02T12:00:00Z has passed", warning, StringComparison.Ordinal);
    }

    [Fact]
    public void A_due_time_that_still_waits_for_a_node_is_not_missed() =>
        Assert.False(
            OneOffs.IsMissed(StoredJob(AtNoon, 2, ranAt: null) with { ScheduleCursor = Story.Noon.AddSeconds(-60) })
        );

    private static JobView StoredJob(string schedule, int savedAt, int? ranAt, string suffix = "")
    {
        var job = Story.Definition(schedule);
        var saved = Story.Noon.AddSeconds(savedAt);
        var view = new JobView(job, 1, saved, saved, null, Later, [], [], []);
        return ranAt is { } seconds
            ? view with
            {
                LastOutcomes =
                [
                    new LastOutcome(
                        new ExecutionId(job.Name, Story.Noon.AddSeconds(seconds), suffix),
                        Outcome.Succeeded,
                        "",
                        Later
                    ),
                ],
            }
            : view;
    }
}
