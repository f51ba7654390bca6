using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;

namespace Dcron.Core.Alerts;

/// <summary>All that alerts go by of one job at one moment.</summary>
/// <param name="Last">As in <see cref="JobState.Last"/>.</param>
public sealed record JobAlertFacts(JobDefinition Definition, DateTimeOffset CreatedAt, DateTimeOffset UpdatedAt, ImmutableArray<LastOutcome> Last)
{
    private static readonly TimeSpan ReportWithin = TimeSpan.FromSeconds(30);

    /// <inheritdoc cref="Alert.ShortName"/>
    public string ShortName { get; init; } = "";

    public bool IsPaused { get; init; }

    /// <summary>Null: it is not paused, or somebody meant it to be.</summary>
    public Pause? AutomaticPause { get; init; }

    /// <summary>Of the unfinished executions that its schedule started.</summary>
    public ImmutableArray<DateTimeOffset> OpenDueTimes { get; init; } = [];

    public ImmutableArray<ExecutionId> Open { get; init; } = [];

    /// <summary>Whether enough executions in a row have failed for an alert.</summary>
    public bool ReachesThreshold { get; init; } = true;

    /// <summary>For the <see cref="DurationRecord"/>. Null: the job has its own limit, or its runs are not known.</summary>
    public Durations? Durations { get; init; }

    /// <summary>As in <see cref="JobView.Problem"/>.</summary>
    public JobProblem? Problem { get; init; }

    /// <summary>False shortly after a failover, when a problem that continues may not have been detected again yet.</summary>
    public bool IsSettled { get; init; } = true;

    public ImmutableArray<string> Downstream { get; init; } = [];

    /// <summary>What went wrong since the last look, which <see cref="Last"/> may not have, or no longer.</summary>
    public ImmutableArray<Setback> Setbacks { get; init; } = [];

    /// <summary>The open ones and the latest that are over; none where they are not known for certain.</summary>
    public ImmutableArray<RunTimes> Runs { get; init; } = [];

    /// <summary>The due time that had to be done by the last <see cref="Expectations.DoneBy"/>; null: there is none.</summary>
    public DateTimeOffset? Owed { get; init; }

    /// <summary>Of a plain crontab line that is not paused: the first due time that its node has not reported.</summary>
    public DateTimeOffset? FirstUnreported { get; init; }

    public JobId Name => Definition.Name;

    /// <summary>The job was failing when it was deleted, and has no result since it came back from the trash.</summary>
    public Setback? RestoredFailure => Setback.LatestVerdict(Last) is { } end && end.At < CreatedAt ? Setback.Of(end) : null;

    /// <summary>Its node has reported only a part of an outage, so <see cref="Last"/> may be outdated.</summary>
    public bool IsCatchingUp(DateTimeOffset now) => now - FirstUnreported > ReportWithin && !Last.Any(end => now - end.At <= ReportWithin);
}

/// <summary>A due time that did not succeed, and nobody meant it so.</summary>
/// <param name="IsExecution">False: it was skipped before it had one.</param>
public sealed record Setback(AlertKind Kind, LastOutcome End, bool IsExecution = true)
{
    /// <summary>Of a skip.</summary>
    public MissReason Reason { get; init; }

    public string Cause => StoredReason.WithoutDependencyPrefix(End.Reason);

    public static Setback? Of(LastOutcome end) => end.Outcome switch
    {
        Outcome.Failed or Outcome.TimedOut => new Setback(AlertKind.Failed, end),
        Outcome.Lost => new Setback(AlertKind.Lost, end),
        Outcome.Skipped when StoredReason.Classify(end.Reason) is var reason && !reason.IsIntended() =>
            new Setback(reason == MissReason.NoNode ? AlertKind.NoNode : AlertKind.Skipped, end) { Reason = reason },
        _ => null,
    };

    /// <summary>The latest success or setback. A kill or an intended skip says nothing about whether the job works.</summary>
    public static LastOutcome? LatestVerdict(ImmutableArray<LastOutcome> last) =>
        last.FirstOrDefault(end => end.Outcome == Outcome.Succeeded || Of(end) is not null);

    public static Setback? Of(JobEvent e) => e switch
    {
        JobEvent.ExecutionEnded { Outcome: not Outcome.Succeeded, IsOrphan: false } x => Of(new LastOutcome(x.Execution, x.Outcome, x.Reason, x.At)),
        JobEvent.JoinSkipped { IsExecution: true, Again: false } x => Of(new LastOutcome(x.Execution, Outcome.Skipped, x.Reason, x.At)),
        JobEvent.DueTimesSkipped { Unintended: true } x
            when Of(new LastOutcome(ExecutionId.Scheduled(x.Job, x.Through), Outcome.Skipped, x.Reason, x.At)) is { } skip => skip with { IsExecution = false },
        _ => null,
    };
}

/// <summary>What expectations go by of one execution.</summary>
/// <param name="Outcome">Null: it is open.</param>
/// <param name="Delay">How late it started, or is by now; null: it was not to start at any time, or never will.</param>
/// <param name="Length">Of its longest attempt, so far; null: none has started.</param>
/// <param name="SeenAt">When it ended, or was seen open.</param>
public sealed record RunTimes(ExecutionId Id, Outcome? Outcome, TimeSpan? Delay, TimeSpan? Length, DateTimeOffset SeenAt)
{
    // Starts and ends are reported a moment after they happen.
    private static readonly TimeSpan ReportWithin = TimeSpan.FromSeconds(2);

    public static RunTimes Of(ExecutionView run, JobDefinition job, DateTimeOffset now)
    {
        // An awaited attempt may have started, and may have ended, without a report.
        DateTimeOffset? certain = run.Outcome is null && run.Attempts.All(attempt => attempt.AwaitedUntil is null) ? now - ReportWithin : null;
        var wanted = run.Trigger switch
        {
            // The offset of the first node is no delay. A start that was planned beyond the jitter, as for a catch-up, is late by the excess.
            Trigger.Schedule or Trigger.CatchUp when job.HasNodeOffsets =>
                Instants.Earliest(run.Attempts.Min(attempt => attempt.StartAt), run.Id.Due + job.Jitter),
            Trigger.Schedule or Trigger.CatchUp => job.StartOf(run.Id.Due),
            Trigger.Backfill => null,
            _ => run.Attempts.Min(attempt => attempt.StartAt ?? attempt.PlannedAt),
        };
        return new RunTimes(
            run.Id,
            run.Outcome,
            (run.Attempts.Min(attempt => attempt.StartedAt) ?? certain) - wanted,
            run.Attempts.Max(attempt => (attempt.Result?.FinishedAt ?? certain) - attempt.StartedAt),
            run.Outcome is null ? now : run.Attempts.Max(attempt => attempt.Result?.FinishedAt) ?? run.Id.Due);
    }
}
