using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Nodes;
using Dcron.Core.Schedules;

namespace Dcron.Core.Jobs;

/// <summary>The scheduler's persisted state of a job: its definition and its progress. <see cref="Apply"/> derives the
/// next state from an event.</summary>
public sealed record JobState
{
    private readonly RareFields rare = RareFields.None;
    private readonly long createdTicks,
        updatedTicks,
        cursorTicks,
        startedThroughTicks;

    /// <summary>How many last outcomes are kept for display.</summary>
    public const int MaxLastOutcomes = 5;

    public required JobDefinition Definition { get; init; }

    /// <summary>Increases by one with every change of the definition.</summary>
    public required long Revision { get; init; }

    /// <summary>The most recent earlier definitions, newest first.</summary>
    public ImmutableArray<EarlierDefinition> EarlierDefinitions
    {
        get => rare.EarlierDefinitions;
        init => rare = value == EarlierDefinitions ? rare : rare with { EarlierDefinitions = value };
    }

    public required DateTimeOffset CreatedAt
    {
        get => new(createdTicks, TimeSpan.Zero);
        init => createdTicks = value.UtcTicks;
    }

    public required DateTimeOffset UpdatedAt
    {
        get => new(updatedTicks, TimeSpan.Zero);
        init => updatedTicks = value.UtcTicks;
    }

    /// <summary>When the job's due times last changed, or null if that is <see cref="UpdatedAt"/>. Kept only for jobs with a
    /// time zone.</summary>
    public DateTimeOffset? ScheduleSince
    {
        get => rare.ScheduleSince.Value;
        init => rare = value == ScheduleSince ? rare : rare with { ScheduleSince = new(value) };
    }

    /// <summary>Null if the job is not paused.</summary>
    public Pause? Pause
    {
        get => rare.Pause;
        init => rare = ReferenceEquals(value, Pause) ? rare : rare with { Pause = value };
    }

    /// <summary>A deleted job is kept only until its open executions have ended.</summary>
    public bool Deleted { get; init; }

    /// <summary>Every due time up to and including this time is settled or has an execution.</summary>
    public required DateTimeOffset Cursor
    {
        get => new(cursorTicks, TimeSpan.Zero);
        init => cursorTicks = value.UtcTicks;
    }

    /// <summary>The latest due time of the schedule that is known to have started. The cursor does not go back before
    /// it.</summary>
    public DateTimeOffset StartedThrough
    {
        get => new(startedThroughTicks, TimeSpan.Zero);
        init => startedThroughTicks = value.UtcTicks;
    }

    /// <summary>Due times whose executions ended early and must never be planned again. Either they lie after the
    /// cursor because a revocation came too late, or they were killed before they were due.</summary>
    public ImmutableArray<DateTimeOffset> EndedAhead
    {
        get => rare.EndedAhead;
        init => rare = value == EndedAhead ? rare : rare with { EndedAhead = value };
    }

    public ImmutableArray<OpenExecution> Open { get; init; } = [];

    /// <summary>The latest outcomes with their details, newest first.</summary>
    public LastOutcomeList Last { get; init; } = [];

    /// <summary>A longer list of outcomes than <see cref="Last"/>, without details.</summary>
    public RecentOutcomes Recent { get; init; } = RecentOutcomes.None;

    /// <summary>Executions that failed, timed out or were lost, after their last retry, since the last
    /// success.</summary>
    /// <remarks>Resuming a job with <see cref="JobDefinition.PauseAfterFailures"/> also resets it.</remarks>
    public int ConsecutiveFailures { get; init; }

    /// <summary>See <see cref="NodeFailures"/>.</summary>
    public ImmutableDictionary<string, int>? FailuresByNode
    {
        get => rare.FailuresByNode;
        init => rare = ReferenceEquals(value, FailuresByNode) ? rare : rare with { FailuresByNode = value };
    }

    public NodesToRepair? NodesToRepair
    {
        get => rare.NodesToRepair;
        init => rare = ReferenceEquals(value, NodesToRepair) ? rare : rare with { NodesToRepair = value };
    }

    /// <summary>See <see cref="RepairedNodes"/>.</summary>
    public ImmutableHashSet<string>? RepairedNodeNames
    {
        get => rare.RepairedNodeNames;
        init => rare = ReferenceEquals(value, RepairedNodeNames) ? rare : rare with { RepairedNodeNames = value };
    }

    public Counters Counters { get; init; } = Counters.None;

    /// <summary>Recent manual runs, newest first, kept to deduplicate repeated requests.</summary>
    public ImmutableArray<RecentRun> RecentRuns
    {
        get => rare.RecentRuns;
        init => rare = value == RecentRuns ? rare : rare with { RecentRuns = value };
    }

    /// <summary>The planning rate, which the runaway guard checks.</summary>
    public JobRate Rate { get; init; } = JobRate.None;

    /// <summary>The node of the last attempt. Kept only for round-robin placement.</summary>
    public string LastNode
    {
        get => rare.LastNode;
        init => rare = value == LastNode ? rare : rare with { LastNode = value };
    }

    /// <summary>The results received from upstream jobs.</summary>
    public DependencyInbox DependentInbox
    {
        get => rare.DependentInbox;
        init => rare = ReferenceEquals(value, DependentInbox) ? rare : rare with { DependentInbox = value };
    }

    /// <summary>The results to deliver to dependent jobs.</summary>
    public ParentOutbox ParentOutbox
    {
        get => rare.ParentOutbox;
        init => rare = ReferenceEquals(value, ParentOutbox) ? rare : rare with { ParentOutbox = value };
    }

    /// <summary>The latest backfill, running or finished. Null if there has been none.</summary>
    public Backfill? Backfill
    {
        get => rare.Backfill;
        init => rare = ReferenceEquals(value, Backfill) ? rare : rare with { Backfill = value };
    }

    /// <summary>When the latest attempt ended, if any. Kept only for jobs with a cooldown, so that the stored state of
    /// other jobs is unchanged.</summary>
    public DateTimeOffset? LastRunEnd
    {
        get => rare.LastRunEnd.Value;
        init => rare = value == LastRunEnd ? rare : rare with { LastRunEnd = new(value) };
    }

    /// <summary>Due times before this are skipped. It is rounded up to a whole second, like due times. Null without a
    /// cooldown or a previous run.</summary>
    public DateTimeOffset? CooldownUntil =>
        LastRunEnd is { } end
            ? TruncateToSecond((end + Definition.Cooldown).AddTicks(TimeSpan.TicksPerSecond - 1))
            : null;

    public JobId Name => Definition.Name;

    /// <summary>The upstream jobs. Empty if the job has its own schedule.</summary>
    public ImmutableArray<JobId> Parents => Definition.Schedule is AfterSchedule after ? after.Jobs : [];

    /// <summary>Returns the state with its definition bound to these calendars.</summary>
    public JobState BindCalendars(CalendarCatalogue calendars)
    {
        var bound = Definition.BindCalendars(calendars);
        return ReferenceEquals(bound, Definition) ? this : this with { Definition = bound };
    }

    /// <summary>Nothing is planned while a revocation is unconfirmed, because the executor's reply determines what is
    /// still due.</summary>
    public bool IsRevoking => HasAttemptInPhase(AttemptPhase.Revoking);

    /// <summary>Whether any open attempt is in this phase. It is called for every job on each change, so it allocates
    /// nothing.</summary>
    public bool HasAttemptInPhase(AttemptPhase phase)
    {
        foreach (var execution in Open)
            if (execution.Attempts.CountInPhase(phase) > 0)
                return true;
        return false;
    }

    public OpenExecution? FindOpenExecution(ExecutionId id)
    {
        foreach (var execution in Open)
            if (execution.Id == id)
                return execution;
        return null;
    }

    /// <summary>The next due time without an execution. Null if none, or if the job is paused or deleted.</summary>
    public DateTimeOffset? NextDue => Pause is not null || Deleted ? null : NextDueIgnoringPause;

    /// <summary>Like <see cref="NextDue"/>, but also for a paused or deleted job.</summary>
    internal DateTimeOffset? NextDueIgnoringPause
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

    /// <summary>Due times after the cursor that must not be planned, because they have or had an execution.</summary>
    internal IEnumerable<DateTimeOffset> PlannedDueTimes =>
        Open.Where(o => o.IsScheduled && o.Due > Cursor).Select(o => o.Due).Concat(EndedAhead);

    /// <summary>Whether the execution belongs to an earlier, deleted job with this name.</summary>
    internal bool BelongsToDeletedJob(OpenExecution open) => open.Withdrawn && open.Due <= CreatedAt;

    /// <summary>Whether the execution is open and belongs to an earlier job of this name.</summary>
    public bool BelongsToDeletedJob(ExecutionId id) => FindOpenExecution(id) is { } open && BelongsToDeletedJob(open);

    internal bool IsPlanned(DateTimeOffset due)
    {
        foreach (var open in Open)
            if (open.Due == due && open.IsScheduled)
                return true;
        return EndedAhead.Contains(due);
    }

    /// <summary>Applies an event, identically in recovery and live operation. Returns null if the job no longer
    /// exists.</summary>
    /// <exception cref="InvalidOperationException">The event is invalid for this state, so the journal does not match
    /// the job.</exception>
    public static JobState? Apply(JobState? state, JobEvent e)
    {
        if (e is JobEvent.Put put)
            return ApplyPut(state, put).SyncCooldownState(put.At);
        if (state is null)
            throw new InvalidOperationException($"{e.GetType().Name} for job '{e.Job}', which does not exist.");
        var next = state.ApplyToExistingJob(e);
        var isDrained = next is { Deleted: true, Open.IsEmpty: true, ParentOutbox.Undelivered.IsEmpty: true };
        // Keep a deleted job while it has started runs whose due times are still in the future, so that a new job with
        // the same name knows of those runs.
        return isDrained && next.StartedThrough <= e.At ? null : next;
    }

    private JobState ApplyToExistingJob(JobEvent e) =>
        e switch
        {
            JobEvent.CalendarsChanged x => ApplyCalendarsChanged(x),
            JobEvent.Deleted x => WithdrawRunsAfter(GetRewoundCursor(x.At), x.At) with { Deleted = true, Pause = null },
            JobEvent.Paused x => ApplyPaused(x),
            JobEvent.Resumed => ApplyResumed(),
            JobEvent.ExecutionPlanned x => ApplyExecutionPlanned(x),
            JobEvent.AttemptPlanned x => ApplyAttemptPlanned(x),
            JobEvent.AttemptMoved x => WithExecution(GetExecution(x.OriginalAttempt.Execution).WithAttemptMoved(x))
                .RecordLastNode(x.Replacement),
            JobEvent.DueTimesSkipped x => AdvanceCursor(x.Through, x.At).WithOutbox(ParentOutbox.EnqueueSkips(x)),
            JobEvent.AttemptsRevoked x => x.Attempts.Aggregate(this, (state, id) =>
                state.WithAttemptPhase(id, AttemptPhase.Revoking)
            ),
            JobEvent.AttemptDisarmed x => WithAttemptPhase(x.Attempt, AttemptPhase.Disarmed)
                .DropIfRevokedAfterCursor(x.Attempt.Execution, x.At),
            JobEvent.RevocationRefused x => WithAttemptPhase(x.Attempt, AttemptPhase.Armed) with
            {
                StartedThrough = AdvanceStartedThrough(GetExecution(x.Attempt.Execution)),
            },
            JobEvent.ExecutionKilled x => WithExecution(GetExecution(x.Execution).WithKill(x)),
            JobEvent.AttemptFinished x => ApplyAttemptFinished(x),
            JobEvent.ExecutionEnded x => ApplyExecutionEnded(x),
            JobEvent.ParentEnded x => this with { DependentInbox = DependentInbox.RecordUpstreamResult(x, Parents) },
            JobEvent.DependentNotified x => WithOutbox(ParentOutbox.RecordDelivery(x.Dependent, x.SequenceNumber)),
            JobEvent.JoinSkipped x => ApplyJoinSkipped(x),
            JobEvent.MarkedSucceeded x => ApplyMarkedSucceeded(x),
            JobEvent.BackfillBegan x => this with { Backfill = x.Backfill },
            JobEvent.BackfillCancelled x => WithBackfill(Backfill?.Cancel(x.At)),
            JobEvent.NodeFailuresReset x => this with { FailuresByNode = NodeFailures.Without(this, x.Node) },
            JobEvent.CountersReset => this with { Counters = Counters.None },
            _ => throw new InvalidOperationException($"Unknown job event {e.GetType().Name}."),
        };

    private static JobState ApplyPut(JobState? state, JobEvent.Put e)
    {
        if (e.RestoredState is { } saved)
            return saved;
        if (state is null or { Deleted: true })
        {
            // Open executions of a deleted job with this name finish on their own, and do not belong to the new job.
            var created = new JobState
            {
                Definition = e.Definition,
                Revision = e.Revision,
                CreatedAt = e.At,
                UpdatedAt = e.At,
                Cursor = state?.GetRewoundCursor(e.At) ?? TruncateToSecond(e.At),
                StartedThrough = state?.StartedThrough ?? DateTimeOffset.MinValue,
                EndedAhead = state?.EndedAhead ?? [],
                Open = state is null ? [] : [.. state.Open.Select(o => o with { Withdrawn = true })],
                ParentOutbox = state?.ParentOutbox ?? ParentOutbox.None,
                EarlierDefinitions = e.EarlierDefinitions,
                Counters = e.RunStatistics?.Counters ?? Counters.None,
                Last = e.RunStatistics?.LastOutcomes ?? [],
                Recent = e.RunStatistics?.RecentOutcomes ?? RecentOutcomes.None,
                ConsecutiveFailures = e.RunStatistics?.ConsecutiveFailures ?? 0,
            };
            return created.AdvanceCursor(created.Cursor, e.At);
        }

        var edited = state with
        {
            Definition = e.Definition,
            Revision = e.Revision,
            UpdatedAt = e.At,
            ScheduleSince = state.GetScheduleSinceAfter(e.Definition),
            EarlierDefinitions = EarlierDefinition.GetHistoryAfterEdit(state, e),
        };
        var inbox = state.DependentInbox;
        if (!inbox.Equals(DependencyInbox.None) && !state.Definition.Schedule.Equals(e.Definition.Schedule))
            edited = edited with { DependentInbox = inbox.ClearJoins() };
        // If the edit does not affect launches, armed attempts and the cursor stay unchanged.
        return state.Definition.HasSameWorkAndTiming(e.Definition)
            ? edited
            : edited.WithdrawRunsAfter(state.GetRewoundCursor(e.At), e.At);
    }

    private JobState ApplyCalendarsChanged(JobEvent.CalendarsChanged e)
    {
        var cursor = Pause is null ? GetRewoundCursor(e.At) : Instants.Earlier(Cursor, GetRewoundCursor(e.At));
        return WithdrawRunsAfter(cursor, e.At) with
        {
            UpdatedAt = e.At,
            ScheduleSince = Definition.OnExcluded == OnExcluded.Skip ? GetScheduleSinceAfter(Definition) : null,
        };
    }

    private DateTimeOffset? GetScheduleSinceAfter(JobDefinition edited) =>
        edited.Schedule.TimeZone is not null && Definition.HasSameDueTimes(edited) ? ScheduleSince ?? UpdatedAt : null;

    // A changed pause keeps its original start time.
    private JobState ApplyPaused(JobEvent.Paused e)
    {
        var pause = new Pause(Pause?.At ?? e.At, e.Reason)
        {
            By = e.By,
            Until = e.Until,
            Rule = e.Rule,
            ByAdministrator = e.ByAdministrator,
        };
        var next = Pause is null ? WithdrawRunsAfter(Instants.Earlier(Cursor, GetRewoundCursor(e.At)), e.At) : this;
        return next with { Pause = pause };
    }

    // Ending the job's own pause resets the failure count, regardless of the pause's author, because an operator may
    // have replaced a pause set by the failure guard. Lifting a pause rule does not reset the count.
    private JobState ApplyResumed()
    {
        var failures = Definition.PauseAfterFailures > 0 && Pause is { Rule: null } ? 0 : ConsecutiveFailures;
        return this with
        {
            Pause = null,
            Rate = JobRate.None,
            ConsecutiveFailures = failures,
            FailuresByNode = Pause?.Rule is null ? null : FailuresByNode,
        };
    }

    private JobState ApplyExecutionPlanned(JobEvent.ExecutionPlanned e)
    {
        var attempts = new OpenAttempt[e.Attempts.Length];
        for (var i = 0; i < attempts.Length; i++)
            attempts[i] = OpenAttempt.CreateArmed(e.Execution, e.Attempts[i], e.At);
        var join = e.Trigger == Trigger.After ? DependentInbox.FindJoin(e.Execution.Due, e.Execution.Suffix) : null;
        var open = new OpenExecution(e.Execution, e.Trigger, Revision, new(attempts))
        {
            Forced = e.IgnoresOverlapPolicy,
            Overrides = e.Overrides,
            By = e.RequestedBy,
            InPlaceOf = e.ReplacedSuffix,
            ChainInputs = join?.Inputs,
        };
        var (cursor, endedAhead) = open.IsScheduled ? ComputeAdvancedCursor(open.Due, e.At) : (Cursor, EndedAhead);
        var next = this with
        {
            Open = Open.Add(open),
            Rate = Rate.AdjustCount(open, e.At, 1),
            Cursor = cursor,
            EndedAhead = endedAhead,
            RecentRuns = open.IsManual ? PrependRecentRun(e) : RecentRuns,
            Backfill = e.Trigger == Trigger.Backfill ? Backfill?.RecordPlanned(open.Id) : Backfill,
            DependentInbox = SettleJoin(open, e.At),
        };
        return next.RecordLastNode(e.Attempts.LastOrDefault());
    }

    private DependencyInbox SettleJoin(OpenExecution open, DateTimeOffset at)
    {
        if (open is { IsManual: true, InPlaceOf: { } suffix })
            return DependentInbox.SettleJoinForManualRun(open.Due, suffix, at, Parents);
        return open.Trigger == Trigger.After ? DependentInbox.RecordPlanned(open.Id, Parents) : DependentInbox;
    }

    private ImmutableArray<RecentRun> PrependRecentRun(JobEvent.ExecutionPlanned e)
    {
        var overrides = e.Overrides ?? RunOverrides.None;
        var fingerprint = RecentRun.ComputeFingerprint(e.IgnoresOverlapPolicy, overrides, e.ReplacedSuffix);
        return RecentRun.Prepend(RecentRuns, new RecentRun(e.Execution, fingerprint) { At = e.At }, e.At);
    }

    // An attempt that is planned again after a revocation replaces its old entry.
    private JobState ApplyAttemptPlanned(JobEvent.AttemptPlanned e)
    {
        var attempt = OpenAttempt.CreateArmed(e.Execution, e.Attempt, e.At);
        return WithExecution(GetExecution(e.Execution).WithAttempt(attempt)).RecordLastNode(e.Attempt);
    }

    private JobState ApplyAttemptFinished(JobEvent.AttemptFinished e)
    {
        var open = GetExecution(e.Attempt.Execution);
        var isOrphan = BelongsToDeletedJob(open);
        var mayHaveStarted = e.Result is { StartedAt: not null } or { Outcome: Outcome.Lost };
        var attempt = GetAttempt(e.Attempt) with { Phase = AttemptPhase.Ended, Result = e.Result };
        var hasQueue = Definition.Target.Independent && (attempt.HasBegun || e.Attempt.Number > 1);
        var marked = hasQueue
            ? NodeQueues.RecordRunEnd(this, e.Attempt.Node, Instants.Earlier(e.Result.FinishedAt, e.At))
            : this;
        var next = this with
        {
            Open = marked.ReplaceOpenAttempt(attempt),
            Counters = isOrphan ? Counters : Counters.Add(e.Result),
            RepairedNodeNames = isOrphan ? RepairedNodeNames : RepairedNodes.Apply(this, open, e),
            FailuresByNode = isOrphan ? FailuresByNode : NodeFailures.Apply(this, open, e),
            StartedThrough = mayHaveStarted ? AdvanceStartedThrough(open) : StartedThrough,
        };
        return isOrphan ? next : next.RecordRunEnd(e.Result, e.At);
    }

    private JobState ApplyExecutionEnded(JobEvent.ExecutionEnded e)
    {
        // Remember an execution that was killed before its due time, because a pause or an edit may move the cursor
        // back before it.
        var open = FindOpenExecution(e.Execution);
        var endedAhead = EndedAhead;
        if (open is { IsScheduled: true } && (open.Due > Cursor || open.Due > e.At))
            endedAhead = endedAhead.Add(open.Due);
        var remaining = open is null ? Open : Open.RemoveAt(GetOpenExecutionIndex(open.Id));
        // RemoveAt would leave each idle job with an empty array of its own.
        if (remaining.IsEmpty)
            remaining = [];
        var needsReadyTime =
            Definition.Expect.StartsWithin is not null && open?.Trigger is Trigger.Manual or Trigger.After;
        var last = new LastOutcome(e.Execution, e.Outcome, e.Reason, e.At)
        {
            ReadyAt = needsReadyTime ? open?.ReadyAt : null,
        };
        var next = BelongsToDeletedJob(e.Execution)
            ? this with
            {
                Open = remaining,
                EndedAhead = endedAhead,
            }
            : RecordOutcome(last, remaining, endedAhead);
        if (
            open is not null
            && NodesToRepair.AfterExecution(this, open, e.Outcome) is var nodes
            && nodes != NodesToRepair
        )
            next = next with { NodesToRepair = nodes };
        return next.WithOutbox(ParentOutbox.EnqueueResult(e, open, Definition.OnLost != OnLost.Rerun))
            .WithBackfill(Backfill?.RecordResult(e));
    }

    private JobState ApplyJoinSkipped(JobEvent.JoinSkipped e)
    {
        var join = DependentInbox.FindJoin(e.Due, e.Suffix);
        var result = new UndeliveredEnd(0, e.Due, e.Suffix, Outcome.Skipped, e.At, e.Dependents)
        {
            Cause = e.Cause,
            Again = e.Again,
            Inputs = join?.Inputs,
        };
        var runsOnFailure = Definition.Schedule is AfterSchedule { On: AfterOn.Failure };
        var next = this with
        {
            DependentInbox = join is null ? DependentInbox : DependentInbox.RecordSkipped(join, runsOnFailure, Parents),
            ParentOutbox = ParentOutbox.Enqueue(result),
        };
        return e is { IsListedAsExecution: true, Again: false }
            ? next.RecordOutcome(new LastOutcome(e.Execution, Outcome.Skipped, e.Reason, e.At), Open, EndedAhead)
            : next;
    }

    // Alerts, health checks and deadlines read the Last property, so they treat a due time that was marked as succeeded
    // like a successful rerun. Counters and Recent are statistics and do not change.
    private JobState ApplyMarkedSucceeded(JobEvent.MarkedSucceeded e)
    {
        var due = e.Execution.Due;
        var suffix = e.BackfillId.Length > 0 ? e.BackfillId : e.ReplacedSuffix;
        var result = new UndeliveredEnd(0, due, suffix, Outcome.Succeeded, e.At, e.Dependents) { Again = true };
        return RecordOutcome(new LastOutcome(e.Execution, Outcome.Succeeded, e.Reason, e.At), Open, EndedAhead) with
        {
            Recent = Recent,
            NodesToRepair = null,
            RepairedNodeNames = null,
            DependentInbox = DependentInbox.SettleJoinForManualRun(due, suffix, e.At, Parents),
            ParentOutbox = ParentOutbox.Enqueue(result),
        };
    }

    // Updates all affected fields in one step, because this happens on every run and each extra step would copy the
    // state again.
    private JobState RecordOutcome(
        LastOutcome last,
        ImmutableArray<OpenExecution> open,
        ImmutableArray<DateTimeOffset> endedAhead
    ) =>
        this with
        {
            Open = open,
            EndedAhead = endedAhead,
            Last = Last.WithLatest(last),
            Recent = Recent.Prepend(last.Outcome),
            ConsecutiveFailures = FailureStreak.ApplyOutcome(ConsecutiveFailures, last.Outcome),
        };

    // The end time is capped at the time when the result was reported, so that a node whose clock is far ahead cannot
    // prolong the cooldown and block the job.
    private JobState RecordRunEnd(AttemptResult result, DateTimeOffset at)
    {
        var neverStarted = result is { Outcome: Outcome.Skipped or Outcome.Cancelled, StartedAt: null };
        if (Definition.Cooldown == TimeSpan.Zero || neverStarted)
            return this;
        return this with { LastRunEnd = Instants.Latest(LastRunEnd, Instants.Earlier(result.FinishedAt, at)) };
    }

    // After an edit that adds a cooldown, or a restore from the trash, the cooldown counts from the last success or
    // failure.
    private JobState SyncCooldownState(DateTimeOffset at)
    {
        if (Definition.Cooldown == TimeSpan.Zero)
            return LastRunEnd is null ? this : this with { LastRunEnd = null };
        if (LastRunEnd is null && Instants.Latest(Counters.LastSuccess, Counters.LastFailure) is { } end)
            return this with { LastRunEnd = Instants.Earlier(end, at) };
        return this;
    }

    private JobState WithOutbox(ParentOutbox outbox) =>
        ReferenceEquals(outbox, ParentOutbox) ? this : this with { ParentOutbox = outbox };

    private JobState WithBackfill(Backfill? backfill) =>
        ReferenceEquals(backfill, Backfill) ? this : this with { Backfill = backfill };

    private int GetOpenExecutionIndex(ExecutionId id)
    {
        for (var i = 0; i < Open.Length; i++)
            if (Open[i].Id == id)
                return i;
        throw new InvalidOperationException($"Execution {id} is not running or queued.");
    }

    private OpenExecution GetExecution(ExecutionId id) => Open[GetOpenExecutionIndex(id)];

    private OpenAttempt GetAttempt(AttemptId id) =>
        GetExecution(id.Execution).FindAttempt(id)
        ?? throw new InvalidOperationException($"Attempt {id} is not running or queued.");

    private JobState WithExecution(OpenExecution changed) =>
        this with
        {
            Open = Open.SetItem(GetOpenExecutionIndex(changed.Id), changed),
        };

    private JobState WithAttemptPhase(AttemptId id, AttemptPhase phase) =>
        this with
        {
            Open = ReplaceOpenAttempt(GetAttempt(id) with { Phase = phase }),
        };

    private ImmutableArray<OpenExecution> ReplaceOpenAttempt(OpenAttempt changed)
    {
        var index = GetOpenExecutionIndex(changed.Id.Execution);
        return Open.SetItem(index, Open[index].WithAttempt(changed));
    }

    private JobState AdvanceCursor(DateTimeOffset due, DateTimeOffset at)
    {
        var (cursor, endedAhead) = ComputeAdvancedCursor(due, at);
        return this with { Cursor = cursor, EndedAhead = endedAhead };
    }

    private (DateTimeOffset Cursor, ImmutableArray<DateTimeOffset> EndedAhead) ComputeAdvancedCursor(
        DateTimeOffset due,
        DateTimeOffset at
    )
    {
        var cursor = Instants.Later(Cursor, due);
        return (cursor, EndedAhead.IsEmpty ? [] : GetEndedDueTimesAfter(Instants.Earlier(cursor, at)));
    }

    // A separate method, so that its closure is not allocated when the list is empty.
    private ImmutableArray<DateTimeOffset> GetEndedDueTimesAfter(DateTimeOffset instant) =>
        EndedAhead.RemoveAll(due => due <= instant);

    /// <summary>The cursor after an edit or a pause. It is never rewound past a due time that has started.</summary>
    private DateTimeOffset GetRewoundCursor(DateTimeOffset at)
    {
        var second = TruncateToSecond(at);
        return second >= Cursor ? second : Instants.Earlier(Cursor, Instants.Later(second, StartedThrough));
    }

    private JobState WithdrawRunsAfter(DateTimeOffset cursor, DateTimeOffset at)
    {
        var open = Open.Any(o => o.IsScheduled && o.Due > cursor)
            ? [.. Open.Select(o => o.IsScheduled && o.Due > cursor ? o with { Withdrawn = true } : o)]
            : Open;
        return (this with { Cursor = cursor, Open = open }).AdvanceCursor(cursor, at);
    }

    // A revoked execution after the cursor is dropped without a record. The schedule yields its due time again if it
    // still applies.
    private JobState DropIfRevokedAfterCursor(ExecutionId id, DateTimeOffset at)
    {
        var open = FindOpenExecution(id)!;
        if (
            open.IsScheduled
            && open.Due > Cursor
            && open is { KillReason: null, Attempts: { AreAllFinished: true, HasBegun: false } }
        )
            return this with { Open = Open.Remove(open), Rate = Rate.AdjustCount(open, at, -1) };
        return this;
    }

    private JobState RecordLastNode(PlannedAttempt? placed)
    {
        if (placed is not { Node.Length: > 0 } || Definition.Target.Place != PlacementPolicy.RoundRobin)
            return this;
        return LastNode == placed.Node ? this : this with { LastNode = placed.Node };
    }

    private DateTimeOffset AdvanceStartedThrough(OpenExecution started) =>
        started.IsScheduled ? Instants.Later(StartedThrough, started.Due) : StartedThrough;

    internal static DateTimeOffset TruncateToSecond(DateTimeOffset at) =>
        new(at.UtcTicks - at.UtcTicks % TimeSpan.TicksPerSecond, TimeSpan.Zero);

    /// <summary>The fields that most jobs never set. Those jobs share one instance, because every run copies the state
    /// three times, and the collector must move each copy that outlives a few seconds.</summary>
    private sealed record RareFields
    {
        public static readonly RareFields None = new();

        public ImmutableArray<EarlierDefinition> EarlierDefinitions { get; init; } = [];
        public Pause? Pause { get; init; }
        public ImmutableArray<DateTimeOffset> EndedAhead { get; init; } = [];
        public ImmutableDictionary<string, int>? FailuresByNode { get; init; }
        public NodesToRepair? NodesToRepair { get; init; }
        public ImmutableHashSet<string>? RepairedNodeNames { get; init; }
        public ImmutableArray<RecentRun> RecentRuns { get; init; } = [];
        public string LastNode { get; init; } = "";
        public DependencyInbox DependentInbox { get; init; } = DependencyInbox.None;
        public ParentOutbox ParentOutbox { get; init; } = ParentOutbox.None;
        public Backfill? Backfill { get; init; }
        public CompactInstant ScheduleSince { get; init; }
        public CompactInstant LastRunEnd { get; init; }
    }
}
