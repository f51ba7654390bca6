using Dcron.Actors.Protocol;

namespace Dcron.Actors.Alerts;

/// <summary>Finds alert changes for the alert actor. It evaluates only jobs with new events and, in rotation, jobs with
/// open incidents or SLAs. Not thread-safe. A failed evaluation loses no input.</summary>
internal sealed class AlertEvaluator(AlertFactsReader factsReader, AlertDependencies alerting, TimeProvider clock)
{
    private const int MaxChangedJobsPerEvaluation = 250,
        MaxPeriodicJobsPerEvaluation = 2000,
        MaxConcurrentReads = 8;

    // Jobs may be saved and deleted in any order.
    private static readonly TimeSpan MissingParentGracePeriod = TimeSpan.FromSeconds(30);

    // Limits the wait for history: an alert without its output is better than no alert.
    private static readonly TimeSpan HistoryTimeout = TimeSpan.FromSeconds(8);

    // A newly started partition does not know which attempts have started until the executors report.
    private static readonly TimeSpan ExecutorReportGracePeriod = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan EventCutoffLag = TimeSpan.FromHours(1);

    private readonly SlaJobTracker slaJobs = new(factsReader, alerting.GetClient);
    private readonly ClusterAlerts clusterAlerts = new();
    private readonly RunDetailReader details = new(alerting);
    private readonly HashSet<int> unscannedPartitions = [.. Enumerable.Range(0, factsReader.PartitionCount)];
    private readonly Dictionary<JobId, ImmutableArray<RunFailure>> pendingFailuresByJob = [];
    private readonly Queue<JobId> changedJobs = [];
    private readonly Queue<JobId> jobsToRecheck = [];
    private readonly FiringJobRotation firingJobs = new();

    // Jobs whose node is still uploading its results. The upload may finish without an event, so these jobs are polled
    // until it does.
    private readonly HashSet<JobId> jobsAwaitingResultUpload = [];

    private Dictionary<JobId, DateTimeOffset> parentsMissingSince = [];
    private DateTimeOffset executorReportsExpectedBy;

    /// <summary>Whether an evaluation without new input would find nothing.</summary>
    public bool IsIdle { get; private set; }

    public bool HasBacklog => changedJobs.Count >= MaxChangedJobsPerEvaluation;

    private bool AreAllResponding => Enumerable.Range(0, factsReader.PartitionCount).All(factsReader.IsResponding);

    /// <summary>Schedules a scan of a partition's jobs. This is needed after the partition restarts, because it may not
    /// have sent its last events.</summary>
    public void SchedulePartitionScan(int partition) => unscannedPartitions.Add(partition);

    public void Enqueue(JobId job, RunFailure? setback)
    {
        if (pendingFailuresByJob.TryAdd(job, []))
            changedJobs.Enqueue(job);
        if (setback is not null && pendingFailuresByJob[job].Length < JobState.MaxLastOutcomes)
            pendingFailuresByJob[job] = pendingFailuresByJob[job].Add(setback);
    }

    /// <param name="stalls">The cluster and stuck jobs are checked with each new report, and not if this is null.</param>
    public async Task<AlertEntry> EvaluateAsync(
        ImmutableDictionary<string, Watch> watches,
        DateTimeOffset floor,
        StallReport? stalls,
        CancellationToken cancel
    )
    {
        IsIdle = false;
        // A cutoff in the future, set by a wrong clock, would hide every result until then.
        var isSetBack = floor > clock.Now();
        if (isSetBack)
            floor = clock.Now() - ClockResets.FutureTimeTolerance;
        await ScanPartitionsAsync(floor, cancel);
        if (stalls is not null)
            await EnqueueStuckJobsAsync(cancel);
        if (jobsToRecheck.Count == 0)
            foreach (
                var job in firingJobs.SelectNext(watches.Values).Union(slaJobs.JobIds).Union(jobsAwaitingResultUpload)
            )
                jobsToRecheck.Enqueue(job);

        var now = clock.Now();
        var jobs = changedJobs
            .Take(MaxChangedJobsPerEvaluation)
            .Union(jobsToRecheck.Take(MaxPeriodicJobsPerEvaluation));
        var found = await EvaluateJobsAsync([.. jobs.Where(factsReader.IsResponding)], watches, floor, now, cancel);
        if (stalls is not null && await alerting.ReadClusterHealthAsync(cancel) is var health)
            found.Add(
                clusterAlerts.EvaluateAtScheduler(watches, health, stalls, alerting.Policy.NodeDownGracePeriod, now)
            );

        IsIdle = changedJobs.Count + jobsToRecheck.Count == 0 && AreAllResponding;
        for (var i = 0; i < MaxChangedJobsPerEvaluation && changedJobs.TryDequeue(out var job); i++)
            if (factsReader.IsResponding(job))
                pendingFailuresByJob.Remove(job);
        for (var i = 0; i < MaxPeriodicJobsPerEvaluation && jobsToRecheck.Count > 0; i++)
            jobsToRecheck.Dequeue();
        var isCaughtUp = changedJobs.Count == 0 && jobsToRecheck.Count == 0 && AreAllResponding;
        DateTimeOffset? newFloor = null;
        if (isSetBack)
            newFloor = floor;
        else if (isCaughtUp && now - floor > 2 * EventCutoffLag)
            newFloor = now - EventCutoffLag;
        return AlertEntry.Merge(found) with { Floor = newFloor };
    }

    private async Task ScanPartitionsAsync(DateTimeOffset floor, CancellationToken cancel)
    {
        foreach (
            var index in Enumerable.Range(0, factsReader.PartitionCount).Where(i => factsReader.HasRecovered(i, cancel))
        )
        {
            unscannedPartitions.Add(index);
            pendingFailuresByJob.Keys.Except(changedJobs).ToList().ForEach(changedJobs.Enqueue);
        }

        foreach (var index in unscannedPartitions.Where(factsReader.IsResponding).ToList())
        {
            foreach (var job in await factsReader.FindJobsToEvaluateAsync(index, floor, cancel))
                Enqueue(job, null);
            unscannedPartitions.Remove(index);
            executorReportsExpectedBy = clock.Now() + ExecutorReportGracePeriod;
        }
    }

    private async Task EnqueueStuckJobsAsync(CancellationToken cancel)
    {
        var (stuck, missing) = await factsReader.FindStuckJobsAsync(cancel);
        parentsMissingSince = missing.ToDictionary(
            job => job,
            job => parentsMissingSince.GetValueOrDefault(job, clock.Now())
        );
        foreach (var job in stuck)
            Enqueue(job, null);
    }

    private async Task<List<AlertEntry>> EvaluateJobsAsync(
        List<JobId> names,
        ImmutableDictionary<string, Watch> watches,
        DateTimeOffset floor,
        DateTimeOffset now,
        CancellationToken cancel
    )
    {
        var facts = await factsReader.ReadAsync(names, cancel);
        await RunHistoryReadsAsync(slaJobs.CreateHistoryReads(facts.Values, now), cancel);
        var shortNames = await ReadCrontabShortNamesAsync(facts.Values, cancel);
        var gone = names.FindAll(name => !facts.ContainsKey(name));
        gone.ForEach(slaJobs.RemoveJob);
        jobsAwaitingResultUpload.ExceptWith(gone);
        var goneWatches = gone.Select(name => watches.GetValueOrDefault(name.Value)).OfType<Watch>();
        List<AlertEntry> found = [.. goneWatches.Select(watch => JobAlerts.CloseForDeletedJob(watch, now))];
        List<JobAlertFacts> incomplete = [];
        details.BeginEvaluation(now);
        foreach (var jobFacts in facts.Values)
        {
            var job = await slaJobs.AddSlaFactsAsync(jobFacts, now, cancel);
            job = job with { RecentFailures = pendingFailuresByJob.GetValueOrDefault(jobFacts.Name, []) };
            if (shortNames.TryGetValue(job.Name, out var shortName))
                job = job with { ShortName = shortName.Value };
            var awaitsReports = !now.HasReachedDeadline(executorReportsExpectedBy, ExecutorReportGracePeriod);
            if (awaitsReports && jobFacts.RunTimings.Any(run => run.Duration is null && run.StartDelay > TimeSpan.Zero))
                job = job with { RunTimings = [] };
            if (job.HasReportBacklog(now))
                jobsAwaitingResultUpload.Add(job.Name);
            else
                jobsAwaitingResultUpload.Remove(job.Name);
            if (
                job is { CurrentProblem: null, IsPaused: false }
                && MissingParentRules.FindProblem(job.Definition, Exists) is { } problem
            )
                job = MissingParentRules.FindProblem(job.Definition, ExistedRecently) is null
                    ? job with
                    {
                        IsProblemDetectionComplete = false,
                    }
                    : job with
                    {
                        CurrentProblem = problem,
                    };
            // The first pass shows which runs must be read.
            var reads = details.PendingReads.Count;
            var entry = Evaluate(job, (alert, isUpdate) => details.Request(job.Definition, alert, isUpdate));
            if (details.PendingReads.Count == reads)
                found.Add(entry);
            else
                incomplete.Add(job);
        }

        await RunHistoryReadsAsync(details.PendingReads, cancel);
        return [.. found, .. incomplete.Select(job => Evaluate(job, details.GetResult))];

        bool Exists(JobId parent) => !parentsMissingSince.ContainsKey(parent);

        bool ExistedRecently(JobId parent) =>
            Exists(parent) || (now - parentsMissingSince[parent]).Duration() < MissingParentGracePeriod;

        AlertEntry Evaluate(JobAlertFacts job, AlertEnricher enrich) =>
            JobAlerts.Evaluate(job, watches.GetValueOrDefault(job.Name.Value), floor, now, enrich);
    }

    // Omits short names that belong to an existing job, so that filters match that job instead.
    private async Task<Dictionary<JobId, JobId>> ReadCrontabShortNamesAsync(
        IEnumerable<JobAlertFacts> jobs,
        CancellationToken cancel
    )
    {
        var names = new Dictionary<JobId, JobId>();
        foreach (var job in jobs.Where(job => job.Definition.Crontab is not null))
            if (JobId.TryParse(WatchedNames.GetShortName(job.Name.Value), out var shortName))
                names[job.Name] = shortName;
        var taken = await factsReader.ReadAsync(names.Values, cancel);
        return names.Where(name => !taken.ContainsKey(name.Value)).ToDictionary();
    }

    private async Task RunHistoryReadsAsync(IEnumerable<Func<CancellationToken, Task>> reads, CancellationToken cancel)
    {
        if (reads.ToList() is not { Count: > 0 } all)
            return;
        using var timeout = new CancellationTokenSource(HistoryTimeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancel);
        foreach (var batch in all.Chunk(MaxConcurrentReads).TakeWhile(_ => !either.IsCancellationRequested))
        {
            try
            {
                await Task.WhenAll(batch.Select(read => read(either.Token)));
            }
            catch (Exception e) when (e is SchedulerUnavailableException or OperationCanceledException)
            {
                // Ignore the failed read, because a separate alert reports an unresponsive history.
            }
        }
    }
}
