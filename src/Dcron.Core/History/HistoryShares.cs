namespace Dcron.Core.History;

/// <summary>The size of one attempt or skip in the history, or of a group of them.</summary>
/// <param name="Due">Entries with the same due time are kept or evicted together.</param>
public readonly record struct HistoryEntry(long Due, bool IsAttempt, long RecordBytes, long OutputBytes);

/// <summary>
/// The retained part of a job's history: its newest <paramref name="KeptRecordCount"/> entries, of which the newest
/// <paramref name="KeptOutputCount"/> keep their output.
/// </summary>
public readonly record struct RetainedHistory(int KeptRecordCount, int KeptOutputCount, long KeptBytes);

/// <summary>Divides a size limit among the histories of jobs. All jobs get the same share, the largest that fits, so a
/// job that is below it loses nothing. A job above it loses old output first, then old records, but not its last
/// run.</summary>
public static class HistoryShares
{
    /// <param name="jobs">The entries of each job, newest first.</param>
    /// <returns>The retained part of each job's history. The total never exceeds the limit.</returns>
    public static RetainedHistory[] PlanRetention(IReadOnlyList<IReadOnlyList<HistoryEntry>> jobs, long limit)
    {
        var fits = 0L;
        var tooLarge = limit + 1;
        while (tooLarge - fits > 1)
        {
            var share = fits + ((tooLarge - fits) / 2);
            if (jobs.Sum(job => TrimToShare(job, share).KeptBytes) <= limit)
                fits = share;
            else
                tooLarge = share;
        }

        var cuts = jobs.Select(job => TrimToShare(job, fits)).ToArray();

        // The size limit protects the store, so if the jobs' last runs alone exceed it, evict those too, largest first.
        var excess = cuts.Sum(cut => cut.KeptBytes) - limit;
        var largestFirst = Enumerable
            .Range(0, cuts.Length)
            .OrderByDescending(i => cuts[i].KeptBytes)
            .ThenBy(i => jobs[i] is [var last, ..] ? last.Due : 0);
        foreach (var i in largestFirst)
        {
            if (excess <= 0)
                break;
            excess -= cuts[i].KeptBytes;
            cuts[i] = default;
        }

        return cuts;
    }

    private static RetainedHistory TrimToShare(IReadOnlyList<HistoryEntry> job, long share)
    {
        var recordBytes = 0L;
        var lastRun = 0;
        for (var i = job.Count - 1; i >= 0; i--)
        {
            recordBytes += job[i].RecordBytes;
            if (job[i].IsAttempt)
                lastRun = i;
        }

        // Half of the share is reserved for output. Otherwise a job with very many runs would lose even its latest
        // output.
        var outputs = 0;
        var room = Math.Max(share - recordBytes, share / 2);
        while (outputs < job.Count && (room -= job[outputs].OutputBytes) >= 0)
            outputs++;

        var records = 0;
        var bytes = 0L;
        for (; records < job.Count; records++)
        {
            var size = job[records].RecordBytes + (records < outputs ? job[records].OutputBytes : 0);
            if (records > lastRun && job[records].Due != job[records - 1].Due && bytes + size > share)
                break;
            bytes += size;
        }

        return new RetainedHistory(records, Math.Min(outputs, records), bytes);
    }
}
