using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Nodes;

namespace Dcron.Core.Jobs;

/// <summary>The scheduler's persisted state of a job: its definition and its progress.</summary>
public sealed partial record JobState
{
    /// <summary>How many last outcomes are kept for display.</summary>
    public const int MaxLastOutcomes = 5;

    public required JobDefinition Definition { get; init; }

    /// <summary>Increases by one with every change of the definition.</summary>
    public required long Revision { get; init; }

    /// <summary>The most recent earlier definitions, newest first.</summary>
    public ImmutableArray<EarlierDefinition> EarlierDefinitions { get; init; } = [];

    public required DateTimeOffset CreatedAt { get; init; }
    public required DateTimeOffset UpdatedAt { get; init; }

    /// <summary>Null if the job is not paused.</summary>
    public Pause? Pause { get; init; }

    /// <summary>A deleted job is kept only until its open executions have ended.</summary>
    public bool Deleted { get; init; }

    /// <summary>Every due time up to here is settled or has an execution.</summary>
    public required DateTimeOffset Cursor { get; init; }

    /// <summary>
    /// The latest due time of the schedule that is known to have started. The cursor does not go back before it.
    /// </summary>
    public DateTimeOffset StartedThrough { get; init; } = DateTimeOffset.MinValue;

    /// <summary>
    /// Due times that ended early and must never be planned again. They are after the cursor because a revocation came
    /// too late, or were killed before they were due.
    /// </summary>
    public ImmutableArray<DateTimeOffset> EndedAhead { get; init; } = [];

    public ImmutableArray<OpenExecution> Open { get; init; } = [];

    /// <summary>The latest outcomes with their details, newest first.</summary>
    public ImmutableArray<LastOutcome> Last { get; init; } = [];

    /// <summary>A longer list of outcomes than <see cref="Last"/>, without details.</summary>
    public RecentOutcomes Recent { get; init; } = RecentOutcomes.None;

    /// <summary>
    /// Executions that failed, timed out or were lost, after their last retry, since the last success.
    /// </summary>
    /// <remarks>Resuming a job with <see cref="JobDefinition.PauseAfterFailures"/> also resets it.</remarks>
    public int ConsecutiveFailures { get; init; }

    public Counters Counters { get; init; } = Counters.None;

    /// <summary>Recent manual runs, newest first, kept to deduplicate repeated requests.</summary>
    public ImmutableArray<RecentRun> RecentRuns { get; init; } = [];

    /// <summary>The planning rate, which the runaway guard checks.</summary>
    public JobRate Rate { get; init; } = JobRate.None;

    /// <summary>The node of the last attempt. Kept only for round-robin placement.</summary>
    public string LastNode { get; init; } = "";

    public JobId Name => Definition.Name;

    /// <summary>Returns the state with its definition bound to these calendars.</summary>
    public JobState BindCalendars(CalendarCatalogue calendars)
    {
        var bound = Definition.BindCalendars(calendars);
        return ReferenceEquals(bound, Definition) ? this : this with { Definition = bound };
    }

    /// <summary>
    /// Nothing is planned while a revocation is unconfirmed, because the executor's reply determines what is still due.
    /// </summary>
    public bool IsRevoking => HasAttempt(AttemptPhase.Revoking);

    /// <summary>
    /// Whether any open attempt is in this phase. It is called for every job on each change, so it allocates nothing.
    /// </summary>
    internal bool HasAttempt(AttemptPhase phase)
    {
        foreach (var execution in Open)
        foreach (var attempt in execution.Attempts)
            if (attempt.Phase == phase)
                return true;
        return false;
    }

    public OpenExecution? Find(ExecutionId id)
    {
        foreach (var execution in Open)
            if (execution.Id == id)
                return execution;
        return null;
    }

    /// <summary>
    /// The next due time without an execution. Null if there is none, or the job is paused or deleted.
    /// </summary>
    public DateTimeOffset? NextDue => Pause is not null || Deleted ? null : NextUnsettled;

    /// <summary>Like <see cref="NextDue"/>, but also for a paused or deleted job.</summary>
    internal DateTimeOffset? NextUnsettled
    {
        get
        {
            // A per-node line is planned by its node.
            if (Definition.IsLocal)
                return null;
            var due = Definition.NextDue(Cursor);
            while (due is { } at && IsPlanned(at))
                due = Definition.NextDue(at);
            return due;
        }
    }

    /// <summary>
    /// The due times after the cursor that must not be planned, because they have or had an execution.
    /// </summary>
    internal IEnumerable<DateTimeOffset> PlannedDueTimes =>
        Open.Where(o => o.IsScheduled && o.Due > Cursor).Select(o => o.Due).Concat(EndedAhead);

    /// <summary>Whether the execution belongs to an earlier, deleted job with this name.</summary>
    internal bool IsOrphan(OpenExecution open) => open.Withdrawn && open.Due <= CreatedAt;

    /// <summary>Whether the execution is open and belongs to an earlier job of this name.</summary>
    public bool IsOrphan(ExecutionId id) => Find(id) is { } open && IsOrphan(open);

    internal bool IsPlanned(DateTimeOffset due)
    {
        foreach (var open in Open)
            if (open.Due == due && open.IsScheduled)
                return true;
        return EndedAhead.Contains(due);
    }
}

public sealed record LastOutcome(ExecutionId Execution, Outcome Outcome, string Reason, DateTimeOffset At);

/// <summary>An execution with at least one attempt that has not ended.</summary>
/// <param name="Revision">The revision of the definition that it was planned with.</param>
public sealed record OpenExecution(ExecutionId Id, Trigger Trigger, long Revision, ImmutableArray<OpenAttempt> Attempts)
{
    /// <summary>
    /// Whether an edit, pause or deletion moved the cursor back before its due time. Its pending attempts never start,
    /// and if none has started, it is dropped without a record.
    /// </summary>
    public bool Withdrawn { get; init; }

    /// <summary>Whether the run ignores the overlap policy.</summary>
    public bool Forced { get; init; }

    /// <summary>Null if the run has no overrides.</summary>
    public RunOverrides? Overrides { get; init; }

    /// <summary>
    /// Inputs from upstream jobs, if any. They are kept for dependent jobs, whether or not this job declares them.
    /// </summary>
    public RunOverrides? ChainInputs { get; init; }

    /// <summary>The requester of a manual run, or empty if unknown.</summary>
    public string By { get; init; } = "";

    /// <summary>
    /// The suffix of the execution with the same due time that this one replaces for dependent jobs. Set for a rerun
    /// and the runs that it triggers. Null for the first execution of a due time.
    /// </summary>
    public string? InPlaceOf { get; init; }

    /// <summary>
    /// Why the execution was killed, or null if it was not. A killed execution starts no further attempts.
    /// </summary>
    public string? KillReason { get; init; }

    public DateTimeOffset Due => Id.Due;

    public bool IsScheduled => Trigger is Trigger.Schedule or Trigger.CatchUp;

    /// <summary>Whether a user requested this run, for now or for a past due time.</summary>
    public bool IsManual => Trigger == Trigger.Manual || (Trigger == Trigger.Backfill && InPlaceOf is not null);

    /// <summary>Whether a pause cancels its pending attempts. Manual runs are exempt.</summary>
    public bool StopsWithPause => !IsManual;

    public OpenAttempt? Find(AttemptId id)
    {
        foreach (var attempt in Attempts)
            if (attempt.Id == id)
                return attempt;
        return null;
    }
}

public enum AttemptPhase
{
    /// <summary>Sent, or about to be sent, to its executor.</summary>
    Armed = 1,

    /// <summary>A revocation was sent, and the executor has not replied.</summary>
    Revoking = 2,

    /// <summary>It has no node, because its node was lost before the start or it is waiting for its turn.</summary>
    Unplaced = 3,

    /// <summary>Revoked before it started.</summary>
    Disarmed = 4,

    Ended = 5,
}

/// <param name="On">The process it is armed on.</param>
/// <param name="Result">Null until the attempt has ended.</param>
public sealed record OpenAttempt(
    AttemptId Id,
    Incarnation On,
    DateTimeOffset StartAt,
    AttemptPhase Phase,
    AttemptResult? Result
)
{
    /// <summary>When its node was chosen, or null if unknown.</summary>
    public DateTimeOffset? PlannedAt { get; init; }

    public bool IsFinished => Phase is AttemptPhase.Disarmed or AttemptPhase.Ended;

    /// <summary>Whether the attempt is finished and is known not to have started.</summary>
    public bool NeverStarted => Phase == AttemptPhase.Disarmed || Result is { Outcome: Outcome.Skipped };
}
