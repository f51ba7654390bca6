using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;

namespace Dcron.Core.Tests.Rules;

public sealed class BackfillsSpec
{
    [Fact]
    public void Runs_each_due_time_as_its_own_execution_within_the_parallel_limit()
    {
        var story = Story.Create("@every 60s").At(600).Plan();
        var before = story.Planned.Count();

        Assert.IsType<JobReply.Accepted>(StartBackfill(story, 2, -180, -120, -60));

        var planned = story.Planned.Skip(before).ToList();
        Assert.Equal([-180, -120], planned.Select(p => Story.Seconds(p.Execution.Due)));
        Assert.All(planned, p =>
            Assert.Equal((Trigger.Backfill, "b1", story.Now), (p.Trigger, p.Execution.Suffix, p.Attempts[0].StartAt))
        );

        story.Finish(Attempt(story, -180), Outcome.Succeeded);
        story.Finish(Attempt(story, -120), Outcome.Failed);
        Assert.Equal((1, 1, 1, 0, null), GetProgress(story));
        story.Finish(Attempt(story, -60), Outcome.Succeeded);

        Assert.Equal((2, 1, 0, 0, story.Now), GetProgress(story));
    }

    [Fact]
    public void Runs_sequentially_if_the_job_forbids_overlap()
    {
        var story = Story.Create(Story.Definition("@manually") with { Overlap = OverlapPolicy.Skip }).At(600);
        StartBackfill(story, 5, -120, -60);

        Assert.Equal([-120], story.OpenDueTimes);
        story.Finish(Attempt(story, -120), Outcome.Succeeded);

        Assert.Equal([-60], story.OpenDueTimes);
        Assert.Empty(story.Skips);
    }

    [Fact]
    public void A_cancelled_backfill_starts_nothing_new_and_lets_running_executions_finish()
    {
        var story = Story.Create("@manually").At(600);
        StartBackfill(story, 1, -180, -120, -60);

        story.Send(new JobCommand.CancelBackfill(JobId.Parse("j")));
        story.Plan();

        Assert.Equal((0, 0, 1, 2, null), GetProgress(story));
        story.Finish(Attempt(story, -180), Outcome.Succeeded);
        Assert.Equal((1, 0, 0, 2, story.Now), GetProgress(story));
        Assert.IsType<JobReply.Refused>(story.Send(new JobCommand.CancelBackfill(JobId.Parse("j"))));
    }

    [Fact]
    public void Starts_nothing_while_the_job_is_paused()
    {
        var story = Story.Create("@manually").At(600);
        StartBackfill(story, 1, -120, -60);
        story.Finish(Attempt(story, -120), Outcome.Succeeded);
        story.MarkStarted(Attempt(story, -60));
        story.Pause();
        story.Finish(Attempt(story, -60), Outcome.Succeeded);

        Assert.NotNull(story.Job.Backfill!.EndedAt);
        StartBackfill(story, 1, id: "b2", due: [-30]);
        Assert.Empty(story.OpenDueTimes);
        story.Resume();
        Assert.Equal([-30], story.OpenDueTimes);
    }

    [Fact]
    public void A_backfill_waits_until_a_node_is_available()
    {
        var story = Story.Create("@manually").At(600);
        story.Nodes = [];
        StartBackfill(story, 1, -60);

        Assert.Equal(
            story.Now.AddSeconds(1),
            Planning.GetNextPlanningTime(story.Job, null, new PlanningContext(story.Now, default, default, []))
        );
        story.Nodes = [Story.Node("a", 1)];
        story.At(5000).Plan();

        Assert.Equal([-60], story.OpenDueTimes);
    }

    [Fact]
    public void Is_idempotent_and_rejects_a_second_concurrent_backfill()
    {
        var story = Story.Create("@manually").At(600);
        StartBackfill(story, 1, -120, -60);

        Assert.Equal(JobChange.None, Assert.IsType<JobReply.Accepted>(StartBackfill(story, 1, -120, -60)).Change);
        Assert.Contains(
            "1 of 2 due times left",
            Assert.IsType<JobReply.Refused>(StartBackfill(story, 1, id: "b2", due: [-60])).Reason
        );
    }

    [Fact]
    public void Rejects_future_due_times_and_a_changed_definition()
    {
        var story = Story.Create("@every 60s").At(600).Plan();

        Assert.IsType<JobReply.Refused>(StartBackfill(story, 1, 660, 720));
        Assert.Contains("changed", Assert.IsType<JobReply.Refused>(story.Send(Command(9, 1, "b1", [-60]))).Reason);
    }

    [Fact]
    public void Keeps_an_ephemeral_job_until_its_backfill_finishes()
    {
        var story = Story.Create(Story.Definition("@manually") with { Ephemeral = true }).At(600);
        StartBackfill(story, 1, -120, -60);

        story.Finish(Attempt(story, -120), Outcome.Succeeded);
        Assert.NotNull(story.State);
        story.Finish(Attempt(story, -60), Outcome.Succeeded);

        Assert.Null(story.State);
    }

    [Fact]
    public void Backfills_due_times_that_were_skipped_or_predate_the_job_but_not_unknown_ones()
    {
        var noon = Story.Noon;
        var job = new JobView(
            Story.Definition("@every 60s"),
            4,
            noon,
            noon,
            null,
            noon.AddSeconds(600),
            [],
            [new ExecutionView(Id(180), Trigger.Schedule, 4, [])],
            []
        );
        var ran = new AttemptRecord(
            new AttemptId(Id(120), "a", 1),
            Trigger.Schedule,
            4,
            new AttemptResult(Outcome.Failed, 1, "", noon, noon),
            "",
            0,
            HistoryPolicy.Default
        );
        var recorded = new RecordedRange(
            [new RecordedExecution(Id(120), [ran])],
            [
                new SkipRecord(JobId.Parse("j"), noon.AddSeconds(60), noon.AddSeconds(119), "", "x", null, noon),
                new SkipRecord(JobId.Parse("j"), noon, noon.AddSeconds(60), "", "@every 60s", null, noon),
            ],
            noon.AddSeconds(-120)
        );

        var plan = BackfillPlan.Create(
            job,
            recorded,
            noon.AddSeconds(-180),
            noon.AddSeconds(660),
            noon.AddSeconds(630)
        );

        // Times are seconds after noon. Nine due times are unknown: -180 and -120 may have been trimmed, and the
        // records of 240 to 600 are missing. The due time at 660 is pending.
        Assert.Equal([-60, 0, 60], plan.MissingDueTimes.Select(Story.Seconds));
        Assert.Equal((2, 9, 1), (plan.ExecutedCount, plan.UnknownCount, plan.PendingCount));
    }

    private static ExecutionId Id(double seconds) =>
        ExecutionId.Scheduled(JobId.Parse("j"), Story.Noon.AddSeconds(seconds));

    private static JobReply StartBackfill(Story story, int parallel, params double[] due) =>
        StartBackfill(story, parallel, "b1", due);

    private static JobReply StartBackfill(Story story, int parallel, string id, double[] due) =>
        story.Send(Command(story.Job.Revision, parallel, id, due));

    private static JobCommand.Backfill Command(long revision, int parallel, string id, double[] due) =>
        new(
            JobId.Parse("j"),
            id,
            revision,
            Story.Noon,
            Story.Noon,
            [.. due.Select(d => Story.Noon.AddSeconds(d))],
            parallel
        );

    private static AttemptId Attempt(Story story, double due) =>
        story.Job.Open.Single(o => o.Trigger == Trigger.Backfill && Story.Seconds(o.Due) == due).Attempts[0].Id;

    private static (int Succeeded, int Failed, int Running, int Cancelled, DateTimeOffset? EndedAt) GetProgress(
        Story story
    ) => story.Job.Backfill is { } b ? (b.Succeeded, b.Failed, b.Running, b.Cancelled, b.EndedAt) : default;
}
