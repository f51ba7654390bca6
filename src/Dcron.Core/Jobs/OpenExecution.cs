using Dcron.Core.Executions;
using Dcron.Core.Nodes;

namespace Dcron.Core.Jobs;

/// <summary>An execution with at least one attempt that has not ended.</summary>
/// <param name="Revision">The revision of the definition that it was planned with.</param>
public sealed record OpenExecution(ExecutionId Id, Trigger Trigger, long Revision, AttemptList Attempts)
{
    /// <summary>Whether an edit, pause or deletion moved the job's cursor back before this execution's due time. The
    /// execution's pending attempts then never start, and if no attempt has started, the execution is dropped without a
    /// record.</summary>
    public bool Withdrawn { get; init; }

    /// <summary>Whether the run ignores the overlap policy.</summary>
    public bool Forced { get; init; }

    /// <summary>Null if the run has no overrides.</summary>
    public RunOverrides? Overrides { get; init; }

    /// <summary>Inputs from upstream jobs, if any. They are kept for dependent jobs, whether or not this job declares
    /// them.</summary>
    public RunOverrides? ChainInputs { get; init; }

    /// <summary>The requester of a manual run, or empty if unknown.</summary>
    public string By { get; init; } = "";

    /// <summary>The suffix of the execution with the same due time that this one replaces for dependent jobs. Set for a
    /// rerun and the runs that it triggers. Null for the first execution of a due time.</summary>
    public string? InPlaceOf { get; init; }

    /// <summary>Why the execution was killed, or null if it was not. A killed execution starts no further
    /// attempts.</summary>
    public string? KillReason { get; init; }

    /// <summary>Like <see cref="KillReason"/>, for single nodes of a job with independent nodes.</summary>
    public ImmutableDictionary<string, string>? KillReasonsByNode { get; init; }

    public DateTimeOffset Due => Id.Due;

    /// <summary>The first start time, before any wait for a slot or an earlier run.</summary>
    public DateTimeOffset? ReadyAt => Attempts.Min(attempt => (DateTimeOffset?)attempt.StartAt);

    public bool IsScheduled => Trigger is Trigger.Schedule or Trigger.CatchUp;

    /// <summary>Whether a user requested this run, for now or for a past due time.</summary>
    public bool IsManual => Trigger == Trigger.Manual || (Trigger == Trigger.Backfill && InPlaceOf is not null);

    /// <summary>Whether a pause cancels its pending attempts. Manual runs are exempt.</summary>
    public bool StopsWithPause => !IsManual;

    public OpenAttempt? FindAttempt(AttemptId id) => Attempts.Find(id);

    public string? GetKillReason(string node) => KillReason ?? KillReasonsByNode?.GetValueOrDefault(node);

    /// <summary>Adds an attempt, or replaces the one with the same ID.</summary>
    internal OpenExecution WithAttempt(OpenAttempt attempt) =>
        this with
        {
            Attempts = Attempts.Set(attempt.Id, attempt),
        };

    internal OpenExecution WithAttemptMoved(JobEvent.AttemptMoved e)
    {
        if (FindAttempt(e.OriginalAttempt) is not { } attempt)
            return this;
        var moved = e.Replacement is { } target
            ? OpenAttempt.CreateArmed(Id, target, e.At)
            : attempt with
            {
                Phase = AttemptPhase.Unplaced,
            };
        return this with { Attempts = Attempts.Set(attempt.Id, moved) };
    }

    internal OpenExecution WithKill(JobEvent.ExecutionKilled e)
    {
        if (e.Node.Length == 0)
            return this with { KillReason = e.Reason };
        return this with { KillReasonsByNode = (KillReasonsByNode ?? []).SetItem(e.Node, e.Reason) };
    }
}

public enum AttemptPhase
{
    /// <summary>The attempt was sent, or is about to be sent, to its executor.</summary>
    Armed = 1,

    /// <summary>A revocation was sent, and the executor has not replied.</summary>
    Revoking = 2,

    /// <summary>The attempt has no node, either because its node was lost before it started or because it is waiting
    /// for its turn to run.</summary>
    Unplaced = 3,

    /// <summary>The attempt was revoked before it started.</summary>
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
    private readonly CompactInstant plannedAt;
    private readonly CompactInstant queuedUntil;

    /// <summary>When the scheduler chose the attempt's node, or null if unknown.</summary>
    public DateTimeOffset? PlannedAt
    {
        get => plannedAt.Value;
        init => plannedAt = new(value);
    }

    /// <summary>The end of the latest run that kept this attempt waiting on an independent node, if any.</summary>
    public DateTimeOffset? QueuedUntil
    {
        get => queuedUntil.Value;
        init => queuedUntil = new(value);
    }

    public bool IsFinished => Phase is AttemptPhase.Disarmed or AttemptPhase.Ended;

    /// <summary>Whether the attempt is finished and is known not to have started.</summary>
    public bool NeverStarted => Phase == AttemptPhase.Disarmed || Result is { Outcome: Outcome.Skipped };

    internal bool HasBegun => Phase != AttemptPhase.Unplaced && !NeverStarted;

    internal static OpenAttempt CreateArmed(ExecutionId execution, PlannedAttempt plan, DateTimeOffset at) =>
        new(new AttemptId(execution, plan.Node, plan.Number), plan.On, plan.StartAt, AttemptPhase.Armed, null)
        {
            PlannedAt = at,
        };
}
