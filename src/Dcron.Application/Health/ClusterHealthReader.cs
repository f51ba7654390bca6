using Dcron.Application.Access;

namespace Dcron.Application.Health;

/// <summary>Runs the checks of the scheduler, the store and the nodes, for views, alerts and the heartbeat alike. A check
/// that gets no response yields a finding, and the others still run.</summary>
public sealed class ClusterHealthReader(
    [FromKeyedServices(Unguarded.ServiceKey)] IDcronClient client,
    TimeProvider clock,
    StoreHealth? store = null
)
{
    private static readonly ExecutionQuery ProbeQuery = new() { Job = JobId.Parse("dcron-store-probe") };

    /// <param name="isProbe">Runs only the checks that the readiness probe shows.</param>
    /// <param name="queriesHistory">An idle cluster writes nothing, so only a query shows that its store is down.</param>
    public async Task<HealthReport> ReadAsync(
        TimeSpan timeout,
        CancellationToken cancel,
        bool isProbe = false,
        bool queriesHistory = false
    )
    {
        using var run = new CheckRun(timeout, clock, cancel);
        var cluster = client.GetClusterStatusAsync(run.Token);
        var nodes = client.ListNodesAsync(run.Token);
        run.Add("cluster", async () => [ClusterChecks.CheckMembership(await nodes)]);
        run.Add("scheduler", async () => [ClusterChecks.CheckScheduler(await cluster)]);
        run.Add("journal", async () => [ClusterChecks.CheckJournal(await cluster)]);
        run.Add("history", async () => [await CheckHistoryAsync(queriesHistory, run.Token)]);
        run.Add("settings", async () => [ClusterChecks.CheckSettings(await nodes)]);
        var found = await run.CollectAsync();
        if (store?.LatestStatus is { } status)
            found.Add(ClusterChecks.CheckStoreHealth(status));
        var shown = cluster.IsCompletedSuccessfully ? await cluster : null;
        // The check ran without the scheduler, which alone knows the absent nodes. Probes count only members.
        if (!isProbe && nodes.IsCompletedSuccessfully && shown?.GetAbsentNodes() is { Count: > 0 } absent)
            found[found.FindIndex(one => one.CheckName == "cluster")] = ClusterChecks.CheckMembership(
                await nodes,
                absent.Count
            );
        if (!isProbe)
            run.Add("nodes", async () => NodeChecks.CheckNodes(await nodes, shown, clock.GetUtcNow()));
        found.AddRange(await run.CollectAsync());
        if (shown is not null && !isProbe)
            found.AddRange([.. ClusterChecks.CheckSchedulerProblems(shown), .. ClusterChecks.CheckPauses(shown)]);
        if (shown is not null && (shown.Stalls is not null || !isProbe))
            found.AddRange(ClusterChecks.CheckStalls(shown));
        return new([.. found]) { Cluster = shown };
    }

    private async Task<Finding> CheckHistoryAsync(bool queries, CancellationToken cancel)
    {
        var found = ClusterChecks.CheckHistory(await client.CheckHistoryHealthAsync(cancel));
        try
        {
            if (queries && found.Code != FindingCode.HistoryFailing)
                await client.SearchExecutionsAsync(ProbeQuery, null, 1, cancel);
            return found;
        }
        catch (SchedulerUnavailableException e)
        {
            // Without an inner exception, no node was available to ask, so the store's state is unknown.
            return e.InnerException is null ? found : ClusterChecks.CreateHistoryFailure(e.Message);
        }
    }
}
