namespace Dcron.Actors.History;

/// <summary>Reduces the batches of one write to one record per attempt and per skip. Not thread-safe.</summary>
internal sealed class BatchCoalescer
{
    /// <summary>Reused, because a new dictionary per write would dominate the allocations for packed results.</summary>
    private readonly Dictionary<AttemptId, AttemptRecord> bestRecordByAttempt = [];

    public List<AttemptRecord> MergeAttempts(List<WriteQueue.Batch> batches)
    {
        foreach (var attempt in batches.SelectMany(b => b.Attempts))
            if (!bestRecordByAttempt.TryAdd(attempt.Id, attempt))
                bestRecordByAttempt[attempt.Id] = Evidence.ChooseMoreReliable(bestRecordByAttempt[attempt.Id], attempt);
        List<AttemptRecord> records = [.. bestRecordByAttempt.Values];
        bestRecordByAttempt.Clear();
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
