using System.Numerics;
using System.Runtime.InteropServices;

namespace Dcron.Actors.History.Packs;

/// <summary>Keeps the newest executions, except attempts that are older than both cutoffs.</summary>
internal readonly record struct Retention(int Keep, long DueBefore, long EndedBefore)
{
    public static Retention FromPolicy(HistoryPolicy policy, DateTimeOffset now) =>
        policy.MaxAge is { } age && now - DateTimeOffset.UnixEpoch > age
            ? new(policy.Keep, (now - age).ToUnixTimeSeconds(), (now - age).ToUnixTimeMilliseconds())
            : new(policy.Keep, long.MinValue, long.MinValue);
}

/// <summary>
/// Decides which of a job's entries to remove from packs. Most are only counted, as one bit each, and an entry is
/// decoded only if necessary.
/// </summary>
internal sealed class SweptJob(JobId job, Retention retention)
{
    private readonly Dictionary<long, ulong> dueBits = [];
    private readonly HashSet<long> tombstones = [];
    private readonly HashSet<long> alsoInRows = [];
    private readonly Dictionary<long, PackedResult> decoded = [];
    private readonly HashSet<(long Due, string Node)> removed = [];
    private long excessThrough = long.MinValue;

    public JobId Job => job;

    public Retention Retention => retention;

    public ExecutionId? ExcessRow { get; private set; }

    public bool HasOldRow { get; private set; }

    public long ReadThrough { get; private set; } = long.MinValue;

    public long RemoveThrough => Math.Max(ReadThrough, excessThrough);

    public long? DeletedThrough { get; private set; }

    public void Count(PackEntry entry)
    {
        if (entry.IsTombstone)
            tombstones.Add(entry.Due);
        else
            CollectionsMarshal.GetValueRefOrAddDefault(dueBits, entry.Due >> 6, out _) |= 1UL << (int)(entry.Due & 63);
        if (entry.IsTombstone || entry.Due < retention.DueBefore)
            ReadThrough = Math.Max(ReadThrough, entry.Due);
    }

    /// <summary>Applies the retention count to the executions in packs and rows together, newest first.</summary>
    public void ApplyRetentionCount(IEnumerable<ExecutionId> inRows)
    {
        var rows = new Queue<ExecutionId>(
            inRows.OrderByDescending(id => id.Due).ThenByDescending(id => id.Suffix, StringComparer.Ordinal)
        );
        HasOldRow = rows.Any(id => id.Due.ToUnixTimeSeconds() < retention.DueBefore);
        var room = retention.Keep;
        foreach (var due in GetDueTimesNewestFirst())
        {
            if (CountRowsFrom(due))
            {
                alsoInRows.Add(due);
                ReadThrough = Math.Max(ReadThrough, due);
            }
            else if (--room < 0 && DeletedThrough is null)
            {
                DeletedThrough = excessThrough = due;
            }
        }

        CountRowsFrom(long.MinValue);

        // Counts rows due at or after this time. True if its scheduled execution has a row.
        bool CountRowsFrom(long due)
        {
            while (rows.TryPeek(out var row) && row.Due.ToUnixTimeSeconds() >= due)
            {
                if (--room < 0)
                    ExcessRow ??= row;
                if (rows.Dequeue().Suffix == "" && row.Due.ToUnixTimeSeconds() == due)
                    return true;
            }

            return false;
        }
    }

    public void Read(PackEntry entry, PackedNames names, long order)
    {
        if (entry.Due >= retention.DueBefore && !tombstones.Contains(entry.Due) && !alsoInRows.Contains(entry.Due))
            return;
        var end = entry.Read(job, names.GetNodeName(entry), order);
        end.Previous = decoded.GetValueOrDefault(end.Due);
        decoded[end.Due] = end;
    }

    /// <summary>Decides which decoded entries to remove.</summary>
    /// <returns>The results to move to rows because their execution already has one. Otherwise a superseded record
    /// would reappear when the winning one is deleted.</returns>
    public List<AttemptRecord> DecideRemovals()
    {
        foreach (var end in decoded.Values.SelectMany(execution => execution.GetLatestPerNode()))
        {
            var staysInRows = end.IsTombstone || alsoInRows.Contains(end.Due);
            var isOld = end.Due < retention.DueBefore && end.Finished < retention.EndedBefore;
            if (staysInRows || isOld)
                removed.Add((end.Due, end.Node));
            if (!staysInRows && isOld)
                DeletedThrough = Math.Max(DeletedThrough ?? end.Due, end.Due);
        }

        return [.. alsoInRows.SelectMany(due => decoded[due].ToRecords())];
    }

    public bool ShouldRemove(PackEntry entry, PackedNames names) =>
        entry.Due <= excessThrough
        || (entry.Due <= ReadThrough && removed.Contains((entry.Due, names.GetNodeName(entry))));

    private IEnumerable<long> GetDueTimesNewestFirst()
    {
        foreach (var word in dueBits.Keys.OrderDescending())
            for (var bits = dueBits[word]; bits != 0; bits ^= 1UL << BitOperations.Log2(bits))
                yield return (word << 6) + BitOperations.Log2(bits);
    }
}
