namespace Dcron.Actors.History;

/// <summary>The default age limits of a job and of the cluster. Unlike explicit limits, they never delete a job's last
/// runs, or the skips since the oldest of those.</summary>
public static class DefaultRetention
{
    public const int KeptRuns = 10;

    /// <summary>The limit for <c>dcron.history.max-age = auto</c>.</summary>
    internal static readonly TimeSpan ClusterMaxAge = TimeSpan.FromDays(90);

    /// <summary>Like <see cref="IExecutionStore.TrimAsync"/>, but also applies <see cref="ClusterMaxAge"/>.</summary>
    internal static async Task<IReadOnlyCollection<JobId>> TrimAsync(
        IExecutionStore store,
        IReadOnlyDictionary<JobId, HistoryPolicy> jobs,
        DateTimeOffset now,
        int maxRows,
        CancellationToken cancel
    )
    {
        var defaultAge = HistoryPolicy.Default.MaxAge.GetValueOrDefault();
        var withOwnAge = jobs.Where(job => job.Value.MaxAge is not null).ToDictionary();
        var capped = jobs.Where(job => job.Value.MaxAge is not { } age || age > ClusterMaxAge)
            .ToDictionary(job => job.Key, job => job.Value with { MaxAge = defaultAge });

        var unfinished = new HashSet<JobId>();
        if (withOwnAge.Count > 0)
            unfinished.UnionWith(await store.TrimAsync(withOwnAge, now, maxRows, cancel));
        // The cluster's default is the same rule as a job's default, with an earlier cutoff.
        if (capped.Count > 0)
            unfinished.UnionWith(await store.TrimAsync(capped, now - ClusterMaxAge + defaultAge, maxRows, cancel));
        return unfinished;
    }
}
