using System.Collections.Immutable;
using Dcron.Actors.Wire;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Rules;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Builds the client views of jobs and open executions.</summary>
internal static class JobViews
{
    private const int NextShown = 5;
    private const int WaitingShown = 10;

    // Larger overrides are omitted from job views, because a thousand open runs with large overrides would not fit in a message. A query for the execution itself includes them.
    private const int MaxOverrides = 1000;

    public static JobView Of(JobState job, Partition partition, DateTimeOffset now)
    {
        var fault = partition.Quarantine.FaultOf(job.Name);
        // Start from the clock rather than the cursor: to a user, an armed due time is still upcoming.
        var after = job.CooldownUntil is { } until && until > now ? until.AddTicks(-1) : now;
        var (next, excluded) = job.Pause is null && fault is null ? DueTimes.Coming(job.Definition, after, NextShown) : ([], []);
        return new JobView(
            job.Definition, job.Revision, job.CreatedAt, job.UpdatedAt, job.Pause, job.Cursor, next, OpenOf(job, partition, now), job.Last)
        {
            Counters = job.Counters,
            Recent = job.Recent,
            ConsecutiveFailures = job.ConsecutiveFailures,
            Problem = partition.Outcomes.ProblemOf(job, now),
            Alerts = partition.Alerts.Of(job),
            NextExcluded = excluded,
            CooldownUntil = job.CooldownUntil,
            Fault = fault,
            Followers = partition.Followers.GetValueOrDefault(job.Name, []),
            Waiting = job.FollowerInbox.Joins.IsEmpty ? [] : WaitingOf(job),
            Backfill = job.Backfill,
        };
    }

    public static ImmutableArray<ExecutionView> OpenOf(JobState job, Partition partition, DateTimeOffset now) => ImmutableArray.CreateRange(
        job.Open, static (open, of) => Shorten(Of(of.job, open, of.partition, of.now)), (job, partition, now));

    /// <summary>Builds the view of an execution whose attempts all have a result.</summary>
    public static ExecutionView OfEnded(OpenExecution ended)
    {
        var view = Of(ended, ImmutableArray.CreateRange(
            ended.Attempts, a => new AttemptView(a.Id, AttemptState.Ended, a.StartAt, a.Result!.StartedAt, a.Result) { PlannedAt = a.PlannedAt }));
        return Shorten(view with { Request = RunRequests.Of(ended) ?? RunRequest.None });
    }

    public static ExecutionView Of(JobState job, OpenExecution open, Partition partition, DateTimeOffset now) =>
        Of(open, ImmutableArray.CreateRange(
            open.Attempts, static (attempt, of) => Of(of.job, of.open, attempt, of.partition, of.now), (job, open, partition, now)));

    private static ExecutionView Of(OpenExecution open, ImmutableArray<AttemptView> attempts) =>
        new(open.Id, open.Trigger, open.Revision, attempts)
        {
            Reason = open.KillReason ?? "",
            // InPlaceOf is shown only after the execution has ended.
            Request = RunRequests.Of(open) is { } asked ? asked with { InPlaceOf = null } : RunRequest.None,
        };

    private static ImmutableArray<WaitingJoin> WaitingOf(JobState job) =>
        [.. job.FollowerInbox.Joins.Where(j => !j.Settled).TakeLast(WaitingShown).Select(j => new WaitingJoin(j.Due, j.Suffix, j.Ends, Joins.Missing(job, j)))];

    private static ExecutionView Shorten(ExecutionView open) =>
        !open.Request.Overrides.IsEmpty && MessageSize.Of(open.Request.Overrides) > MaxOverrides
            ? open with { Request = open.Request with { Overrides = RunOverrides.Omitted } }
            : open;

    private const string Unreported = "its node is not connected, and reports the result when it returns";

    private const string InDoubt = "its node is down and the attempt may or may not have started: waiting for the node to return and report";

    public static AttemptView Of(JobState job, OpenExecution open, OpenAttempt attempt, Partition partition, DateTimeOffset now)
    {
        DateTimeOffset? started = partition.Started.TryGetValue(attempt.Id, out var at) ? at : attempt.Result?.StartedAt;
        var waits = started is null ? OverlapRules.WhyItWaits(job, open, attempt, now) : null;
        var state = attempt.Phase switch
        {
            AttemptPhase.Armed when started is not null => AttemptState.Running,
            AttemptPhase.Armed or AttemptPhase.Unplaced when waits is not null => AttemptState.Waiting,
            AttemptPhase.Armed => AttemptState.Armed,
            AttemptPhase.Revoking => AttemptState.Revoking,
            AttemptPhase.Unplaced => AttemptState.Unplaced,
            AttemptPhase.Disarmed or AttemptPhase.Ended => AttemptState.Ended,
            _ => throw new InvalidOperationException($"Unknown attempt phase {attempt.Phase}."),
        };
        var awaited = attempt.Phase is AttemptPhase.Armed or AttemptPhase.Revoking ? partition.AwaitedUntil(attempt.On) : null;
        return new AttemptView(attempt.Id, state, attempt.StartAt, started, attempt.Result)
        {
            Reason = GetReason(),
            PlannedAt = attempt.PlannedAt,
            AwaitedUntil = awaited,
        };

        string GetReason()
        {
            if (awaited is { } until) return $"node {attempt.Id.Node} is away; the attempt is awaited until {Instants.Text(until)}";
            if (waits is not null) return waits;
            if (attempt.Phase == AttemptPhase.Unplaced) return PendingPlacement.Why(job, partition.Context(now), open, attempt);
            if (attempt.Phase == AttemptPhase.Armed && started is null && partition.UncertainNodes.IsAbout(attempt.On)) return InDoubt;
            if (job.Definition.IsLocal && !attempt.IsOver && !partition.Crontabs.HasDeclared(attempt.Id.Node)) return Unreported;
            return "";
        }
    }
}
