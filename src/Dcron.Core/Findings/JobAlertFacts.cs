using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;

namespace Dcron.Core.Findings;

/// <summary>A snapshot of one job's inputs for alert evaluation.</summary>
/// <param name="LastOutcomes">As in <see cref="JobState.Last"/>.</param>
public sealed record JobAlertFacts(
    JobDefinition Definition,
    DateTimeOffset CreatedAt,
    DateTimeOffset UpdatedAt,
    LastOutcomeList LastOutcomes
)
{
    private static readonly TimeSpan MaxReportDelay = TimeSpan.FromSeconds(30);

    /// <summary>A watched line's name without its hash. Empty if another job has that name.</summary>
    public string ShortName { get; init; } = "";

    public bool IsPaused { get; init; }

    public bool MayBeKeepAlive { get; init; }

    /// <summary>Null if the job is not paused, or was paused deliberately.</summary>
    public Pause? AutomaticPause { get; init; }

    /// <summary>The due times of unfinished scheduled executions.</summary>
    public ImmutableArray<DateTimeOffset> UnfinishedDueTimes { get; init; } = [];

    public ImmutableArray<ExecutionId> UnfinishedExecutionIds { get; init; } = [];

    /// <summary>Whether enough consecutive executions have failed to raise an alert.</summary>
    public bool HasReachedFailureThreshold { get; init; } = true;

    /// <summary>Input for the <see cref="DefaultDurationLimit"/>. Null if the job has its own limit, or its runs are
    /// unknown.</summary>
    public Durations? DurationStatistics { get; init; }

    /// <summary>As in <see cref="JobView.Problem"/>.</summary>
    public JobProblem? CurrentProblem { get; init; }

    /// <summary>False shortly after a failover, when an ongoing problem may not be detected yet.</summary>
    public bool IsProblemDetectionComplete { get; init; } = true;

    /// <summary>Whether no run can be hung, although problem detection is not complete.</summary>
    public bool IsHangRuledOut { get; init; }

    public ImmutableArray<string> DownstreamJobs { get; init; } = [];

    /// <summary>Failures since the last evaluation, which may be missing from <see cref="LastOutcomes"/>.</summary>
    public ImmutableArray<RunFailure> RecentFailures { get; init; } = [];

    /// <summary>See <see cref="Findings.EarlyFailures"/>.</summary>
    public ImmutableArray<RunFailure> EarlyFailures { get; init; } = [];

    /// <summary>As in <see cref="JobState.NodesToRepair"/>, without retired nodes.</summary>
    public NodesToRepair? NodesToRepair { get; init; }

    /// <inheritdoc cref="JobView.AreMissedNodesRetired"/>
    public bool AreMissedNodesRetired { get; init; }

    /// <inheritdoc cref="RepairedNodes.CoverAllFailures"/>
    public bool AreFailedNodesSettled { get; init; }

    /// <summary>The unfinished runs and the latest finished ones. Empty if they are not known for certain.</summary>
    public ImmutableArray<RunTimes> RunTimings { get; init; } = [];

    /// <summary>The due time that had to finish by the last <see cref="Expectations.DoneBy"/>, or null if there is
    /// none.</summary>
    public DateTimeOffset? SlaDueTime { get; init; }

    /// <summary>For an unpaused per-node crontab line, the first due time that its node has not reported.</summary>
    public DateTimeOffset? FirstUnreportedDueTime { get; init; }

    public JobId Name => Definition.Name;

    /// <summary>True if the node of a per-node line is still uploading its runs from an outage, so
    /// <see cref="LastOutcomes"/> may be outdated.</summary>
    public bool HasReportBacklog(DateTimeOffset now) =>
        now - FirstUnreportedDueTime > MaxReportDelay && !LastOutcomes.Any(end => now - end.At <= MaxReportDelay);
}

/// <summary>A due time that failed, was lost or was skipped unintentionally.</summary>
public sealed record RunFailure(AlertKind Kind, LastOutcome Result, MissReason SkipReason = default)
{
    /// <summary>False if the due time was skipped before it had an execution.</summary>
    public bool HasExecution { get; init; } = true;

    public static RunFailure? FromOutcome(LastOutcome end) =>
        end.Outcome switch
        {
            Outcome.Failed or Outcome.TimedOut when !IsHealthy(end) => new(AlertKind.Failed, end),
            Outcome.Lost => new(AlertKind.Lost, end),
            Outcome.Skipped when StoredReason.Classify(end.Reason) is var reason && !reason.IsIntended() => new(
                FindingCode.ForReason(reason).Missed.Alert!.Value,
                end,
                reason
            ),
            _ => null,
        };

    /// <summary>The latest failure, unless the job has worked since. Kills and intended skips prove nothing.</summary>
    public static RunFailure? FindLatest(LastOutcomeList last) =>
        last.TakeWhile(end => !IsHealthy(end)).Select(FromOutcome).FirstOrDefault(failure => failure is not null);

    public static RunFailure? FromEvent(JobEvent e) =>
        e switch
        {
            JobEvent.ExecutionEnded { Outcome: not Outcome.Succeeded, BelongsToDeletedJob: false } x => FromOutcome(
                new LastOutcome(x.Execution, x.Outcome, x.Reason, x.At)
            ),
            JobEvent.JoinSkipped { IsListedAsExecution: true, Again: false } x => FromOutcome(
                new LastOutcome(x.Execution, Outcome.Skipped, x.Reason, x.At)
            ),
            JobEvent.DueTimesSkipped { IsUnintended: true } x
                when FromOutcome(new(ExecutionId.Scheduled(x.Job, x.Through), Outcome.Skipped, x.Reason, x.At))
                    is { } skip => skip with
            {
                HasExecution = false,
            },
            _ => null,
        };

    internal static bool IsHealthy(LastOutcome end) =>
        end.Outcome == Outcome.Succeeded
        || StoredReason.IsUnmetCondition(end.Reason)
        || (end.Outcome == Outcome.Skipped && StoredReason.Classify(end.Reason) == MissReason.Duplicate);

    internal Finding ToFinding()
    {
        var cause = StoredReason.WithoutDependencyPrefix(Result.Reason);
        var found = JobFindings.FromRuns(Result.Execution.Job, Kind, cause, Result.At, SkipReason);
        return HasExecution ? found with { Execution = Result.Execution } : found;
    }
}

/// <summary>The timings of one execution, for SLA evaluation.</summary>
/// <param name="Outcome">Null while the execution is unfinished.</param>
/// <param name="StartDelay">The start delay, or the delay so far if it has not started. Null if its planned start is
/// unknown, or it will never start.</param>
/// <param name="Duration">The duration of its longest attempt so far. Null if none has started.</param>
/// <param name="FinishedOrObservedAt">When it finished, or when it was observed unfinished.</param>
public sealed record RunTimes(
    ExecutionId Id,
    Outcome? Outcome,
    TimeSpan? StartDelay,
    TimeSpan? Duration,
    DateTimeOffset FinishedOrObservedAt
)
{
    // Starts and results are reported with a short delay.
    private static readonly TimeSpan MaxReportDelay = TimeSpan.FromSeconds(2);

    /// <summary>The timings of the finished runs in a job's history, except those that ended after the facts were
    /// read.</summary>
    public static IEnumerable<RunTimes> FromHistory(
        IEnumerable<ExecutionView> runs,
        JobAlertFacts job,
        DateTimeOffset now
    )
    {
        foreach (var run in runs.Where(run => run.Outcome is not null && run.BelongsToJobCreatedAt(job.CreatedAt)))
        {
            if (job.UnfinishedExecutionIds.Contains(run.Id))
                continue;
            var end = job.LastOutcomes.FirstOrDefault(last => last.Execution == run.Id);
            var times = FromExecution(run, job.Definition, now, end?.ReadyAt);
            // Without its ready time, a run that waited would seem to have started on time.
            var isDelayUnknown = end is null && run.Trigger is Trigger.Manual or Trigger.After;
            yield return isDelayUnknown ? times with { StartDelay = null } : times;
        }
    }

    /// <param name="readyAt">See <see cref="OpenExecution.ReadyAt"/>. The view of a started attempt has the end of its
    /// wait instead.</param>
    public static RunTimes FromExecution(
        ExecutionView run,
        JobDefinition job,
        DateTimeOffset now,
        DateTimeOffset? readyAt = null
    )
    {
        // An attempt on a restarting node may have started or finished without being reported.
        var isReported = run.Outcome is null && run.Attempts.All(attempt => attempt.NodeRestartDeadline is null);
        DateTimeOffset? certain = isReported ? now - MaxReportDelay : null;
        var planned = Instants.Earliest(readyAt, run.Attempts.Min(attempt => attempt.PlannedStartAt));
        var wanted = run.Trigger switch
        {
            // The first node's start offset does not count as a delay. A start planned beyond the jitter, such as a
            // catch-up run, is late by the excess.
            Trigger.Schedule or Trigger.CatchUp when job.HasNodeOffsets => Instants.Earliest(
                planned,
                run.Id.Due + job.Jitter
            ),
            Trigger.Schedule or Trigger.CatchUp => job.GetPlannedStart(run.Id.Due),
            Trigger.Backfill => null,
            _ => planned ?? run.Attempts.Min(attempt => attempt.PlannedAt),
        };
        return new RunTimes(
            run.Id,
            run.Outcome,
            (run.Attempts.Min(attempt => attempt.StartedAt) ?? certain) - wanted,
            run.Attempts.Max(attempt => (attempt.Result?.FinishedAt ?? certain) - attempt.StartedAt),
            run.Outcome is null ? now : run.Attempts.Max(attempt => attempt.Result?.FinishedAt) ?? run.Id.Due
        );
    }
}
