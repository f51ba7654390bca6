using Dcron.Actors.Protocol;

namespace Dcron.Actors.Alerts;

/// <summary>Finds alert changes for the alert actor. It evaluates only jobs with new events and, in rotation, jobs with
/// open incidents or SLAs. Not thread-safe. A failed evaluation loses no input.</summary>
internal sealed class AlertEvaluator(AlertFactsReader factsReader, AlertDependencies alerting, TimeProvider clock)
{
    private const int MaxChangedJobsPerEvaluation = 250,
        MaxPeriodicJobsPerEvaluation = 2000,
        MaxConcurrentReads = 8;

    private static readonly TimeSpan NodeCheckInterval = TimeSpan.FromSeconds(2),
        StuckJobCheckInterval = TimeSpan.FromSeconds(5);

    // Limits the wait for history: an alert without its output is better than no alert.
    private static readonly TimeSpan HistoryTimeout = TimeSpan.FromSeconds(8);

    // A newly started partition does not know which attempts have started until the executors report.
    private static readonly TimeSpan ExecutorReportGracePeriod = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan EventCutoffLag = TimeSpan.FromHours(1);

    private readonly SlaJobTracker slaJobs = new(factsReader, alerting.GetClient);
    private readonly ClusterIncidentDetector clusterIncidents = new();
    private readonly HashSet<int> unscannedPartitions = [.. Enumerable.Range(0, factsReader.PartitionCount)];
    private readonly Dictionary<JobId, ImmutableArray<RunFailure>> pendingFailuresByJob = [];
    private readonly Queue<JobId> changedJobs = [];
    private readonly Queue<JobId> jobsToRecheck = [];
    private readonly FiringJobRotation firingJobs = new();

    // Jobs whose node is still uploading its results. The upload may finish without an event, so these jobs are polled
    // until it does.
    private readonly HashSet<JobId> jobsAwaitingResultUpload = [];

    // The shell jobs in the current evaluation.
    private HashSet<JobId> shellJobs = [];
    private DateTimeOffset executorReportsExpectedBy;
    private DateTimeOffset nextNodeCheckAt;
    private DateTimeOffset nextStuckJobCheckAt;

    public bool HasBacklog => changedJobs.Count >= MaxChangedJobsPerEvaluation;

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

    public async Task<AlertEntry> EvaluateAsync(
        ImmutableDictionary<string, Watch> watches,
        DateTimeOffset floor,
        CancellationToken cancel
    )
    {
        // A cutoff in the future, set by a wrong clock, would hide every result until then.
        var isSetBack = floor > clock.Now();
        if (isSetBack)
            floor = clock.Now() - ClockResets.FutureTimeTolerance;
        await ScanPartitionsAsync(floor, cancel);
        if (jobsToRecheck.Count == 0)
            foreach (
                var job in firingJobs.SelectNext(watches.Values).Union(slaJobs.JobIds).Union(jobsAwaitingResultUpload)
            )
                jobsToRecheck.Enqueue(job);

        var now = clock.Now();
        var jobs = changedJobs
            .Take(MaxChangedJobsPerEvaluation)
            .Union(jobsToRecheck.Take(MaxPeriodicJobsPerEvaluation));
        var found = await EvaluateJobsAsync([.. jobs], watches, floor, now, cancel);
        if (now.HasReachedDeadline(nextNodeCheckAt, NodeCheckInterval))
        {
            nextNodeCheckAt = now + NodeCheckInterval;
            var nodes = await alerting.GetClient().ListNodesAsync(cancel);
            found.Add(clusterIncidents.EvaluateNodes(watches, nodes, alerting.Policy.NodeDownGracePeriod, now));
        }

        var entry = AlertEntry.Merge(found);
        var alerts = entry.Alerts.ToArray();
        await RunHistoryReadsAsync(Enumerable.Range(0, alerts.Length).Select(CreateOutputRead), cancel);

        for (var i = 0; i < MaxChangedJobsPerEvaluation && changedJobs.TryDequeue(out var job); i++)
            pendingFailuresByJob.Remove(job);
        for (var i = 0; i < MaxPeriodicJobsPerEvaluation && jobsToRecheck.Count > 0; i++)
            jobsToRecheck.Dequeue();
        var isCaughtUp = changedJobs.Count == 0 && jobsToRecheck.Count == 0;
        DateTimeOffset? newFloor = null;
        if (isSetBack)
            newFloor = floor;
        else if (isCaughtUp && now - floor > 2 * EventCutoffLag)
            newFloor = now - EventCutoffLag;
        return entry.WithEnrichedAlerts([.. alerts]) with { Floor = newFloor };

        Func<CancellationToken, Task> CreateOutputRead(int i) =>
            async patience => alerts[i] = await AttachOutputAsync(alerts[i], patience);
    }

    private async Task ScanPartitionsAsync(DateTimeOffset floor, CancellationToken cancel)
    {
        foreach (var index in unscannedPartitions.ToList())
        {
            foreach (var job in await factsReader.FindJobsToEvaluateAsync(index, floor, cancel))
                Enqueue(job, null);
            unscannedPartitions.Remove(index);
            executorReportsExpectedBy = clock.Now() + ExecutorReportGracePeriod;
        }

        if (!clock.Now().HasReachedDeadline(nextStuckJobCheckAt, StuckJobCheckInterval))
            return;
        foreach (var job in await factsReader.FindStuckJobsAsync(cancel))
            Enqueue(job, null);
        nextStuckJobCheckAt = clock.Now() + StuckJobCheckInterval;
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
        shellJobs = [.. facts.Values.Where(job => job.Definition.Work is ShellWork).Select(job => job.Name)];
        await RunHistoryReadsAsync(slaJobs.CreateHistoryReads(facts.Values, now), cancel);
        var shortNames = await ReadCrontabShortNamesAsync(facts.Values, cancel);
        var gone = names.FindAll(name => !facts.ContainsKey(name));
        gone.ForEach(slaJobs.RemoveJob);
        jobsAwaitingResultUpload.ExceptWith(gone);
        var goneWatches = gone.Select(name => watches.GetValueOrDefault(name.Value)).OfType<Watch>();
        List<AlertEntry> found = [.. goneWatches.Select(watch => JobIncidentDetector.CloseForDeletedJob(watch, now))];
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
            found.Add(JobIncidentDetector.Evaluate(job, watches.GetValueOrDefault(job.Name.Value), floor, now));
        }

        return found;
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

    private async Task<Alert> AttachOutputAsync(Alert alert, CancellationToken cancel)
    {
        if (alert.Kind is not (AlertKind.Failed or AlertKind.Lost or AlertKind.TooLong or AlertKind.TooShort))
            return alert;
        var run = await alerting.GetClient().FindExecutionAsync(ExecutionId.Parse(alert.Execution), cancel);
        if (run?.Attempts.MaxBy(a => (a.Result?.Outcome == run.Outcome, a.Id.Number)) is not { } attempt)
            return alert;
        var output = attempt.Output ?? "";
        if (attempt.State == AttemptState.Running)
        {
            var written = await alerting.GetClient().ReadOutputAsync(attempt.Id, 0, cancel).ToListAsync(cancel);
            output = string.Concat(written.Select(part => part.Text));
        }

        // Only the output of a command that exited explains the failure. Output cut off by a timeout, or an HTTP
        // response, does not.
        var hasExited = attempt.Result?.Outcome == Outcome.Failed && shellJobs.Contains(run.Id.Job);
        var withNode = alert with { Node = attempt.Id.Node };
        return AlertFormatter.WithOutput(withNode, output, alerting.Policy.MaxOutputLines, hasExited);
    }

    private async Task RunHistoryReadsAsync(IEnumerable<Func<CancellationToken, Task>> reads, CancellationToken cancel)
    {
        if (reads.ToList() is not { Count: > 0 } all)
            return;
        using var timeout = new CancellationTokenSource(HistoryTimeout, clock);
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrentReads, CancellationToken = cancel };
        await Parallel.ForEachAsync(all, options, async (read, _) =>
        {
            try
            {
                if (!timeout.IsCancellationRequested)
                    await read(timeout.Token);
            }
            catch (Exception e) when (e is SchedulerUnavailableException or OperationCanceledException)
            {
                // Ignore the failed read, because a separate alert reports an unresponsive history.
            }
        });
    }
}
