using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Nodes;

namespace Dcron.Core.Jobs;

public sealed partial record JobState
{
    /// <summary>
    /// Applies an event, identically in recovery and live operation. Returns null if the job no longer exists.
    /// </summary>
    /// <exception cref="InvalidOperationException">The event is invalid for this state, so the journal does not match
    /// the job.</exception>
    public static JobState? Apply(JobState? state, JobEvent e)
    {
        if (e is JobEvent.Put put)
            return ApplyPut(state, put).SyncCooldownState(put.At);
        if (state is null)
            throw new InvalidOperationException($"{e.GetType().Name} for job '{e.Job}', which does not exist.");
        var next = e switch
        {
            JobEvent.CalendarsChanged x => state.WithdrawRunsAfter(
                state.Pause is null
                    ? state.GetRewoundCursor(x.At)
                    : Instants.Earlier(state.Cursor, state.GetRewoundCursor(x.At)),
                x.At
            ) with
            {
                UpdatedAt = x.At,
            },
            JobEvent.Deleted x => state.WithdrawRunsAfter(state.GetRewoundCursor(x.At), x.At) with
            {
                Deleted = true,
                Pause = null,
            },
            JobEvent.Paused x => ApplyPaused(state, x),
            JobEvent.Resumed => ApplyResumed(state),
            JobEvent.ExecutionPlanned x => ApplyPlanned(state, x),
            JobEvent.AttemptPlanned x => ApplyAttemptPlanned(state, x),
            JobEvent.AttemptMoved x => state
                .WithExecution(WithAttemptMoved(state.GetExecution(x.From.Execution), x))
                .RecordLastNode(x.To),
            JobEvent.DueTimesSkipped x => state.AdvanceCursor(x.Through, x.At).EnqueueSkips(x),
            JobEvent.AttemptsRevoked x => x.Attempts.Aggregate(state, (s, id) =>
                s.WithPhase(id, AttemptPhase.Revoking)
            ),
            JobEvent.AttemptDisarmed x => state
                .WithPhase(x.Attempt, AttemptPhase.Disarmed)
                .DropIfReopened(x.Attempt.Execution, x.At),
            JobEvent.RevocationRefused x => state
                .WithPhase(x.Attempt, AttemptPhase.Armed)
                .RecordStarted(x.Attempt.Execution),
            JobEvent.ExecutionKilled x => state.WithExecution(
                state.GetExecution(x.Execution) with
                {
                    KillReason = x.Reason,
                }
            ),
            JobEvent.AttemptFinished x => ApplyFinished(state, x),
            JobEvent.ExecutionEnded x => ApplyEnded(state, x)
                .EnqueueExecutionResult(x, state.Find(x.Execution))
                .RecordBackfillResult(x),
            JobEvent.ParentEnded x => ApplyParentEnded(state, x),
            JobEvent.DependentNotified x => ApplyDependentNotified(state, x),
            JobEvent.JoinSkipped x => ApplyJoinSkipped(state, x),
            JobEvent.MarkedSucceeded x => ApplyMarked(state, x),
            JobEvent.BackfillBegan x => state with { Backfill = x.Backfill },
            JobEvent.BackfillCancelled x => state.CancelBackfill(x),
            JobEvent.CountersReset => state with { Counters = Counters.None },
            _ => throw new InvalidOperationException($"Unknown job event {e.GetType().Name}."),
        };
        // Keep a deleted job while it has runs that started ahead of the clock, so that a new job with its name knows
        // of them.
        return
            next is { Deleted: true, Open.IsEmpty: true, ParentOutbox.Undelivered.IsEmpty: true }
            && next.StartedThrough <= e.At
            ? null
            : next;
    }

    private static JobState ApplyPut(JobState? state, JobEvent.Put e)
    {
        if (e.Saved is { } saved)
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
                EarlierDefinitions = e.Earlier,
                Counters = e.Record?.Counters ?? Counters.None,
                Last = e.Record?.Last ?? [],
                Recent = e.Record?.Recent ?? RecentOutcomes.None,
                ConsecutiveFailures = e.Record?.ConsecutiveFailures ?? 0,
            };
            return created.AdvanceCursor(created.Cursor, e.At);
        }

        var edited = state with
        {
            Definition = e.Definition,
            Revision = e.Revision,
            UpdatedAt = e.At,
            EarlierDefinitions = EarlierDefinition.AfterEdit(state, e),
        };
        if (
            !state.DependentInbox.Equals(DependencyInbox.None)
            && !state.Definition.Schedule.Equals(e.Definition.Schedule)
        )
            edited = edited.ClearJoins();
        // If the edit does not affect launches, armed attempts and the cursor stay unchanged.
        return state.Definition.HasSameLaunches(e.Definition)
            ? edited
            : edited.WithdrawRunsAfter(state.GetRewoundCursor(e.At), e.At);
    }

    // A changed pause keeps its original start time.
    private static JobState ApplyPaused(JobState state, JobEvent.Paused e)
    {
        var pause = new Pause(state.Pause?.At ?? e.At, e.Reason)
        {
            By = e.By,
            Until = e.Until,
            Rule = e.Rule,
            ByAdministrator = e.ByAdministrator,
        };
        return state.Pause is null
            ? state.WithdrawRunsAfter(Instants.Earlier(state.Cursor, state.GetRewoundCursor(e.At)), e.At) with
            {
                Pause = pause,
            }
            : state with
            {
                Pause = pause,
            };
    }

    // Any resume of the job's own pause resets the failure count, because an operator may have replaced the guard's
    // pause. Lifting a pause rule does not.
    private static JobState ApplyResumed(JobState state) =>
        state with
        {
            Pause = null,
            Rate = JobRate.None,
            ConsecutiveFailures = state is { Definition.PauseAfterFailures: > 0, Pause.Rule: null }
                ? 0
                : state.ConsecutiveFailures,
        };

    private static JobState ApplyPlanned(JobState state, JobEvent.ExecutionPlanned e)
    {
        var attempts = ImmutableArray.CreateBuilder<OpenAttempt>(e.Attempts.Length);
        foreach (var attempt in e.Attempts)
            attempts.Add(CreateArmedAttempt(e.Execution, attempt, e.At));
        var open = new OpenExecution(e.Execution, e.Trigger, state.Revision, attempts.MoveToImmutable())
        {
            Forced = e.Forced,
            Overrides = e.Overrides,
            By = e.By,
            InPlaceOf = e.InPlaceOf,
        };
        if (e.Trigger == Trigger.After)
            open = open with { ChainInputs = state.DependentInbox.Find(open.Due, open.Id.Suffix)?.Inputs };
        var (cursor, ahead) = open.IsScheduled
            ? state.ComputeAdvancedCursor(open.Due, e.At)
            : (state.Cursor, state.EndedAhead);
        var next = state with
        {
            Open = state.Open.Add(open),
            Rate = state.Rate.Adjust(open, e.At, 1),
            Cursor = cursor,
            EndedAhead = ahead,
        };
        next = next.RecordLastNode(e.Attempts.LastOrDefault());
        if (open.IsManual)
        {
            var asked = RecentRun.ComputeFingerprint(e.Forced, e.Overrides ?? RunOverrides.None, e.InPlaceOf);
            next = next with
            {
                RecentRuns = RecentRun.Prepend(next.RecentRuns, new RecentRun(e.Execution, asked) { At = e.At }, e.At),
            };
        }

        if (open is { IsManual: true, InPlaceOf: { } place })
            next = next.SettleJoinManually(open.Due, place, e.At);
        if (open.Trigger == Trigger.After)
            return next.RecordDependentRunPlanned(open.Id);
        return open.Trigger == Trigger.Backfill ? next.RecordBackfillPlanned(open.Id) : next;
    }

    private static JobState ApplyAttemptPlanned(JobState state, JobEvent.AttemptPlanned e)
    {
        var open = state.GetExecution(e.Execution);
        return state
            .WithExecution(
                open with
                {
                    Attempts = WithAttempt(open.Attempts, CreateArmedAttempt(e.Execution, e.Attempt, e.At)),
                }
            )
            .RecordLastNode(e.Attempt);
    }

    private static JobState ApplyFinished(JobState state, JobEvent.AttemptFinished e)
    {
        var open = state.GetExecution(e.Attempt.Execution);
        var isOrphan = state.IsOrphan(e.Attempt.Execution);
        var next = state with
        {
            Open = state.ReplaceAttemptInOpen(
                state.GetAttempt(e.Attempt) with
                {
                    Phase = AttemptPhase.Ended,
                    Result = e.Result,
                }
            ),
            Counters = isOrphan ? state.Counters : state.Counters.Add(e.Result),
            StartedThrough = e.Result is { StartedAt: not null } or { Outcome: Outcome.Lost }
                ? state.StartedThroughAfter(open)
                : state.StartedThrough,
        };
        return isOrphan ? next : next.RecordRunEnd(e.Result, e.At);
    }

    private static JobState ApplyEnded(JobState state, JobEvent.ExecutionEnded e)
    {
        // Remember an execution that was killed before its due time, because a pause or an edit may move the cursor
        // back before it.
        var open = state.Find(e.Execution);
        var ahead =
            open is { IsScheduled: true } && (open.Due > state.Cursor || open.Due > e.At)
                ? state.EndedAhead.Add(open.Due)
                : state.EndedAhead;
        var left = open is null ? state.Open : state.Open.RemoveAt(state.IndexOf(open.Id));
        return state.IsOrphan(e.Execution)
            ? state with
            {
                Open = left,
                EndedAhead = ahead,
            }
            : state.RecordOutcome(new LastOutcome(e.Execution, e.Outcome, e.Reason, e.At), left, ahead);
    }

    private JobState RecordOutcome(LastOutcome last) => RecordOutcome(last, Open, EndedAhead);

    // Updates all affected fields at once, because each extra copy of the state is paid on every run.
    private JobState RecordOutcome(
        LastOutcome last,
        ImmutableArray<OpenExecution> open,
        ImmutableArray<DateTimeOffset> endedAhead
    ) =>
        this with
        {
            Open = open,
            EndedAhead = endedAhead,
            Last = [last, .. Last.AsSpan(0, Math.Min(Last.Length, MaxLastOutcomes - 1))],
            Recent = Recent.With(last.Outcome),
            ConsecutiveFailures = FailureStreak.Advance(ConsecutiveFailures, last.Outcome),
        };

    private static OpenAttempt CreateArmedAttempt(ExecutionId execution, PlannedAttempt a, DateTimeOffset at) =>
        new(new AttemptId(execution, a.Node, a.Number), a.On, a.StartAt, AttemptPhase.Armed, null) { PlannedAt = at };

    // An attempt that is planned again after a revocation replaces its old entry.
    private static ImmutableArray<OpenAttempt> WithAttempt(ImmutableArray<OpenAttempt> attempts, OpenAttempt added)
    {
        for (var i = 0; i < attempts.Length; i++)
            if (attempts[i].Id == added.Id)
                return attempts.SetItem(i, added);
        return attempts.Add(added);
    }

    private static OpenExecution WithAttemptMoved(OpenExecution open, JobEvent.AttemptMoved e)
    {
        var attempts = ImmutableArray.CreateBuilder<OpenAttempt>(open.Attempts.Length);
        foreach (var a in open.Attempts)
        {
            if (a.Id != e.From)
                attempts.Add(a);
            else
                attempts.Add(
                    e.To is { } to ? CreateArmedAttempt(open.Id, to, e.At) : a with { Phase = AttemptPhase.Unplaced }
                );
        }

        return open with
        {
            Attempts = attempts.ToImmutable(),
        };
    }

    private int IndexOf(ExecutionId id)
    {
        for (var i = 0; i < Open.Length; i++)
            if (Open[i].Id == id)
                return i;
        throw new InvalidOperationException($"Execution {id} is not running or queued.");
    }

    private OpenExecution GetExecution(ExecutionId id) => Open[IndexOf(id)];

    private OpenAttempt GetAttempt(AttemptId id) =>
        GetExecution(id.Execution).Find(id)
        ?? throw new InvalidOperationException($"Attempt {id} is not running or queued.");

    private JobState WithExecution(OpenExecution changed) =>
        this with
        {
            Open = Open.SetItem(IndexOf(changed.Id), changed),
        };

    private JobState WithPhase(AttemptId id, AttemptPhase phase) =>
        this with
        {
            Open = ReplaceAttemptInOpen(GetAttempt(id) with { Phase = phase }),
        };

    private ImmutableArray<OpenExecution> ReplaceAttemptInOpen(OpenAttempt changed)
    {
        var at = IndexOf(changed.Id.Execution);
        return Open.SetItem(at, Open[at] with { Attempts = WithAttempt(Open[at].Attempts, changed) });
    }

    private JobState AdvanceCursor(DateTimeOffset due, DateTimeOffset at)
    {
        var (cursor, ahead) = ComputeAdvancedCursor(due, at);
        return this with { Cursor = cursor, EndedAhead = ahead };
    }

    private (DateTimeOffset Cursor, ImmutableArray<DateTimeOffset> EndedAhead) ComputeAdvancedCursor(
        DateTimeOffset due,
        DateTimeOffset at
    )
    {
        var cursor = Instants.Later(Cursor, due);
        return (cursor, EndedAhead.IsEmpty ? [] : EndedAfter(Instants.Earlier(cursor, at)));
    }

    private ImmutableArray<DateTimeOffset> EndedAfter(DateTimeOffset instant) =>
        EndedAhead.RemoveAll(due => due <= instant);

    /// <summary>
    /// The cursor after an edit or a pause at <paramref name="at"/>. It never moves back before a due time that has
    /// started.
    /// </summary>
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
    private JobState DropIfReopened(ExecutionId id, DateTimeOffset at)
    {
        var open = Find(id)!;
        return
            open.IsScheduled && open.Due > Cursor && open.KillReason is null && open.Attempts.All(a => a.NeverStarted)
            ? this with
            {
                Open = Open.Remove(open),
                Rate = Rate.Adjust(open, at, -1),
            }
            : this;
    }

    private JobState RecordLastNode(PlannedAttempt? placed) =>
        placed is { Node.Length: > 0 }
        && Definition.Target.Place == PlacementPolicy.RoundRobin
        && LastNode != placed.Node
            ? this with
            {
                LastNode = placed.Node,
            }
            : this;

    private JobState RecordStarted(ExecutionId id) =>
        this with
        {
            StartedThrough = StartedThroughAfter(GetExecution(id)),
        };

    private DateTimeOffset StartedThroughAfter(OpenExecution started) =>
        started.IsScheduled ? Instants.Later(StartedThrough, started.Due) : StartedThrough;

    internal static DateTimeOffset TruncateToSecond(DateTimeOffset at) =>
        new(at.UtcTicks - at.UtcTicks % TimeSpan.TicksPerSecond, TimeSpan.Zero);
}
