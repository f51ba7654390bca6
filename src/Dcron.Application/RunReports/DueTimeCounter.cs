namespace Dcron.Application.RunReports;

/// <summary>
/// Counts the due time outcomes of many jobs. Querying 20,000 jobs individually would take a minute, so a job is
/// queried only if neither its recent outcomes nor a summary of the whole history suffices.
/// </summary>
/// <param name="deadline">Jobs that are not counted by then are reported as unread.</param>
internal sealed class DueTimeCounter(
    IDcronClient client,
    RunReportQuery reportQuery,
    TimeProvider clock,
    DateTimeOffset deadline
)
{
    public const int MaxParallelRequests = 8;

    // The relative costs of one record in a summary query, one record in a per-job query, a per-job query itself and a
    // summary query itself.
    private const int SummarizedRecordCost = 1,
        RecordReadCost = 20,
        JobQueryCost = 2_000,
        SummaryQueryCost = 50 * JobQueryCost;

    // Up to this many jobs are queried individually, which also finds the node and output of an unrecorded failure.
    private const int MaxJobsAwaitingHistory = SummaryQueryCost / JobQueryCost;

    // Keeps each request well within the client's timeout.
    private const int RecordsPerRequest = 1_200_000;

    // These two limits bound the memory that counting uses.
    private const int MaxEntriesPerJob = 300_000;
    private const int MaxNotableDueTimes = 500_000;

    private readonly RunReportTally tally = new(reportQuery, clock.GetUtcNow());
    private readonly RunReportWindow window = reportQuery.Window;
    private readonly HashSet<ExecutionId> unrecordedFailures = [];
    private Dictionary<JobId, JobSummary> summaries = [];

    private bool IsOverBudget => clock.GetUtcNow() > deadline || tally.DueTimesToDescribe.Count > MaxNotableDueTimes;

    /// <param name="all">The read model that the jobs come from.</param>
    public async Task<RunReportTally> CountAsync(IEnumerable<JobView> jobs, JobReadModel all, CancellationToken cancel)
    {
        var bulk = new BulkAccounting(tally, window, clock.GetUtcNow(), areViewsCurrent: all.StaleSince is null);
        var left = new List<JobDueTimes>();
        var asked = 0;
        var records = 0L;
        var cost = 0L;
        foreach (var view in jobs)
        {
            var job = bulk.GetJobDueTimes(view);
            asked = asked + 1;
            records = records + job.EstimatedRecordCount;
            if (bulk.TryCountFromRecentOutcomes(job))
                continue;
            left.Add(job);
            cost += JobQueryCost + ((long)RecordReadCost * job.EstimatedRecordCount);
        }

        // A summary query also reads the jobs that were not requested, so its cost depends on the records of all jobs.
        if (cost > SummaryQueryCost && asked < all.Count)
            records = all.Jobs.Sum(job => (long)bulk.GetJobDueTimes(job).EstimatedRecordCount);
        var summaryCost = SummaryQueryCost + (SummarizedRecordCost * records);
        if (cost > summaryCost && await SummarizeHistoryAsync(records, cancel) is { } read)
        {
            summaries = read;
            left.RemoveAll(job => TryCount(job, GetSummary(job.View.Definition.Name)));

            // A history that is behind is also slow, so querying it for each of many failed jobs would take too long.
            if (left.Count > MaxJobsAwaitingHistory)
                left.RemoveAll(TryCountWithUnrecordedFailures);
            foreach (var job in left)
                summaries.Remove(job.View.Definition.Name);
        }

        // Read jobs with failures or skips first, in case time runs out.
        var views = left.Select(job => job.View);
        await CountIndividuallyAsync(views.OrderByDescending(HasFailedOrSkipped), cancel);
        return tally;

        bool HasFailedOrSkipped(JobView job) =>
            job.Counters.LastFailure >= window.From || job.RecentOutcomes.Contains(Outcome.Skipped);

        JobSummary GetSummary(JobId name) => summaries.GetValueOrDefault(name) ?? JobSummary.Empty(name);

        bool TryCount(JobDueTimes job, JobSummary summary) =>
            tally.DueTimesToDescribe.Count <= MaxNotableDueTimes
            && (all.LeftoversByJob.IsEmpty || !all.LeftoversByJob.ContainsKey(summary.Job))
            && bulk.TryCountFromSummary(job, summary);

        bool TryCountWithUnrecordedFailures(JobDueTimes job)
        {
            var summary = GetSummary(job.View.Definition.Name);
            var failures = bulk.GetUnrecordedFailures(job.View, summary);
            if (failures.Count == 0 || !TryCount(job, summary.WithExecutions(failures)))
                return false;
            unrecordedFailures.UnionWith(failures.Select(failure => failure.Id));
            return true;
        }
    }

    /// <summary>Whether a failure was counted from its job's view, because the history does not have it yet.</summary>
    public bool IsUnrecorded(ExecutionId id) => unrecordedFailures.Contains(id);

    /// <summary>Returns an unsuccessful execution from the summary, without output, or null if it must be read from the
    /// history.</summary>
    public ExecutionView? FindSummarizedExecution(ExecutionId id) =>
        summaries.GetValueOrDefault(id.Job)?.OtherRecords.Executions.LastOrDefault(one => one.Id == id) is { } recorded
            ? ExecutionViews.FromRecord(recorded, withOutput: false)
            : null;

    /// <returns>Null if no summary is available in time.</returns>
    private async Task<Dictionary<JobId, JobSummary>?> SummarizeHistoryAsync(long records, CancellationToken cancel)
    {
        var found = new Dictionary<JobId, JobSummary>();
        var windowSeconds = (window.LastIncludedSecond - window.SecondBeforeStart).TotalSeconds;
        var seconds = (long)Math.Ceiling(windowSeconds * Math.Min(1, RecordsPerRequest / (records + 1.0)));
        for (var through = window.LastIncludedSecond; through > window.SecondBeforeStart; )
        {
            var after = Instants.Later(through.AddSeconds(-seconds), window.SecondBeforeStart);
            if (IsOverBudget || await client.SummarizeExecutionsAsync(after, through, cancel) is not { } part)
                return null;
            found.EnsureCapacity(part.Length);
            var count = 0L;
            foreach (var job in part)
            {
                if (!found.TryAdd(job.Job, job))
                    found[job.Job] = job.Append(found[job.Job]);
                count += job.OtherRecords.Executions.Length;
                foreach (var series in job.SuccessfulDueTimes)
                    count += series.Count;
            }

            // Query a longer period next if this one had few records. The loop goes back in time, and older records
            // have often been trimmed.
            if (count < RecordsPerRequest / 4)
                seconds *= 4;
            through = after;
        }

        return found;
    }

    private async Task CountIndividuallyAsync(IEnumerable<JobView> jobs, CancellationToken cancel)
    {
        foreach (var some in jobs.Chunk(MaxParallelRequests))
        {
            var outcomes = await Task.WhenAll(
                some.Select(job => ReadDueTimeOutcomesAsync(job.Definition.Name, cancel))
            );
            foreach (var (job, entries) in some.Zip(outcomes))
                if (entries is null)
                    tally.UncountedJobs.Add(job.Definition.Name);
                else
                    tally.Add(job.Definition, DueFate.FromEntries(job, entries, clock.GetUtcNow()));
        }
    }

    private async Task<List<AccountingEntry>?> ReadDueTimeOutcomesAsync(JobId job, CancellationToken cancel)
    {
        var entries = new List<AccountingEntry>();
        var after = window.SecondBeforeStart;
        var seconds = (long)(window.LastIncludedSecond - after).TotalSeconds;
        while (after < window.LastIncludedSecond)
        {
            if (IsOverBudget || seconds == 0 || entries.Count > MaxEntriesPerJob)
                return null;
            try
            {
                var through = Instants.Earlier(after.AddSeconds(seconds), window.LastIncludedSecond);
                entries.AddRange(await client.ListDueTimeOutcomesAsync(job, after, through, cancel) ?? []);
                after = through;
            }
            catch (TooManyDueTimesException)
            {
                seconds /= 4;
            }
        }

        return entries;
    }
}
