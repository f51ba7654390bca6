namespace Dcron.Application.RunReports;

/// <summary>Reads the due times that were missed without an execution, so that lists of runs can show them.</summary>
/// <param name="pages">Multiplies the limits on what is read.</param>
public sealed class MissedRunReader(IDcronClient client, int pages)
{
    private const int MaxJobs = 50;
    private const int MaxDueTimesPerJob = 200;

    // Finding the affected jobs among many reads the whole history of the period.
    private static readonly TimeSpan MaxPeriodForManyJobs = TimeSpan.FromDays(1);

    /// <summary>Whether more pages may find more.</summary>
    public bool HasReachedLimit { get; private set; }

    public async Task<List<ExecutionView>> ReadAsync(
        IReadOnlyList<JobView> jobs,
        DateTimeOffset after,
        DateTimeOffset through,
        CancellationToken cancel
    )
    {
        if (jobs.Count > pages * MaxJobs)
        {
            var summaries = await client.SummarizeExecutionsAsync(
                Instants.Later(after, through - (pages * MaxPeriodForManyJobs)),
                through,
                cancel
            ) ?? [];
            var affected = summaries
                .Where(one =>
                    one.OtherRecords.Skips.Any(skip =>
                        StatusWords.ForOutcome(Outcome.Skipped, skip.Reason) == StatusWords.DidNotRun
                    )
                )
                .Select(one => one.Job)
                .ToHashSet();
            jobs = [.. jobs.Where(job => job.Problem is not null || affected.Contains(job.Definition.Name))];
            HasReachedLimit = jobs.Count > pages * MaxJobs;
        }

        List<ExecutionView> missed = [];
        foreach (var some in jobs.Take(pages * MaxJobs).Chunk(DueTimeCounter.MaxParallelRequests))
            missed.AddRange(
                (await Task.WhenAll(some.Select(job => ReadAsync(job, after, through, cancel)))).SelectMany(runs =>
                    runs
                )
            );
        return missed;
    }

    private async Task<IEnumerable<ExecutionView>> ReadAsync(
        JobView job,
        DateTimeOffset after,
        DateTimeOffset through,
        CancellationToken cancel
    )
    {
        after = Instants.Later(after, job.CreatedAt.AddSeconds(-1));
        if (after >= through || job.QuarantineReason is not null)
            return [];
        var latest = DueTimes.LatestBetween(job.Definition, after, through, pages * MaxDueTimesPerJob).ToList();
        var isCut = latest.Count == pages * MaxDueTimesPerJob;
        if (isCut)
            after = latest.Min();
        try
        {
            var entries = await client.ListDueTimeOutcomesAsync(job.Definition.Name, after, through, cancel) ?? [];
            var missed = DueFate
                .FromEntries(job, entries, through)
                .Where(due => due is { Fate: Fate.NeverRan, Entry.Execution: null })
                .Select(due => new ExecutionView(due.RerunTarget, Trigger.Schedule, job.Revision, [])
                {
                    Outcome = Outcome.Skipped,
                    Reason = due.Entry.Reason,
                })
                .ToList();
            if (isCut && missed.Count > 0)
                HasReachedLimit = true;
            return missed;
        }
        catch (TooManyDueTimesException)
        {
            // An earlier schedule was much more frequent.
            return await ReadAsync(job, after + ((through - after) / 2), through, cancel);
        }
    }
}
