using Dcron.Actors.Protocol;
using Dcron.Core.Crontabs;

namespace Dcron.Actors.Alerts;

/// <summary>
/// Finds alert changes for the alert actor. It evaluates only jobs with new events and, in rotation, jobs with open
/// incidents or SLAs. Not thread-safe. A failed evaluation loses no input.
/// </summary>
internal sealed class AlertEvaluator(PartitionAlertFacts partitions, Alerting alerting, TimeProvider clock)
{
    private const int MaxChangedJobsPerEvaluation = 250,
        MaxPeriodicJobsPerEvaluation = 2000,
        MaxConcurrentReads = 8;

    private static readonly TimeSpan NodeCheckInterval = TimeSpan.FromSeconds(2),
        StuckCheckInterval = TimeSpan.FromSeconds(5);

    // Limits the wait for history: an alert without its output is better than no alert.
    private static readonly TimeSpan HistoryTimeout = TimeSpan.FromSeconds(8);

    // A newly started partition does not know which attempts have started until the executors report.
    private static readonly TimeSpan LedgerGracePeriod = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan FloorLag = TimeSpan.FromHours(1);

    private readonly ExpectedJobs expected = new(partitions, alerting.Client);
    private readonly ClusterIncidents cluster = new();
    private readonly HashSet<int> unscanned = [.. Enumerable.Range(0, partitions.PartitionCount)];
    private readonly Dictionary<JobId, ImmutableArray<RunFailure>> pendingSetbacks = [];
    private readonly Queue<JobId> changedJobs = [];
    private readonly Queue<JobId> periodicJobs = [];

    // An upload of results may finish without an event, so poll these jobs until it does.
    private readonly HashSet<JobId> catchingUp = [];

    // The shell jobs in the current evaluation.
    private HashSet<JobId> shellJobs = [];
    private DateTimeOffset startsKnownAt;
    private DateTimeOffset nextNodeCheckAt;
    private DateTimeOffset nextStuckCheckAt;

    public bool IsBehind => changedJobs.Count >= MaxChangedJobsPerEvaluation;

    /// <summary>Needed after a partition restarts, because its last events may not have been sent.</summary>
    public void Rescan(int partition) => unscanned.Add(partition);

    public void Enqueue(JobId job, RunFailure? setback)
    {
        if (pendingSetbacks.TryAdd(job, []))
            changedJobs.Enqueue(job);
        if (setback is not null && pendingSetbacks[job].Length < JobState.MaxLastOutcomes)
            pendingSetbacks[job] = pendingSetbacks[job].Add(setback);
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
            floor = clock.Now() - ClockResets.Tolerance;
        await ScanAsync(floor, cancel);
        if (periodicJobs.Count == 0)
        {
            var firing = watches.Values.Where(w => w.IsOfJob && !w.Open.IsEmpty).Select(w => JobId.Of(w.Key));
            foreach (var job in firing.Union(expected.Names).Union(catchingUp))
                periodicJobs.Enqueue(job);
        }

        var now = clock.Now();
        var found = await EvaluateJobsAsync(
            [.. changedJobs.Take(MaxChangedJobsPerEvaluation).Union(periodicJobs.Take(MaxPeriodicJobsPerEvaluation))],
            watches,
            floor,
            now,
            cancel
        );
        if (now.HasReached(nextNodeCheckAt, NodeCheckInterval))
        {
            nextNodeCheckAt = now + NodeCheckInterval;
            found.Add(
                cluster.EvaluateNodes(
                    watches,
                    await alerting.Client().ListNodesAsync(cancel),
                    alerting.Policy.NodeGrace,
                    now
                )
            );
        }

        var entry = AlertEntry.Merge(found);
        var alerts = entry.Alerts.ToArray();
        await RunHistoryReadsAsync(Enumerable.Range(0, alerts.Length).Select(CreateOutputRead), cancel);

        for (var i = 0; i < MaxChangedJobsPerEvaluation && changedJobs.TryDequeue(out var job); i++)
            pendingSetbacks.Remove(job);
        for (var i = 0; i < MaxPeriodicJobsPerEvaluation && periodicJobs.Count > 0; i++)
            periodicJobs.Dequeue();
        var isCaughtUp = changedJobs.Count == 0 && periodicJobs.Count == 0;
        DateTimeOffset? newFloor = null;
        if (isSetBack)
            newFloor = floor;
        else if (isCaughtUp && now - floor > 2 * FloorLag)
            newFloor = now - FloorLag;
        return entry.WithEnrichedAlerts([.. alerts]) with { Floor = newFloor };

        Func<CancellationToken, Task> CreateOutputRead(int i) =>
            async patience => alerts[i] = await WithOutputAsync(alerts[i], patience);
    }

    private async Task ScanAsync(DateTimeOffset floor, CancellationToken cancel)
    {
        foreach (var index in unscanned.ToList())
        {
            foreach (var job in await partitions.ScanAsync(index, floor, cancel))
                Enqueue(job, null);
            unscanned.Remove(index);
            startsKnownAt = clock.Now() + LedgerGracePeriod;
        }

        if (!clock.Now().HasReached(nextStuckCheckAt, StuckCheckInterval))
            return;
        foreach (var job in await partitions.FindStuckJobsAsync(cancel))
            Enqueue(job, null);
        nextStuckCheckAt = clock.Now() + StuckCheckInterval;
    }

    private async Task<List<AlertEntry>> EvaluateJobsAsync(
        List<JobId> names,
        ImmutableDictionary<string, Watch> watches,
        DateTimeOffset floor,
        DateTimeOffset now,
        CancellationToken cancel
    )
    {
        var facts = await partitions.ReadAsync(names, cancel);
        shellJobs = [.. facts.Values.Where(job => job.Definition.Work is ShellWork).Select(job => job.Name)];
        await RunHistoryReadsAsync(expected.CreateHistoryReads(facts.Values, now), cancel);
        var shortNames = await ReadShortNamesAsync(facts.Values, cancel);
        var gone = names.FindAll(name => !facts.ContainsKey(name));
        gone.ForEach(expected.Forget);
        catchingUp.ExceptWith(gone);
        List<AlertEntry> found =
        [
            .. gone.Select(name => watches.GetValueOrDefault(name.Value))
                .OfType<Watch>()
                .Select(watch => JobIncidents.CloseForDeletedJob(watch, now)),
        ];
        foreach (var jobFacts in facts.Values)
        {
            var job = await expected.AddSlaFactsAsync(jobFacts, now, cancel) with
            {
                RecentFailures = pendingSetbacks.GetValueOrDefault(jobFacts.Name, []),
            };
            if (shortNames.TryGetValue(job.Name, out var shortName))
                job = job with { ShortName = shortName.Value };
            if (
                !now.HasReached(startsKnownAt, LedgerGracePeriod)
                && jobFacts.Runs.Any(run => run.Length is null && run.Delay > TimeSpan.Zero)
            )
                job = job with { Runs = [] };
            if (job.IsCatchingUp(now))
                catchingUp.Add(job.Name);
            else
                catchingUp.Remove(job.Name);
            found.Add(JobIncidents.Evaluate(job, watches.GetValueOrDefault(job.Name.Value), floor, now));
        }

        return found;
    }

    // Omits short names that belong to an existing job, so that filters match that job instead.
    private async Task<Dictionary<JobId, JobId>> ReadShortNamesAsync(
        IEnumerable<JobAlertFacts> jobs,
        CancellationToken cancel
    )
    {
        var names = new Dictionary<JobId, JobId>();
        foreach (var job in jobs.Where(job => job.Definition.Crontab is not null))
            if (JobId.TryOf(WatchedNames.GetShortName(job.Name.Value), out var shortName))
                names[job.Name] = shortName;
        var taken = await partitions.ReadAsync(names.Values, cancel);
        return names.Where(name => !taken.ContainsKey(name.Value)).ToDictionary();
    }

    private async Task<Alert> WithOutputAsync(Alert alert, CancellationToken cancel)
    {
        if (alert.Kind is not (AlertKind.Failed or AlertKind.Lost or AlertKind.TooLong or AlertKind.TooShort))
            return alert;
        var run = await alerting.Client().FindExecutionAsync(ExecutionId.Parse(alert.Execution), cancel);
        if (run?.Attempts.MaxBy(a => (a.Result?.Outcome == run.Outcome, a.Id.Number)) is not { } attempt)
            return alert;
        var output = attempt.Output ?? "";
        if (attempt.State == AttemptState.Running)
        {
            var written = await alerting.Client().ReadOutputAsync(attempt.Id, 0, cancel).ToListAsync(cancel);
            output = string.Concat(written.Select(part => part.Text));
        }

        // Only the output of a command that exited explains the failure. Output cut off by a timeout, or an HTTP
        // response, does not.
        var hasExited = attempt.Result?.Outcome == Outcome.Failed && shellJobs.Contains(run.Id.Job);
        return AlertWords.WithOutput(
            alert with
            {
                Node = attempt.Id.Node,
            },
            output,
            alerting.Policy.OutputLines,
            hasExited
        );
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
                // An unresponsive history raises its own alert.
            }
        });
    }
}
