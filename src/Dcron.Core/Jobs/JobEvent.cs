using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Nodes;

namespace Dcron.Core.Jobs;

/// <summary>A persisted event of one job. <paramref name="At"/> is the scheduler's time of the decision.</summary>
public abstract record JobEvent(JobId Job, DateTimeOffset At)
{
    /// <summary>The job was created or replaced. Due times up to <c>At</c> belong to the previous definition.</summary>
    public sealed record Put(JobId Job, DateTimeOffset At, JobDefinition Definition, long Revision) : JobEvent(Job, At)
    {
        public bool IsRestoredFromTrash { get; init; }

        /// <summary>The earlier definitions of a restored job.</summary>
        public ImmutableArray<EarlierDefinition> EarlierDefinitions { get; init; } = [];

        /// <summary>The run statistics of a restored job, or null if it never ran.</summary>
        public TrackRecord? RunStatistics { get; init; }

        /// <summary>The job's state from a backup, if it is restored from one.</summary>
        public JobState? RestoredState { get; init; }
    }

    /// <summary>The job's calendars or their content changed. Due times up to <c>At</c> follow the previous
    /// calendars.</summary>
    public sealed record CalendarsChanged(JobId Job, DateTimeOffset At) : JobEvent(Job, At);

    /// <param name="DiscardsOutcomes">The trash keeps no run statistics: another machine may restore the job.</param>
    public sealed record Deleted(JobId Job, DateTimeOffset At, bool DiscardsOutcomes = false) : JobEvent(Job, At);

    /// <summary>The job was paused, or its pause was changed.</summary>
    public sealed record Paused(JobId Job, DateTimeOffset At, string Reason) : JobEvent(Job, At)
    {
        public string By { get; init; } = "";

        public DateTimeOffset? Until { get; init; }

        /// <summary>The ID of the pause rule, or null for the job's own pause.</summary>
        public string? Rule { get; init; }

        /// <summary>As in <see cref="Pause.ByAdministrator"/>.</summary>
        public bool ByAdministrator { get; init; }
    }

    public sealed record Resumed(JobId Job, DateTimeOffset At) : JobEvent(Job, At);

    /// <summary>An execution was created and placed. For a scheduled execution, the cursor advances to its due
    /// time.</summary>
    public sealed record ExecutionPlanned(
        JobId Job,
        DateTimeOffset At,
        ExecutionId Execution,
        Trigger Trigger,
        ImmutableArray<PlannedAttempt> Attempts
    ) : JobEvent(Job, At)
    {
        public bool IgnoresOverlapPolicy { get; init; }

        /// <summary>Null if the run has no overrides.</summary>
        public RunOverrides? Overrides { get; init; }

        /// <summary>The requester of a manual run, or empty if unknown.</summary>
        public string RequestedBy { get; init; } = "";

        /// <summary>As in <see cref="OpenExecution.InPlaceOf"/>.</summary>
        public string? ReplacedSuffix { get; init; }
    }

    /// <summary>The execution's running attempts must stop, and no further ones start.</summary>
    public sealed record ExecutionKilled(JobId Job, DateTimeOffset At, ExecutionId Execution, string Reason)
        : JobEvent(Job, At)
    {
        /// <summary>The only node on which it is killed, or empty for all. Needs storage format 5.</summary>
        public string Node { get; init; } = "";
    }

    /// <summary>One more attempt of an open execution: a retry, or a rerun of a lost one.</summary>
    public sealed record AttemptPlanned(JobId Job, DateTimeOffset At, ExecutionId Execution, PlannedAttempt Attempt)
        : JobEvent(Job, At);

    /// <summary>An attempt that never started is moved off its lost node.</summary>
    /// <param name="Replacement">Null if no node is eligible yet.</param>
    public sealed record AttemptMoved(
        JobId Job,
        DateTimeOffset At,
        AttemptId OriginalAttempt,
        PlannedAttempt? Replacement
    ) : JobEvent(Job, At);

    /// <summary>Skips every due time after <c>After</c> and through <c>Through</c>; the cursor moves there.</summary>
    public sealed record DueTimesSkipped(
        JobId Job,
        DateTimeOffset At,
        DateTimeOffset After,
        DateTimeOffset Through,
        string Reason
    ) : JobEvent(Job, At)
    {
        /// <summary>The dependent jobs to notify.</summary>
        public ImmutableArray<JobId> Dependents { get; init; } = [];

        /// <summary>The latest skipped due times, which the dependent jobs are notified of.</summary>
        public ImmutableArray<DateTimeOffset> NotifiedDueTimes { get; init; } = [];

        /// <summary>True if an outage, a missing node or an overlap caused the skip, rather than a pause, calendar or
        /// edit. The first release did not record this.</summary>
        public bool IsUnintended { get; init; }
    }

    /// <summary>These armed attempts must not start; each is answered by <see cref="AttemptDisarmed"/> or
    /// <see cref="RevocationRefused"/>.</summary>
    public sealed record AttemptsRevoked(
        JobId Job,
        DateTimeOffset At,
        ImmutableArray<AttemptId> Attempts,
        string Reason
    ) : JobEvent(Job, At);

    /// <summary>The attempt has not started and never will.</summary>
    public sealed record AttemptDisarmed(JobId Job, DateTimeOffset At, AttemptId Attempt) : JobEvent(Job, At);

    /// <summary>The revocation came too late: the attempt has started and continues.</summary>
    public sealed record RevocationRefused(JobId Job, DateTimeOffset At, AttemptId Attempt) : JobEvent(Job, At);

    public sealed record AttemptFinished(JobId Job, DateTimeOffset At, AttemptId Attempt, AttemptResult Result)
        : JobEvent(Job, At);

    /// <summary>All attempts of the execution have ended.</summary>
    public sealed record ExecutionEnded(
        JobId Job,
        DateTimeOffset At,
        ExecutionId Execution,
        Outcome Outcome,
        string Reason
    ) : JobEvent(Job, At)
    {
        /// <summary>Whether the execution belongs to a deleted job whose name has been reused.</summary>
        public bool BelongsToDeletedJob { get; init; }

        /// <summary>The dependent jobs to notify.</summary>
        public ImmutableArray<JobId> Dependents { get; init; } = [];
    }

    /// <summary>A due time counts as succeeded, although no command ran. Needs storage format 3.</summary>
    /// <param name="Execution">Records the mark in the history.</param>
    /// <param name="ReplacedSuffix">As in <see cref="OpenExecution.InPlaceOf"/>.</param>
    /// <param name="Reason">The reason as stored in the history.</param>
    public sealed record MarkedSucceeded(
        JobId Job,
        DateTimeOffset At,
        ExecutionId Execution,
        string ReplacedSuffix,
        string RequestedBy,
        string Reason
    ) : JobEvent(Job, At)
    {
        /// <summary>As in <see cref="JobCommand.MarkSucceeded.BackfillId"/>.</summary>
        public string BackfillId { get; init; } = "";

        /// <summary>The dependent jobs to notify.</summary>
        public ImmutableArray<JobId> Dependents { get; init; } = [];
    }

    /// <summary>An execution of an upstream job has ended.</summary>
    /// <param name="Epoch">Identifies the upstream result, with <paramref name="Number"/>. Zero if the upstream job has
    /// no result for this due time.</param>
    public sealed record ParentEnded(
        JobId Job,
        DateTimeOffset At,
        ExecutionId Parent,
        Outcome Outcome,
        long Epoch,
        long Number
    ) : JobEvent(Job, At)
    {
        /// <summary>Why the upstream job was skipped. Null if it was not, or if the first release sent it.</summary>
        public Cause? Cause { get; init; }

        /// <summary>As in <see cref="UndeliveredEnd.Again"/>: whether this skip replaces an earlier result for the same
        /// due time.</summary>
        public bool Again { get; init; }

        /// <summary>Whether this result reopens a skipped due time for evaluation.</summary>
        public bool Revives { get; init; }

        /// <inheritdoc cref="UndeliveredEnd.RanUntilMs"/>
        public long RanUntilMs { get; init; }

        /// <inheritdoc cref="UndeliveredEnd.EndedAtMs"/>
        public long EndedAtMs { get; init; }

        /// <summary>As in <see cref="UndeliveredEnd.Inputs"/>.</summary>
        public RunOverrides? Inputs { get; init; }
    }

    /// <summary>The dependent job has persisted all results up to the sequence number, or no longer exists.</summary>
    public sealed record DependentNotified(JobId Job, DateTimeOffset At, JobId Dependent, long SequenceNumber)
        : JobEvent(Job, At);

    /// <summary>A dependent job was skipped for a due time of its upstream jobs.</summary>
    public sealed record JoinSkipped(JobId Job, DateTimeOffset At, DateTimeOffset Due, string Suffix, string Reason)
        : JobEvent(Job, At)
    {
        /// <summary>The cause to pass on to its own dependent jobs. Null in events of the first release, which did not
        /// notify them.</summary>
        public Cause? Cause { get; init; }

        /// <summary>The dependent jobs to notify.</summary>
        public ImmutableArray<JobId> Dependents { get; init; } = [];

        /// <summary>As in <see cref="UndeliveredEnd.Again"/>: whether this skip replaces an earlier result for the same
        /// due time.</summary>
        public bool Again { get; init; }

        /// <summary>Whether the skip is listed as an execution with the outcome Skipped. Intentional skips are not
        /// listed.</summary>
        public bool IsListedAsExecution => Cause is { Expected: false };

        public ExecutionId Execution => new(Job, Due, Suffix);
    }

    /// <summary>A backfill began. Its due times run a few at a time.</summary>
    public sealed record BackfillBegan(JobId Job, DateTimeOffset At, Backfill Backfill) : JobEvent(Job, At);

    public sealed record BackfillCancelled(JobId Job, DateTimeOffset At) : JobEvent(Job, At);

    /// <summary>Ends the failure count and the pause of a node whose machine is gone. Like independent nodes, it needs
    /// storage format 5.</summary>
    public sealed record NodeFailuresReset(JobId Job, DateTimeOffset At, string Node) : JobEvent(Job, At);

    public sealed record CountersReset(JobId Job, DateTimeOffset At) : JobEvent(Job, At);
}

/// <summary>An attempt with its node and start time.</summary>
/// <param name="Node">The node's name.</param>
/// <param name="On">The process that it is armed on. A restarted node is a different process.</param>
/// <param name="Number">The 1-based attempt number, counted separately for each of the execution's nodes.</param>
public sealed record PlannedAttempt(string Node, Incarnation On, int Number, DateTimeOffset StartAt);
