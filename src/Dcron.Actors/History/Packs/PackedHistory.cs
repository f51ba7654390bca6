namespace Dcron.Actors.History.Packs;

/// <summary>
/// A store's history, as rows plus packs, which hold simple successful results under high load. Queries behave as if
/// every result had a row. Packing does no lookup, so an attempt may be in several packs and a row. Readers then choose
/// the record that an upsert would have kept.
/// </summary>
public sealed partial class PackedHistory(IRowStore rows, TimeProvider clock) : IExecutionStore, IAsyncDisposable
{
    /// <summary>Under high load, the horizon stays between one and two of these margins ahead of the results.</summary>
    private const int HorizonMarginSeconds = 60;

    // One write costs as much as several hundred packed results, so small writes are throttled while their senders
    // batch.
    private const int SmallWriteThreshold = 1_000;
    private static readonly TimeSpan MinWriteInterval = TimeSpan.FromMilliseconds(100);

    private readonly IPackStore packs = rows.Packs;
    private readonly PackLog log = new(rows.Packs, clock);

    /// <summary>Serializes folds and sweeps, which would otherwise conflict and retry.</summary>
    private readonly SemaphoreSlim rewriteLock = new(1);

    /// <summary>The horizon as last read. Another node may have advanced it.</summary>
    private long knownHorizon = long.MinValue;
    private long? lastAppend;

    public IRowStore Rows => rows;

    /// <summary>If null, this instance never advances the horizon.</summary>
    public PackingRule? Rule { get; set; }

    public bool HasPacks => knownHorizon != long.MinValue;

    public async Task InitializeAsync(CancellationToken cancel)
    {
        await rows.InitializeAsync(cancel);

        // Read it again after a failure, because the store may have been restored from a backup.
        knownHorizon = await packs.HorizonAsync(cancel) ?? long.MinValue;
    }

    public async Task WriteAsync(
        IReadOnlyCollection<AttemptRecord> attempts,
        IReadOnlyCollection<SkipRecord> skips,
        CancellationToken cancel
    )
    {
        await AdvanceHorizonAsync(attempts, cancel);
        var forRows = new List<AttemptRecord>();
        var forPacks = new List<AttemptRecord>(attempts.Count);
        foreach (var attempt in attempts)
        {
            var hasEntry =
                attempt.Id.Execution.Due.ToUnixTimeSeconds() <= knownHorizon && PackEntry.AffectsPacks(attempt);
            if (hasEntry)
                forPacks.Add(attempt);
            if (!hasEntry || !PackEntry.IsPackable(attempt))
                forRows.Add(attempt);
        }

        // Write rows first, because a tombstone implies that its row exists.
        if (forRows.Count + skips.Count > 0)
            await rows.WriteAsync(forRows, skips, cancel);
        if (forPacks.Count == 0)
            return;
        if (log.IsFull)
            await FoldAsync(cancel);
        if (attempts.Count < SmallWriteThreshold && forRows.Count + skips.Count == 0)
            await ThrottleWritesAsync(cancel);
        lastAppend = clock.GetTimestamp();
        await log.AppendAsync(forPacks, cancel);
    }

    public ValueTask DisposeAsync()
    {
        rewriteLock.Dispose();
        return rows.DisposeAsync();
    }

    private async Task AdvanceHorizonAsync(IReadOnlyCollection<AttemptRecord> attempts, CancellationToken cancel)
    {
        var plain = 0;
        var latest = long.MinValue;
        foreach (var attempt in attempts.Where(PackEntry.AffectsPacks))
        {
            latest = Math.Max(latest, attempt.Id.Execution.Due.ToUnixTimeSeconds());
            if (PackEntry.IsPackable(attempt))
                plain++;
        }

        if (latest > knownHorizon)
            knownHorizon = await packs.HorizonAsync(cancel) ?? long.MinValue;
        if (plain == 0 || Rule?.ShouldPack(plain, HasPacks) != true || latest + HorizonMarginSeconds < knownHorizon)
            return;
        await packs.ExtendHorizonAsync(latest + (2 * HorizonMarginSeconds), cancel);
        knownHorizon = latest + (2 * HorizonMarginSeconds);
    }

    private Task ThrottleWritesAsync(CancellationToken cancel) =>
        lastAppend is { } last && MinWriteInterval - clock.GetElapsedTime(last) is { Ticks: > 0 } left
            ? Task.Delay(left, clock, cancel)
            : Task.CompletedTask;

    private async Task FoldAsync(CancellationToken cancel)
    {
        await rewriteLock.WaitAsync(cancel);
        try
        {
            await log.FoldAsync(cancel);
        }
        finally
        {
            rewriteLock.Release();
        }
    }
}
