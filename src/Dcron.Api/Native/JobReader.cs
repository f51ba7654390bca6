namespace Dcron.Api.Native;

/// <summary>Job reads that also work during a failover and without an active scheduler.</summary>
internal static class JobReader
{
    /// <summary>Seconds since the read model stopped receiving updates. Absent while it is current.</summary>
    public const string StaleSecondsHeader = "X-Dcron-Stale-Seconds";

    private static readonly TimeSpan SchedulerTimeout = TimeSpan.FromSeconds(1);

    /// <exception cref="SchedulerUnavailableException">This node has not received the job list since it
    /// started.</exception>
    public static async Task<JobReadModel> ReadAllAsync(
        HttpContext http,
        IJobProjection projection,
        TimeProvider clock,
        bool allowsPartial = false
    )
    {
        var readModel =
            allowsPartial && projection.Current is { IsFullyLoaded: false } loaded
                ? loaded
                : await projection.GetWithLocalChangesAsync(http.RequestAborted);
        if (readModel.StaleSince is { } since)
            SetStaleHeader(http, clock.GetUtcNow() - since);
        return readModel;
    }

    /// <summary>Reads a job from the scheduler, because a client that is about to edit it needs the latest version.
    /// Falls back to the read model if the scheduler is slow. Only the scheduler can confirm that a job does not
    /// exist.</summary>
    /// <exception cref="SchedulerUnavailableException">The job is not in the read model, and no scheduler
    /// responds.</exception>
    public static async Task<(JobView? Job, bool Exact)> ReadOneAsync(
        HttpContext http,
        JobId job,
        IDcronClient client,
        IJobProjection projection,
        TimeProvider clock
    )
    {
        var lookup = client.FindJobAsync(job, http.RequestAborted);
        try
        {
            return (await lookup.WaitAsync(SchedulerTimeout, clock, http.RequestAborted), true);
        }
        catch (Exception e) when (e is TimeoutException or SchedulerUnavailableException)
        {
            var readModel = projection.Current;
            if (readModel.Find(job) is not { } known)
                return (await lookup, true);
            SetStaleHeader(http, readModel.StaleSince is { } since ? clock.GetUtcNow() - since : SchedulerTimeout);
            return (known, false);
        }
    }

    private static void SetStaleHeader(HttpContext http, TimeSpan stale) =>
        http.Response.Headers[StaleSecondsHeader] = Math.Ceiling(stale.TotalSeconds)
            .ToString(CultureInfo.InvariantCulture);
}
