using Dcron.Actors.Scheduler.Partitions;

namespace Dcron.Actors.Alerts;

/// <summary>Queries job state from the local scheduler's partitions. A partition answers between its journal writes, so
/// the answer reflects only persisted state.</summary>
internal class AlertFactsReader(IReadOnlyList<IActorRef> partitions, TimeSpan timeout)
{
    // Small enough that a scan does not delay due jobs.
    private const int ScanBatchSize = 2000;

    private const int MaxDownstreamJobs = 20;

    // A partition that timed out is left out until it answers its probe, so that it cannot delay the others' alerts.
    private readonly Task?[] probes = new Task?[partitions.Count];

    public int PartitionCount => partitions.Count;

    public bool IsResponding(int partition) => probes[partition] is null;

    public bool IsResponding(JobId job) => IsResponding(job.GetPartition(partitions.Count));

    /// <summary>Returns true once when the partition responds again.</summary>
    public bool HasRecovered(int partition, CancellationToken cancel)
    {
        if (probes[partition] is not { IsCompleted: true } probe)
            return false;
        probes[partition] = probe.IsCompletedSuccessfully ? null : AskAsync(partition, (_, _) => true, cancel);
        return IsResponding(partition);
    }

    /// <summary>Reads the facts of the given jobs, including open runs. Omits jobs that do not exist.</summary>
    public async Task<Dictionary<JobId, JobAlertFacts>> ReadAsync(IEnumerable<JobId> jobs, CancellationToken cancel)
    {
        var groups = jobs.Distinct().Where(IsResponding).GroupBy(job => job.GetPartition(partitions.Count));
        var reads = groups.Select(part => QueryAsync(part.Key, (partition, now) => Read(part, partition, now), cancel));
        return (await Task.WhenAll(reads)).SelectMany(part => part).ToDictionary(job => job.Name);

        static List<JobAlertFacts> Read(IEnumerable<JobId> names, Partition partition, DateTimeOffset now)
        {
            var existing = names.Select(partition.Jobs.Find).Where(job => job is { Deleted: false });
            return [.. existing.Select(job => CreateFacts(job!, partition, now))];
        }
    }

    /// <summary>Lists a partition's jobs that have an SLA, or a problem since the given time.</summary>
    public async Task<List<JobId>> FindJobsToEvaluateAsync(int index, DateTimeOffset since, CancellationToken cancel)
    {
        List<JobId> found = [];
        for (JobId? after = null; ; )
        {
            var jobs = await QueryAsync(
                index,
                (partition, _) => partition.Jobs.ListAfter(after, ScanBatchSize).ToList(),
                cancel
            );
            found.AddRange(
                from job in jobs
                where
                    job.Definition.Expect != Expectations.None
                    || job.Pause is { IsAutomatic: true }
                    || OverlapStreak.Describe(job.Last) is not null
                    || job.Last.Any(end =>
                        Instants.Later(end.At, job.CreatedAt) > since
                        && (RunFailure.FromOutcome(end) is not null || StoredReason.HasSkippedNodes(end.Reason))
                    )
                select job.Name
            );
            if (jobs.Count <= ScanBatchSize)
                return found;
            after = jobs[^1].Name;
        }
    }

    /// <summary>Finds jobs with problems that raise no event: not running at all, or running far too long.</summary>
    public async Task<(IEnumerable<JobId> Jobs, IEnumerable<JobId> MissingParents)> FindStuckJobsAsync(
        CancellationToken cancel
    )
    {
        var reads =
            from index in Enumerable.Range(0, partitions.Count).Where(IsResponding)
            select QueryAsync(
                index,
                (one, now) => (Jobs: FindStuckJobs(one, now), Missing: FindMissing(one, index)),
                cancel
            );
        var parts = await Task.WhenAll(reads);
        var missing = parts.SelectMany(part => part.Missing).ToDictionary();
        return (
            parts.SelectMany(part => part.Jobs).Concat(missing.Values.SelectMany(dependents => dependents)),
            missing.Keys
        );

        List<KeyValuePair<JobId, ImmutableArray<JobId>>> FindMissing(Partition partition, int index) =>
            [
                .. partition.DependentsByParent.Where(parent =>
                    parent.Key.GetPartition(partitions.Count) == index
                    && partition.Jobs.Find(parent.Key) is not { Deleted: false }
                ),
            ];

        static List<JobId> FindStuckJobs(Partition partition, DateTimeOffset now) =>
            [
                .. partition.OutcomeMonitor.JobsWithProblems,
                .. partition.OutcomeMonitor.JobsWithEarlyFailures,
                .. from started in partition.AttemptStartTimes
                where now - started.Value > DefaultDurationLimit.MinLimit
                let job = partition.Jobs.Find(started.Key.Execution.Job)
                where job is { Deleted: false } && partition.Quarantine.GetQuarantineReason(job.Name) is null
                let durations = GetBaselineDurations(job, partition)
                where
                    DefaultDurationLimit.GetBreachReason(job.Definition, durations, now - started.Value, now)
                        is not null
                select job.Name,
            ];
    }

    /// <summary>Sends a persisted change of the firing alerts to the affected jobs' partitions.</summary>
    public void PublishAlertChanges(AlertEntry entry, ImmutableDictionary<string, Watch> watches)
    {
        var changed = entry.Watches.Where(watch => watch.IsOfJob).Select(watch => JobId.Parse(watch.Key));
        foreach (var part in changed.GroupBy(job => job.GetPartition(partitions.Count)))
            partitions[part.Key].Tell(new FiringAlerts(watches, [.. part]));
    }

    public void PublishAllFiringAlerts(int index, ImmutableDictionary<string, Watch> watches) =>
        partitions[index].Tell(new FiringAlerts(watches, null));

    // Returns the job's usual run durations. Null if the job has its own duration limit, or if it is a per-node line
    // with an open run on a disconnected node, because that run may have ended long ago.
    private static Durations? GetBaselineDurations(JobState job, Partition partition) =>
        job.Definition.Expect.RunsAtMost is not null
        || (
            job.Definition.IsLocal
            && job.Open.Any(open => !partition.Crontabs.HasDeclaredLines(open.Attempts[0].Id.Node))
        )
            ? null
            : job.Counters.Durations;

    public static JobAlertFacts CreateFacts(JobState job, Partition partition, DateTimeOffset now)
    {
        var isQuarantined = partition.Quarantine.GetQuarantineReason(job.Name) is not null;
        var durations = GetBaselineDurations(job, partition);
        var needsRuns = !isQuarantined && (job.Definition.Expect != Expectations.None || durations is not null);
        return new(job.Definition, job.CreatedAt, job.UpdatedAt, job.Last)
        {
            IsPaused = job.Pause is not null,
            MayBeKeepAlive = LineConditions.MayBeKeepAlive(job.Definition, job.Counters.Durations.Samples),
            AutomaticPause = job.Pause is { IsAutomatic: true } ? job.Pause : null,
            HasReachedFailureThreshold = job.ConsecutiveFailures >= (job.Definition.Alerts.AfterFailures ?? 1),
            UnfinishedExecutionIds = [.. job.Open.Select(open => open.Id)],
            UnfinishedDueTimes = [.. job.Open.Where(open => open.IsScheduled).Select(open => open.Due)],
            FirstUnreportedDueTime =
                job.Pause is null && !isQuarantined
                    ? UnreportedDueTimes.GetFirstUnreportedDueTime(job.Definition, job.Cursor, job.UpdatedAt)
                    : null,
            DownstreamJobs = FindDownstreamJobs(job.Name, partition),
            EarlyFailures = EarlyFailures.Find(job, now),
            NodesToRepair = job.NodesToRepair is var (failed, missed)
                ? new(
                    failed.RemoveAll(partition.ExpectedNodes.IsRetired),
                    missed.RemoveAll(partition.ExpectedNodes.IsRetired)
                )
                : null,
            AreFailedNodesSettled = partition.OutcomeMonitor.AreFailedNodesSettled(job),
            AreMissedNodesRetired = partition.OutcomeMonitor.AreMissedNodesRetired(job),
            DurationStatistics = durations,
            CurrentProblem = partition.OutcomeMonitor.GetCurrentProblem(job, now),
            IsProblemDetectionComplete = partition.OutcomeMonitor.IsWarmUpOver,
            IsHangRuledOut = partition.OutcomeMonitor.IsHangRuledOutDuringWarmUp(job, now),
            RunTimings = needsRuns ? [.. GetOpenRunTimes(job, partition, now)] : [],
        };
    }

    private static IEnumerable<RunTimes> GetOpenRunTimes(JobState job, Partition partition, DateTimeOffset now) =>
        from open in job.Open
        where !job.BelongsToDeletedJob(open.Id)
        let view = JobViews.CreateOpenExecutionView(job, open, partition, now)
        select RunTimes.FromExecution(view, job.Definition, now, open.ReadyAt);

    private static ImmutableArray<string> FindDownstreamJobs(JobId job, Partition partition)
    {
        if (!partition.DependentsByParent.ContainsKey(job))
            return [];
        List<JobId> found = [job];
        for (var i = 0; i < found.Count; i++)
        {
            var unseen = partition.DependentsByParent.GetValueOrDefault(found[i], []).Except(found);
            found.AddRange([.. unseen.Take(MaxDownstreamJobs + 1 - found.Count)]);
        }
        return [.. found.Skip(1).Select(name => name.Value)];
    }

    private async Task<T> QueryAsync<T>(int index, Func<Partition, DateTimeOffset, T> read, CancellationToken cancel)
    {
        try
        {
            return await AskAsync(index, read, cancel);
        }
        catch (AskTimeoutException)
        {
            probes[index] = AskAsync(index, (_, _) => true, cancel);
            throw;
        }
    }

    protected virtual async Task<T> AskAsync<T>(
        int index,
        Func<Partition, DateTimeOffset, T> read,
        CancellationToken cancel
    )
    {
        Func<IActorRef, object> query = asker => new PartitionQuery(
            (partition, now) => new Answer<T>(read(partition, now)),
            asker
        );
        return (await partitions[index].Ask<Answer<T>>(query, timeout, cancel)).Value;
    }

    private sealed record Answer<T>(T Value) : INoSerializationVerificationNeeded;
}
