using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Health;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Tests.Rules;

namespace Dcron.Core.Tests.Health;

/// <summary>The job is due every minute, and its run due at 60 s has not started.</summary>
public sealed class OutcomeCheckSpec
{
    [Theory]
    [InlineData(74, AttemptPhase.Armed, false, null)]
    [InlineData(75, AttemptPhase.Armed, false, MissReason.NotStarted)]
    [InlineData(239, AttemptPhase.Armed, true, null)]
    [InlineData(240, AttemptPhase.Armed, true, MissReason.NotStarted)]
    [InlineData(239, AttemptPhase.Unplaced, false, null)]
    [InlineData(240, AttemptPhase.Unplaced, false, MissReason.LimitFull)]
    public void Reports_a_run_that_has_waited_in_a_queue_or_for_a_slot_for_three_due_times(
        int now,
        AttemptPhase phase,
        bool isInQueue,
        MissReason? expected
    )
    {
        var job = Story.Create(Story.Definition("* * * * *")).At(50).Plan().Job;
        var open = Assert.Single(job.Open);
        job = job with { Open = [open with { Attempts = [open.Attempts[0] with { Phase = phase }] }] };

        var problem = OutcomeCheck.FindProblem(
            job,
            new Context(Story.Noon.AddSeconds(now), isInQueue),
            late: TimeSpan.FromSeconds(15)
        );

        Assert.Equal(expected, problem?.Reason);
    }

    // A dependent job gets its due times out of order if its parent's runs overlap or are rerun.
    [Theory]
    [InlineData(40, 614, null)]
    [InlineData(40, 615, 600)]
    [InlineData(120, 614, 60)]
    public void A_run_may_wait_for_the_retry_of_a_later_due_time_unless_it_was_overtaken_or_the_retry_is_late(
        int otherPlannedAt,
        int now,
        int? lateSince
    )
    {
        var job = Story.Create(Story.Definition("* * * * *") with { Overlap = OverlapPolicy.Queue }).At(50).Plan().Job;
        var queued = Assert.Single(job.Open);
        var first = queued.Attempts[0];
        var later = queued.Id with { Due = queued.Due.AddMinutes(1) };
        var planned = Story.Noon.AddSeconds(otherPlannedAt);
        var failed = new OpenAttempt(new(later, first.Id.Node, 1), first.On, planned, AttemptPhase.Ended, null)
        {
            PlannedAt = planned,
        };
        var retry = first with { Id = new(later, first.Id.Node, 2), StartAt = Story.Noon.AddSeconds(600) };
        job = job with { Open = [queued, queued with { Id = later, Attempts = [failed, retry] }] };

        var problem = OutcomeCheck.FindProblem(
            job,
            new Context(Story.Noon.AddSeconds(now), IsQueued: false),
            late: TimeSpan.FromSeconds(15)
        );

        Assert.Equal(lateSince, (problem?.Since - Story.Noon)?.TotalSeconds);
    }

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, MissReason.NotStarted)]
    public void A_run_that_is_only_presumed_started_has_not_overtaken_the_queue(
        bool isStillQueued,
        MissReason? expected
    )
    {
        var job = Story.Create(Story.Definition("* * * * *") with { Overlap = OverlapPolicy.Queue }).At(50).Plan().Job;
        var queued = Assert.Single(job.Open);
        var first = queued.Attempts[0];
        var later = queued.Id with { Due = queued.Due.AddMinutes(1) };
        var presumed = queued with
        {
            Id = later,
            Attempts = [first with { Id = new(later, first.Id.Node, 1), StartAt = later.Due }],
        };
        job = job with
        {
            Open = isStillQueued ? [queued, presumed] : [queued],
            StartedThrough = later.Due,
            Last = [new(queued.Id with { Due = Story.Noon }, Outcome.Succeeded, "", Story.Noon.AddSeconds(145))],
        };

        var problem = OutcomeCheck.FindProblem(
            job,
            new Context(Story.Noon.AddSeconds(150), IsQueued: false),
            late: TimeSpan.FromSeconds(15)
        );

        Assert.Equal(expected, problem?.Reason);
    }

    private sealed record Context(DateTimeOffset Now, bool IsQueued) : IOutcomeContext
    {
        public DateTimeOffset PlanningHorizon => Now;

        public DateTimeOffset? GetFirstDueTimeAfterCursor(JobState job) => null;

        public DateTimeOffset? FindStartTime(AttemptId attempt) => null;

        public bool IsNodeActive(string node) => true;

        public bool IsInProgressingQueue(string node, SlotPool pool, DateTimeOffset ready) => IsQueued;

        public bool HasConcurrencyLimit(JobDefinition job) => true;

        public DateTimeOffset? GetSlotDeadline(JobDefinition job, DateTimeOffset ready) => null;

        public TimeSpan GetMaxWaitForEligibleNode(JobState job) => TimeSpan.Zero;

        public string? GetInactiveLineReason(JobState job) => null;

        public DateTimeOffset? GetClockSuspensionEnd(string node) => null;

        public string GetWaitReason(JobState job, OpenExecution open, OpenAttempt attempt) => "";

        public bool IsStartInDoubt(JobState job, OpenExecution open, OpenAttempt attempt) => false;
    }
}
