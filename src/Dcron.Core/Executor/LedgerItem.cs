using Dcron.Core.Executions;

namespace Dcron.Core.Executor;

/// <summary>One attempt in an executor's ledger, and its place among those of its job.</summary>
internal sealed class LedgerItem(ArmedAttempt attempt)
{
    private CompactInstant startedAt;

    public ArmedAttempt Attempt { get; private set; } = attempt;

    /// <summary>Null: given up before it started.</summary>
    public LedgerPhase? Phase { get; set; } = LedgerPhase.Armed;

    public DateTimeOffset? StartedAt { get => startedAt.Value; set => startedAt = new(value); }
    public AttemptResult? Result { get; set; }
    public bool SchedulerHasIt { get; set; }
    public bool HistoryHasIt { get; set; }

    /// <inheritdoc cref="LedgerEntry.Adopted"/>
    public bool Adopted { get; init; }

    /// <summary>How it stands with the overlap policy of its job.</summary>
    public Turn Turn { get; set; }

    /// <summary>It has waited for another one of its job, and may start now.</summary>
    public void GetTurn(DateTimeOffset now) => Attempt = Attempt with { TurnAt = now };

    /// <summary>Set while it holds a slot or waits for one.</summary>
    public HostShare? Host { get; set; }

    public bool AwaitsSlot { get; set; }

    /// <summary>It counts among the <see cref="RecentStarts"/>.</summary>
    public bool IsRecent { get; set; }

    /// <summary>The others of its job, in the order of their arming.</summary>
    public LedgerItem? Earlier { get; set; }

    public LedgerItem? Later { get; set; }
}

/// <summary>How an armed attempt stands with the overlap policy of its job.</summary>
internal enum Turn
{
    /// <summary>Its time has not come, or its policy is to allow overlap.</summary>
    Undecided,

    /// <summary>It waits for another attempt of its job.</summary>
    Held,

    /// <summary>It starts as soon as there are a warrant and room.</summary>
    Cleared,

    /// <summary>It is to end, and has been told to.</summary>
    Ending,
}
