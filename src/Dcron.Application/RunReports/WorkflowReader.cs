namespace Dcron.Application.RunReports;

/// <summary>Reads the state of jobs in one run of their workflow. A run is a due time, plus a suffix if a manual run or
/// a backfill began it.</summary>
public sealed class WorkflowReader(IDcronClient client, TimeProvider clock)
{
    private const int MaxExecutionsPerDueTime = 100;
    private const int MaxRecentDueTimes = 10;

    /// <summary>The latest state of a job in the run of <paramref name="place"/>, reruns included.</summary>
    /// <returns>Null if the job was not due then, or the run has not reached it.</returns>
    public async Task<DueFate?> GetDueTimeStateAsync(JobView job, ExecutionId place, CancellationToken cancel)
    {
        var name = job.Definition.Name;
        var due = place.Due;
        var now = clock.GetUtcNow();
        if (due <= DateTimeOffset.UnixEpoch)
            return null;
        var entries = await client.ListDueTimeOutcomesAsync(name, due.AddSeconds(-1), due, cancel) ?? [];
        var scheduled = DueFate.FromEntries(job, entries, now).FirstOrDefault(one => one.Due == due);
        if (string.IsNullOrEmpty(place.Suffix))
            return scheduled;

        // The due time outcomes omit manual runs, so query the executions.
        var query = new ExecutionQuery
        {
            Job = name,
            From = due,
            To = due,
            Summarized = true,
        };
        var recorded = await client.SearchExecutionsAsync(query, null, MaxExecutionsPerDueTime, cancel);
        var runs = job.OpenExecutions.Where(open => open.Id.Due == due).Concat(recorded.Items).ToList();
        var original = runs.Find(run => run.Id.Suffix == place.Suffix);
        // A backfill has the state of the scheduled due time that it fills.
        if (original is { Trigger: Trigger.Backfill, InPlaceOf: null })
            return scheduled;
        return DueFate.ForWorkflowRun(job, place.Suffix, runs, now);
    }

    /// <summary>The latest due time that has a result or is being rerun. Skips that were intended, or that only followed
    /// from a long run, do not count.</summary>
    public async Task<DueFate?> FindLatestResultAsync(JobView job, CancellationToken cancel)
    {
        var recent = await GetLatestDueTimesAsync(job, clock.GetUtcNow(), MaxRecentDueTimes, cancel);
        foreach (var at in recent.Union(job.LastOutcomes.Select(last => last.Execution.Due)).OrderDescending())
        {
            var due = await GetDueTimeStateAsync(job, ExecutionId.Scheduled(job.Definition.Name, at), cancel);
            if (
                due is { Fate: Fate.Ran or Fate.Failed or Fate.Marked } or { Fate: Fate.Open, IsRerun: true }
                || (due is { Fate: Fate.NeverRan } && !OverlapStreak.IsOverlapResult(Outcome.Skipped, due.Entry.Reason))
            )
                return due;
        }

        return null;
    }

    /// <summary>The latest states of several jobs in one run. Jobs without a state are omitted.</summary>
    public async Task<List<DueFate>> GetDueTimeStatesAsync(
        IEnumerable<JobView> jobs,
        ExecutionId place,
        CancellationToken cancel
    )
    {
        var found = new List<DueFate>();
        foreach (var some in jobs.Chunk(DueTimeCounter.MaxParallelRequests))
            found.AddRange(
                (await Task.WhenAll(some.Select(job => GetDueTimeStateAsync(job, place, cancel)))).OfType<DueFate>()
            );
        return found;
    }

    /// <summary>The workflow around the job of <paramref name="place"/>, with the state of each step.</summary>
    /// <param name="known">States of this run that were already read. Their failures are kept if the workflow is
    /// truncated.</param>
    public async Task<WorkflowRun> ReadAsync(
        VisibleJobGraph chains,
        ExecutionId place,
        IEnumerable<DueFate> known,
        CancellationToken cancel
    )
    {
        var fates = known.DistinctBy(due => due.Job).ToDictionary(due => due.Job);
        var workflow = chains.GetSurroundingWorkflow(place.Job, job =>
            fates.GetValueOrDefault(job) is { IsFailure: true, IsBlockedByUpstream: false }
        );
        var missing = workflow
            .Steps.Where(step => !fates.ContainsKey(step.Job))
            .Select(step => chains.FindJob(step.Job))
            .OfType<JobView>()
            .ToList();
        foreach (var due in await GetDueTimeStatesAsync(missing, place, cancel))
            fates[due.Job] = due;
        return workflow with
        {
            Steps = [.. workflow.Steps.Select(step => step with { Result = fates.GetValueOrDefault(step.Job) })],
        };
    }

    /// <param name="jobs">The rows, at most <see cref="RunGrid.MaxRows"/>.</param>
    /// <param name="through">The latest due time to include.</param>
    public async Task<RunGrid> ReadGridAsync(
        IReadOnlyList<JobView> jobs,
        DateTimeOffset through,
        CancellationToken cancel
    )
    {
        // Fetch one extra column to detect older due times.
        const int Wanted = RunGrid.MaxColumns + 1;
        var dueTimes = new SortedSet<DateTimeOffset>();
        foreach (var some in jobs.Chunk(DueTimeCounter.MaxParallelRequests))
        {
            var latest = await Task.WhenAll(some.Select(job => GetLatestDueTimesAsync(job, through, Wanted, cancel)));
            dueTimes.UnionWith(latest.SelectMany(times => times));
        }

        var fates = new List<DueFate>();
        var unread = ImmutableArray.CreateBuilder<JobId>();
        var after = dueTimes.TakeLast(Wanted).DefaultIfEmpty(through).First().AddSeconds(-1);
        foreach (var some in jobs.Chunk(DueTimeCounter.MaxParallelRequests))
        foreach (var (job, entries) in some.Zip(await Task.WhenAll(some.Select(AccountAsync))))
        {
            if (entries is { } read)
                fates.AddRange(DueFate.FromEntries(job, read, clock.GetUtcNow()));
            else
                unread.Add(job.Definition.Name);
        }

        var grid = RunGrid.Create(jobs.Select(job => job.Definition.Name), fates);
        return grid with { JobsWithUnreadableHistory = unread.ToImmutable() };

        async Task<ImmutableArray<AccountingEntry>?> AccountAsync(JobView job)
        {
            try
            {
                return await client.ListDueTimeOutcomesAsync(job.Definition.Name, after, through, cancel) ?? [];
            }
            catch (TooManyDueTimesException)
            {
                return null;
            }
        }
    }

    // Combines due times from the schedule and from the history. Only the schedule has due times without an execution,
    // and only the history has those of earlier schedules and of dependent jobs.
    private async Task<IEnumerable<DateTimeOffset>> GetLatestDueTimesAsync(
        JobView job,
        DateTimeOffset through,
        int limit,
        CancellationToken cancel
    )
    {
        var query = new ExecutionQuery
        {
            Job = job.Definition.Name,
            To = through,
            Summarized = true,
        };
        var recorded = await client.SearchExecutionsAsync(query, null, 4 * limit, cancel);
        var runs = job
            .OpenExecutions.Concat(recorded.Items)
            .Where(run => run.Id.Due <= through && IsScheduledOrBackfillRun(run))
            .Select(run => run.Id.Due);
        return job.QuarantineReason is null && job.UpdatedAt < through
            ? runs.Concat(DueTimes.LatestBetween(job.Definition, job.UpdatedAt, through, limit))
            : runs;
    }

    private static bool IsScheduledOrBackfillRun(ExecutionView run) =>
        string.IsNullOrEmpty((run.InPlaceOf ?? run.Id).Suffix) || run is { Trigger: Trigger.Backfill, InPlaceOf: null };
}
