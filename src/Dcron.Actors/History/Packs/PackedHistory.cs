using Dcron.Core.Executions;

namespace Dcron.Actors.History.Packs;

/// <summary>
/// The whole history of a store: its rows, and its packs, into which plain ends go while there are many. It answers as if every end had a row. Nothing is
/// looked up before it is packed, so an attempt may be in several packs and in a row: whoever reads takes the record that would have stayed.
/// </summary>
public sealed partial class PackedHistory(IRowStore rows, TimeProvider clock) : IExecutionStore, IAsyncDisposable
{
    /// <summary>Seconds by which the horizon stays ahead of the ends while there are many: between one and two of these.</summary>
    private const int Ahead = 60;

    // A write costs as much as some hundred packed ends do: small ones keep a distance, and their senders gather meanwhile.
    private const int SmallWrite = 1_000;
    private static readonly TimeSpan Distance = TimeSpan.FromMilliseconds(100);

    private readonly IPackStore packs = rows.Packs;
    private readonly PackLog log = new(rows.Packs, clock);

    /// <summary>Folding and sweeping would spoil each other's tries.</summary>
    private readonly SemaphoreSlim rearranging = new(1);

    /// <summary>As it was when a write last looked; another node may have moved it on.</summary>
    private long knownHorizon = long.MinValue;
    private long? lastAppend;

    public IRowStore Rows => rows;

    /// <summary>Null: this one never moves the horizon.</summary>
    public PackingRule? Rule { get; set; }

    public bool HasPacks => knownHorizon != long.MinValue;

    public async Task InitializeAsync(CancellationToken cancel)
    {
        await rows.InitializeAsync(cancel);

        // Read again after a failure, since the store may have come back from a backup.
        knownHorizon = await packs.HorizonAsync(cancel) ?? long.MinValue;
    }

    public async Task WriteAsync(IReadOnlyCollection<AttemptRecord> attempts, IReadOnlyCollection<SkipRecord> skips, CancellationToken cancel)
    {
        await MoveHorizonAsync(attempts, cancel);
        var (forRows, forPacks) = (new List<AttemptRecord>(), new List<AttemptRecord>(attempts.Count));
        foreach (var attempt in attempts)
        {
            var hasEntry = attempt.Id.Execution.Due.ToUnixTimeSeconds() <= knownHorizon && PackEntry.Concerns(attempt);
            if (hasEntry) forPacks.Add(attempt);
            if (!hasEntry || !PackEntry.IsPlain(attempt)) forRows.Add(attempt);
        }

        // Rows first: a tombstone says that there is one.
        if (forRows.Count + skips.Count > 0) await rows.WriteAsync(forRows, skips, cancel);
        if (forPacks.Count == 0) return;
        if (log.IsFull) await FoldAsync(cancel);
        if (attempts.Count < SmallWrite && forRows.Count + skips.Count == 0) await KeepDistanceAsync(cancel);
        lastAppend = clock.GetTimestamp();
        await log.AppendAsync(forPacks, cancel);
    }

    public ValueTask DisposeAsync()
    {
        rearranging.Dispose();
        return rows.DisposeAsync();
    }

    private async Task MoveHorizonAsync(IReadOnlyCollection<AttemptRecord> attempts, CancellationToken cancel)
    {
        var (plain, latest) = (0, long.MinValue);
        foreach (var attempt in attempts.Where(PackEntry.Concerns))
        {
            latest = Math.Max(latest, attempt.Id.Execution.Due.ToUnixTimeSeconds());
            if (PackEntry.IsPlain(attempt)) plain++;
        }

        if (latest > knownHorizon) knownHorizon = await packs.HorizonAsync(cancel) ?? long.MinValue;
        if (plain == 0 || Rule?.Packs(plain, HasPacks) != true || latest + Ahead < knownHorizon) return;
        await packs.ExtendAsync(latest + (2 * Ahead), cancel);
        knownHorizon = latest + (2 * Ahead);
    }

    private Task KeepDistanceAsync(CancellationToken cancel) =>
        lastAppend is { } last && Distance - clock.GetElapsedTime(last) is { Ticks: > 0 } left ? Task.Delay(left, clock, cancel) : Task.CompletedTask;

    private async Task FoldAsync(CancellationToken cancel)
    {
        await rearranging.WaitAsync(cancel);
        try
        {
            await log.FoldAsync(cancel);
        }
        finally
        {
            rearranging.Release();
        }
    }
}
