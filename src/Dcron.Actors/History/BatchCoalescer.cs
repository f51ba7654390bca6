namespace Dcron.Actors.History;

/// <summary>Reduces the batches of one write to one record per attempt and per skip. Not thread-safe.</summary>
internal sealed class BatchCoalescer
{
    /// <summary>Reused, because a new dictionary per write would dominate the allocations for packed results.</summary>
    private readonly Dictionary<AttemptId, AttemptRecord> best = [];

    public List<AttemptRecord> MergeAttempts(List<WriteQueue.Batch> batches)
    {
        foreach (var attempt in batches.SelectMany(b => b.Attempts))
            if (!best.TryAdd(attempt.Id, attempt))
                best[attempt.Id] = Evidence.ChooseBetter(best[attempt.Id], attempt);
        List<AttemptRecord> records = [.. best.Values];
        best.Clear();
        return records;
    }

    public static List<SkipRecord> MergeSkips(List<WriteQueue.Batch> batches)
    {
        var latest = new Dictionary<(JobId, DateTimeOffset, DateTimeOffset, string), SkipRecord>();
        foreach (var skip in batches.SelectMany(b => b.Skips))
            latest[(skip.Job, skip.After, skip.Through, skip.Suffix)] = skip;
        return [.. latest.Values];
    }
}
