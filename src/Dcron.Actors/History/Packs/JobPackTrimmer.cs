using System.Numerics;

namespace Dcron.Actors.History.Packs;

/// <summary>A job's retention limits. The newest MaxExecutions executions are kept, except for attempts that were due
/// before the due cutoff and also ended before the end cutoff.</summary>
internal readonly record struct Retention(int MaxExecutions, long DueCutoffUnixSeconds, long EndCutoffUnixMs)
{
    /// <summary>How many of the newest packed executions are exempt from the cutoffs.</summary>
    public int KeptRuns { get; private init; }

    public static Retention FromPolicy(HistoryPolicy policy, DateTimeOffset now) =>
        policy.MaxAge is { } age && now - DateTimeOffset.UnixEpoch > age
            ? new(policy.Keep, (now - age).ToUnixTimeSeconds(), (now - age).ToUnixTimeMilliseconds())
            {
                KeptRuns = policy.HasDefaultAge ? DefaultRetention.KeptRuns : 0,
            }
            : new(policy.Keep, long.MinValue, long.MinValue);
}

/// <summary>Decides which of a job's entries to remove from packs. Most are only counted, as one bit each, and an entry
/// is decoded only if necessary.</summary>
internal sealed class JobPackTrimmer(JobId job, Retention retention)
{
    private readonly Dictionary<long, ulong> dueTimeBitmap = [];
    private readonly HashSet<long> tombstoneDueTimes = [];
    private readonly HashSet<long> dueTimesAlsoInRows = [];
    private readonly Dictionary<long, PackedResult> decodedByDueTime = [];
    private readonly HashSet<(long Due, string Node)> entriesToRemove = [];
    private long latestExcessDueTime = long.MinValue;

    public JobId Job => job;

    public Retention Retention => retention;

    public ExecutionId? NewestRowBeyondRetention { get; private set; }

    public bool MayHaveExpiredRow { get; private set; }

    public long LastDueTimeToDecode { get; private set; } = long.MinValue;

    public long LastRemovableDueTime => Math.Max(LastDueTimeToDecode, latestExcessDueTime);

    public long? LastDeletedDueTime { get; private set; }

    public void CountEntry(PackEntry entry)
    {
        if (entry.IsTombstone)
            tombstoneDueTimes.Add(entry.DueUnixSeconds);
        else
            CollectionsMarshal.GetValueRefOrAddDefault(dueTimeBitmap, entry.DueUnixSeconds >> 6, out _) |=
                1UL << (int)(entry.DueUnixSeconds & 63);
        if (entry.IsTombstone || entry.DueUnixSeconds < retention.DueCutoffUnixSeconds)
            LastDueTimeToDecode = Math.Max(LastDueTimeToDecode, entry.DueUnixSeconds);
    }

    /// <summary>Applies the retention count to the executions in packs and rows together, newest first.</summary>
    public void ApplyRetentionCount(IEnumerable<ExecutionId> inRows)
    {
        var newestFirst = inRows
            .OrderByDescending(id => id.Due)
            .ThenByDescending(id => id.Suffix, StringComparer.Ordinal);
        var rows = new Queue<ExecutionId>(newestFirst);
        MayHaveExpiredRow = rows.Any(id => id.Due.ToUnixTimeSeconds() < retention.DueCutoffUnixSeconds);
        var room = retention.MaxExecutions;
        foreach (var due in GetDueTimesNewestFirst())
        {
            if (CountRowsFrom(due))
            {
                dueTimesAlsoInRows.Add(due);
                LastDueTimeToDecode = Math.Max(LastDueTimeToDecode, due);
            }
            else if (--room < 0 && LastDeletedDueTime is null)
            {
                LastDeletedDueTime = latestExcessDueTime = due;
            }
        }

        CountRowsFrom(long.MinValue);

        // Counts the rows due at or after the given time against the retention count. Returns true if the execution
        // scheduled for exactly that time has a row.
        bool CountRowsFrom(long due)
        {
            while (rows.TryPeek(out var row) && row.Due.ToUnixTimeSeconds() >= due)
            {
                if (--room < 0)
                    NewestRowBeyondRetention ??= row;
                if (rows.Dequeue().Suffix == "" && row.Due.ToUnixTimeSeconds() == due)
                    return true;
            }

            return false;
        }
    }

    public void DecodeEntryIfNeeded(PackEntry entry, PackedNames names, long order)
    {
        var due = entry.DueUnixSeconds;
        var isOld = due < retention.DueCutoffUnixSeconds;
        if (!isOld && !tombstoneDueTimes.Contains(due) && !dueTimesAlsoInRows.Contains(due))
            return;
        var end = entry.Read(job, names.GetNodeName(entry), order);
        end.PreviousEntry = decodedByDueTime.GetValueOrDefault(end.DueUnixSeconds);
        decodedByDueTime[end.DueUnixSeconds] = end;
    }

    /// <summary>Decides which decoded entries to remove.</summary>
    /// <returns>The results to move to rows because their execution already has one. Otherwise a superseded record
    /// would reappear when the winning one is deleted.</returns>
    public List<AttemptRecord> DecideRemovals()
    {
        var dueCutoff = GetDueTimesNewestFirst().Take(retention.KeptRuns).Append(retention.DueCutoffUnixSeconds).Min();
        foreach (var end in decodedByDueTime.Values.SelectMany(execution => execution.GetLatestPerNode()))
        {
            var staysInRows = end.IsTombstone || dueTimesAlsoInRows.Contains(end.DueUnixSeconds);
            var isOld = end.DueUnixSeconds < dueCutoff && end.FinishedAtUnixMs < retention.EndCutoffUnixMs;
            if (staysInRows || isOld)
                entriesToRemove.Add((end.DueUnixSeconds, end.Node));
            if (!staysInRows && isOld)
                LastDeletedDueTime = Math.Max(LastDeletedDueTime ?? end.DueUnixSeconds, end.DueUnixSeconds);
        }

        return [.. dueTimesAlsoInRows.SelectMany(due => decodedByDueTime[due].ToRecords())];
    }

    public bool ShouldRemove(PackEntry entry, PackedNames names) =>
        entry.DueUnixSeconds <= latestExcessDueTime
        || (
            entry.DueUnixSeconds <= LastDueTimeToDecode
            && entriesToRemove.Contains((entry.DueUnixSeconds, names.GetNodeName(entry)))
        );

    private IEnumerable<long> GetDueTimesNewestFirst()
    {
        foreach (var word in dueTimeBitmap.Keys.OrderDescending())
            for (var bits = dueTimeBitmap[word]; bits != 0; bits ^= 1UL << BitOperations.Log2(bits))
                yield return (word << 6) + BitOperations.Log2(bits);
    }
}
