using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;

namespace Dcron.Core.Tests.Rules;

/// <summary>Planning and placement of a job under a concurrency limit.</summary>
public sealed class LimitedJobsSpec
{
    private static readonly SlotLimits OneDbSlot = new(0, [(new JobLabel("pool", "db"), 1)]);
    private static readonly JobDefinition LimitedJob = Story.Definition("@every 60s") with
    {
        Labels = Story.Definition("@every 60s").Labels.Add("pool", "db"),
    };

    [Fact]
    public void A_limited_job_is_not_armed_ahead_and_waits_for_a_slot_at_its_due_time()
    {
        var story = CreateStory(LimitedJob);
        Assert.Equal(Story.Noon.AddSeconds(60), story.WakeAt);
        Assert.Empty(story.At(59).Plan().Job.Open);

        var attempt = story.At(60).Plan().Job.Open.Single().Attempts.Single();

        Assert.Equal(AttemptPhase.Unplaced, attempt.Phase);
        Assert.Equal(
            "waiting for a slot under the concurrency limit pool=db",
            PendingPlacement.WhyUnplaced(story.Job, story.PlanningContext, story.Job.Open.Single(), attempt)
        );
        Assert.Equal(
            new JobSlots(
                LimitedJob.Name,
                ["pool=db"],
                0,
                0,
                [new SlotRequest(attempt.Id, Story.Noon.AddSeconds(60), 1)]
            ),
            story.Slots.UpdateUsage(LimitedJob.Name, story.Job, story.PlanningContext)
        );
        Assert.Null(story.Slots.UpdateUsage(LimitedJob.Name, story.Job, story.PlanningContext));
    }

    [Fact]
    public void Is_placed_when_granted_a_slot_and_holds_it_until_finished()
    {
        var story = CreateStory(LimitedJob);
        var waiting = story.At(60).Plan().Job.Open.Single().Attempts.Single();
        story.Slots.GrantSlot(waiting.Id);
        story.Plan();
        story.Slots.ClearGrants();

        var placed = story.Job.Open.Single().Attempts.Single();
        Assert.Equal(("a", AttemptPhase.Armed), (placed.Id.Node, placed.Phase));
        Assert.Equal(1, story.Slots.UpdateUsage(LimitedJob.Name, story.Job, story.PlanningContext)?.UsedSlots);
        story.Finish(placed.Id, Outcome.Succeeded);
        Assert.Equal(0, story.Slots.UpdateUsage(LimitedJob.Name, story.Job, story.PlanningContext)?.UsedSlots);
    }

    [Fact]
    public void Waits_indefinitely_for_a_slot_but_not_for_a_node()
    {
        var story = CreateStory(LimitedJob);
        story.At(60).Plan();
        for (var t = 61; t <= 110; t++)
        {
            story.At(t).Plan();
            story.Slots.UpdateUsage(LimitedJob.Name, story.Job, story.PlanningContext);
        }

        Assert.Empty(story.EndedExecutions);
        story.Nodes.Clear();
        Assert.Empty(story.At(119).Plan().EndedExecutions);
        Assert.Equal(Outcome.Skipped, Assert.Single(story.At(120.1).Plan().EndedExecutions).Outcome);
    }

    [Fact]
    public void A_retry_keeps_the_slot()
    {
        var story = CreateStory(LimitedJob with { Retry = RetryPolicy.None with { Attempts = 2 } });
        var waiting = story.At(60).Plan().Job.Open.Single().Attempts.Single();
        story.Slots.GrantSlot(waiting.Id);
        story.Plan();
        story.Slots.ClearGrants();
        story.Slots.UpdateUsage(LimitedJob.Name, story.Job, story.PlanningContext);

        story.Finish(story.FirstAttempt(60), Outcome.Failed);

        Assert.Null(story.Slots.UpdateUsage(LimitedJob.Name, story.Job, story.PlanningContext));
    }

    [Fact]
    public void A_manual_run_also_waits_for_a_slot()
    {
        var story = CreateStory(LimitedJob);

        Assert.IsType<JobReply.RunAccepted>(story.At(5).Run("m1"));

        Assert.Equal(AttemptPhase.Unplaced, story.Plan().Job.Open.Single().Attempts.Single().Phase);
    }

    [Fact]
    public void Jobs_without_the_label_are_not_limited()
    {
        var story = CreateStory(Story.Definition("@every 60s"));

        Assert.Equal([60.0], story.At(50).Plan().OpenDueTimes);
        Assert.Null(story.Slots.UpdateUsage(story.Job.Name, story.Job, story.PlanningContext));
    }

    [Fact]
    public void A_pause_removes_the_job_from_the_slot_queue()
    {
        var story = CreateStory(LimitedJob);
        story.At(60).Plan();
        story.Slots.UpdateUsage(LimitedJob.Name, story.Job, story.PlanningContext);
        story.At(61).Pause();

        Assert.Empty(story.Job.Open);
        Assert.Empty(story.Slots.UpdateUsage(LimitedJob.Name, story.Job, story.PlanningContext)!.WaitingRequests);
    }

    // Jitter can reorder starts, and a late start must not block the executions after it.
    [Fact]
    public void Loses_no_execution_when_the_jitter_exceeds_the_interval()
    {
        var story = CreateStory(
            LimitedJob with
            {
                Jitter = TimeSpan.FromMinutes(5),
                Misfire = new MisfirePolicy(CatchUp.Skip, TimeSpan.Zero),
            }
        );
        for (var t = 1; t <= 1500; t++)
        {
            story.At(t).Plan();
            foreach (
                var request in story
                    .Slots.UpdateUsage(LimitedJob.Name, story.Job, story.PlanningContext)
                    ?.WaitingRequests
                    ?? []
            )
                Assert.True(request.StartAt <= story.Now);
        }

        Assert.Empty(story.Skips);
        Assert.Equal(25, story.Planned.Count());
        Assert.All(story.Job.Open, open =>
            Assert.Equal(story.Job.Definition.GetPlannedStart(open.Due), open.Attempts[0].StartAt)
        );
    }

    [Fact]
    public void Does_not_wake_up_before_its_jittered_start()
    {
        var story = CreateStory(
            LimitedJob with
            {
                Schedule = Story.Definition("@every 1h").Schedule,
                Jitter = TimeSpan.FromMinutes(5),
            }
        );
        var start = story.At(3600).Plan().Job.Open.Single().Attempts.Single().StartAt;
        Assert.InRange(start, Story.Noon.AddSeconds(3602), Story.Noon.AddSeconds(3900));

        Assert.Equal(start, story.WakeAt);
        story.At(Story.Seconds(start)).Plan();
        Assert.Single(story.Slots.UpdateUsage(LimitedJob.Name, story.Job, story.PlanningContext)!.WaitingRequests);
        Assert.Equal(start.AddSeconds(1), story.WakeAt);
    }

    [Fact]
    public void Clears_the_slot_request_when_the_attempt_is_placed()
    {
        var story = CreateStory(LimitedJob);
        var waiting = story.At(60).Plan().Job.Open.Single().Attempts.Single();
        story.Slots.UpdateUsage(LimitedJob.Name, story.Job, story.PlanningContext);
        Assert.NotNull(story.Slots.GetLastRequestTime(waiting.Id));

        story.Slots.GrantSlot(waiting.Id);
        story.Plan();
        story.Slots.ClearGrants();
        story.Slots.UpdateUsage(LimitedJob.Name, story.Job, story.PlanningContext);

        Assert.Null(story.Slots.GetLastRequestTime(waiting.Id));
    }

    [Fact]
    public void Clears_only_the_slot_request_of_an_execution_that_ends_without_a_slot()
    {
        var story = CreateStory(LimitedJob);
        story.At(1).Run("m1");
        story.At(2).Run("m2");
        var waiting = story.Job.Open.Select(open => open.Attempts.Single().Id).ToList();
        story.Slots.UpdateUsage(LimitedJob.Name, story.Job, story.PlanningContext);

        story.Send(new JobCommand.Kill(waiting[0].Execution, "killed"));
        story.Slots.UpdateUsage(LimitedJob.Name, story.Job, story.PlanningContext);

        Assert.Equal([null, Story.Noon.AddSeconds(2)], waiting.Select(story.Slots.GetLastRequestTime));
    }

    [Fact]
    public void At_most_a_thousand_executions_wait_for_a_slot()
    {
        var story = CreateStory(LimitedJob with { Schedule = Story.Definition("@every 1s").Schedule });
        for (var t = 1; t <= 1005; t++)
            story.At(t).Plan();

        Assert.Equal(1000, story.Job.Open.Length);
        Assert.All(story.Skips, skip =>
            Assert.Equal("1000 executions of the job wait already, and no more may", skip.Reason)
        );
        Assert.Equal(5, story.Skips.Count());
        Assert.IsType<JobReply.Refused>(story.Run("m1"));
    }

    // Nothing is placed until the revocation is confirmed, so a slot granted before then would be wasted.
    [Fact]
    public void Requests_no_slot_during_a_revocation()
    {
        var story = CreateStory(LimitedJob);
        var first = story.At(60).Plan().Job.Open.Single().Attempts.Single();
        story.Slots.GrantSlot(first.Id);
        story.Plan();
        story.Slots.ClearGrants();
        story.At(61).Put(LimitedJob with { Timeout = TimeSpan.FromMinutes(1) });
        Assert.True(story.Job.IsRevoking);
        story.At(62).Run("m1");

        Assert.Equal(
            (1, 0),
            story.Slots.UpdateUsage(LimitedJob.Name, story.Job, story.PlanningContext) is { } slots
                ? (slots.UsedSlots, slots.WaitingRequests.Length)
                : default
        );
    }

    private static Story CreateStory(JobDefinition job)
    {
        var story = new Story { Slots = new SlotState(OneDbSlot) };
        story.Put(job);
        return story;
    }
}
