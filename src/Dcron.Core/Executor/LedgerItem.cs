using Dcron.Core.Executions;

namespace Dcron.Core.Executor;

/// <summary>An attempt in an executor's ledger, linked to the other attempts of its job.</summary>
internal sealed class LedgerItem(ArmedAttempt attempt)
{
    private CompactInstant startedAt;

    public ArmedAttempt Attempt { get; private set; } = attempt;

    /// <summary>The attempt's current phase. Null if the attempt was disarmed before it started.</summary>
    public LedgerPhase? Phase { get; set; } = LedgerPhase.Armed;

    public DateTimeOffset? StartedAt
    {
        get => startedAt.Value;
        set => startedAt = new(value);
    }
    public AttemptResult? Result { get; set; }
    public bool IsAckedByScheduler { get; set; }
    public bool IsAckedByHistory { get; set; }

    /// <inheritdoc cref="LedgerEntry.Adopted"/>
    public bool IsAdopted { get; init; }

    public OverlapState OverlapState { get; set; }

    /// <summary>Records when the wait for another attempt of the job ended.</summary>
    public void MarkOverlapWaitEnded(DateTimeOffset now) => Attempt = Attempt with { TurnAt = now };

    /// <summary>The per-host slot group that this attempt counts against. Null unless the attempt holds a slot or waits
    /// for one.</summary>
    public HostShare? SlotHostShare { get; set; }

    public bool AwaitsSlot { get; set; }

    public bool IsCountedAsRecentStart { get; set; }

    /// <summary>The job's previous attempt in arming order.</summary>
    public LedgerItem? PreviousOfSameJob { get; set; }

    public LedgerItem? NextOfSameJob { get; set; }
}

/// <summary>The state of an armed attempt under its job's overlap policy.</summary>
internal enum OverlapState
{
    /// <summary>The attempt is not due yet, or its policy allows overlap.</summary>
    Undecided,

    WaitingForOtherAttempt,

    /// <summary>The attempt starts as soon as the executor has an execution lease and a free slot.</summary>
    AllowedToStart,

    SkippingOrCancelling,
}
