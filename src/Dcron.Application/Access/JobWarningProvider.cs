namespace Dcron.Application.Access;

/// <summary>Computes <see cref="JobWarnings"/> from the nodes and jobs that this node knows. All of a node's interfaces
/// share it.</summary>
/// <param name="unfilteredJobs">Unfiltered, because an administrator may have given the caller's job an upstream job
/// that the caller cannot see.</param>
public sealed class JobWarningProvider(
    IDcronClient client,
    IJobProjection jobs,
    [FromKeyedServices(Unguarded.ServiceKey)] IJobProjection unfilteredJobs,
    TimeProvider clock
)
{
    // Job lists are read far more often than membership changes.
    private static readonly TimeSpan NodeCacheLifetime = TimeSpan.FromSeconds(2);

    // Short, so that job lists stay responsive during a failover.
    private static readonly TimeSpan NodeListTimeout = TimeSpan.FromMilliseconds(500);

    private volatile CachedNodes cachedNodes = new([], DateTimeOffset.MinValue);

    /// <summary>Returns the warnings of one job, which may have just been saved. Upstream jobs are read from the
    /// scheduler, because the read model may not have them yet.</summary>
    public async Task<ImmutableArray<string>> GetWarningsAsync(JobDefinition job, CancellationToken cancel)
    {
        if (job.Crontab is not null)
            return jobs.Current.Find(job.Name) is { } watched
                ? (await CreateJobWarningCheckAsync(cancel))(watched)
                : [];
        var parents = job.Schedule is AfterSchedule after
            ? await Task.WhenAll(after.Jobs.Select(parent => client.FindJobAsync(parent, cancel)))
            : [];
        var known = await GetCachedNodesAsync(cancel);
        var warnings = JobWarnings
            .Collect(job.EffectiveTarget, job.Schedule, known, Exists)
            .AddRange(JobWarnings.ForOldExecutors(job, known));
        return
        [
            .. warnings,
            .. GetPastOneOffWarnings(job.Name, job.Schedule),
            .. SecretReferences.GetWarnings(job.Work),
            .. GetHealthWarnings(jobs.Current.Find(job.Name)),
        ];

        // A job that is hidden from the caller counts as existing only if the stored job already depends on it.
        // Otherwise a caller could use previews to discover hidden jobs.
        bool Exists(JobId name) =>
            parents.Any(parent => parent?.Definition.Name == name) || (IsStoredParent(name) && IsHidden(name));

        bool IsStoredParent(JobId name) =>
            jobs.Current.Find(job.Name)?.Definition.Schedule is AfterSchedule stored && stored.Jobs.Contains(name);

        bool IsHidden(JobId name) => jobs.Current.Find(name) is null && unfilteredJobs.Current.Find(name) is not null;
    }

    /// <summary>Returns a function that computes warnings for stored or accepted jobs from the latest read model. Call
    /// it once per batch.</summary>
    /// <param name="exists">Overrides whether a job exists. If it is null or returns null, the read model
    /// decides.</param>
    public async Task<Func<Target, Schedule, ImmutableArray<string>>> CreateTargetWarningCheckAsync(
        CancellationToken cancel,
        Func<JobId, bool?>? exists = null
    )
    {
        var known = await GetCachedNodesAsync(cancel);
        var readModel = unfilteredJobs.Current;
        return (target, schedule) =>
            JobWarnings.Collect(target, schedule, known, parent =>
                exists?.Invoke(parent) ?? (!readModel.IsFullyLoaded || readModel.Find(parent) is not null)
            );
    }

    /// <summary>Returns a function that computes all warnings of a stored job. Call it once per list.</summary>
    public async Task<Func<JobView, ImmutableArray<string>>> CreateJobWarningCheckAsync(CancellationToken cancel)
    {
        var warn = await CreateTargetWarningCheckAsync(cancel);
        var known = await GetCachedNodesAsync(cancel);
        var availability = new NodeAvailability(known, clock.GetUtcNow());
        return view =>
        {
            var job = view.Definition;
            var warnings = job.Crontab is null
                ? warn(job.EffectiveTarget, job.Schedule)
                : JobWarnings.ForWatchedJob(view, availability);
            warnings = warnings
                .AddRange(JobWarnings.ForOldExecutors(job, known))
                .AddRange(GetPastOneOffWarnings(job.Name, job.Schedule));
            return [.. warnings, .. SecretReferences.GetWarnings(job.Work), .. GetHealthWarnings(view)];
        };
    }

    /// <summary>Call this once per list, not once per job.</summary>
    public async Task<JobBlockers> ReadBlockersAsync(CancellationToken cancel) =>
        CreateBlockers(await GetCachedNodesAsync(cancel));

    /// <summary>Returns at once, and refreshes the cached nodes in the background for the next call.</summary>
    public JobBlockers GetBlockersFromCache()
    {
        _ = GetCachedNodesAsync(CancellationToken.None);
        return CreateBlockers(cachedNodes.Nodes);
    }

    public JobBlockers CreateBlockers(ImmutableArray<NodeView> known)
    {
        var readModel = unfilteredJobs.Current;
        return new JobBlockers(
            known,
            parent => !readModel.IsFullyLoaded || readModel.Find(parent) is not null,
            clock.GetUtcNow()
        );
    }

    /// <summary>Warns about a one-off job whose time had already passed when it was saved.</summary>
    public ImmutableArray<string> GetPastOneOffWarnings(JobId job, Schedule schedule) =>
        schedule is OnceSchedule
            ? OneOffs.GetPastTimeWarnings(schedule, jobs.Current.Find(job), clock.GetUtcNow())
            : [];

    // Omits problems that job lists already show as the last outcome or as the state.
    private static IEnumerable<string> GetHealthWarnings(JobView? job) =>
        job is { Pause: null, QuarantineReason: null }
        && JobFindings.Evaluate(job, null) is { Finding: var finding }
        && finding.Code.Alert is not (AlertKind.Failed or AlertKind.Lost or AlertKind.NoNode)
            ? [$"health: {finding.Cause}"]
            : [];

    private async Task<ImmutableArray<NodeView>> GetCachedNodesAsync(CancellationToken cancel)
    {
        var before = cachedNodes;
        var now = clock.GetUtcNow();
        if (now - before.CachedAt < NodeCacheLifetime && now >= before.CachedAt)
            return before.Nodes;
        try
        {
            var nodes = await client.ListNodesAsync(cancel).WaitAsync(NodeListTimeout, clock, cancel);
            cachedNodes = new CachedNodes(nodes, now);
        }
        catch (Exception e) when (e is SchedulerUnavailableException or TimeoutException)
        {
            cachedNodes = before with { CachedAt = now };
        }

        return cachedNodes.Nodes;
    }

    private sealed record CachedNodes(ImmutableArray<NodeView> Nodes, DateTimeOffset CachedAt);
}
