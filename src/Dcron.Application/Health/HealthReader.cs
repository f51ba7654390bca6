using Dcron.Actors.Executor;
using Dcron.Actors.Upgrades;
using Dcron.Application.Access;
using Dcron.Application.Alerts.Managed;

namespace Dcron.Application.Health;

/// <summary>Runs the health checks and returns their findings. A check that gets no response also yields a
/// finding.</summary>
public sealed class HealthReader(
    CallerViews callerViews,
    [FromKeyedServices(Unguarded.ServiceKey)] IJobProjection allJobs,
    IAlertClient alerts,
    ChannelList channels,
    IServiceProvider services,
    TimeProvider clock
)
{
    // Most probe clients time out if a response takes longer.
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(5);

    /// <summary>All findings that the caller may see.</summary>
    public Task<HealthReport> ReadAsync(Caller caller, CancellationToken cancel) =>
        ReadAsync(caller, ReportTimeout, isProbe: false, cancel);

    /// <summary>Runs only the cheap checks. The only job problems that it reports are those that keep a job from
    /// running.</summary>
    public Task<HealthReport> ReadForProbeAsync(CancellationToken cancel) =>
        ReadAsync(Caller.Anonymous, ProbeTimeout, isProbe: true, cancel);

    private async Task<HealthReport> ReadAsync(Caller caller, TimeSpan timeout, bool isProbe, CancellationToken cancel)
    {
        using var timer = new CancellationTokenSource(timeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timer.Token, cancel);
        var view = callerViews.GetView(caller);
        var stop = either.Token;
        var nodes = view.Client.ListNodesAsync(stop);
        var cluster = view.Client.GetClusterStatusAsync(stop);
        List<Task<IEnumerable<Finding>>> checks =
        [
            RunCheckAsync("cluster", async () => [ClusterChecks.CheckMembership(await nodes)]),
            RunCheckAsync("scheduler", async () => [ClusterChecks.CheckScheduler(await cluster)]),
            RunCheckAsync("journal", async () => [ClusterChecks.CheckJournal(await cluster)]),
            RunCheckAsync("history", async () =>
                [ClusterChecks.CheckHistory(await view.Client.CheckHistoryHealthAsync(stop))]
            ),
            RunCheckAsync("settings", async () => [ClusterChecks.CheckSettings(await nodes)]),
            CheckStoreAsync(timeout / 4, cancel),
        ];
        if (services.GetService<NodeCrontabs>() is { } crontabs)
            checks.Add(Task.FromResult(NodeChecks.CheckCrontabs(crontabs, caller.IsLimitedToLabels)));
        await ((Task)cluster).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var shown = cluster.IsCompletedSuccessfully ? await cluster : null;
        if (!isProbe)
            checks.Add(
                RunCheckAsync("nodes", async () => NodeChecks.CheckNodes(await nodes, shown?.List, clock.GetUtcNow()))
            );
        if (shown is not null)
            checks.Add(isProbe ? Task.FromResult(CheckStallsAndBlockedJobs(shown)) : ReadWorkAsync(shown));
        var firing = 0;
        if (shown is not null && !isProbe)
            checks.AddRange(RunCheckAsync("alerts", ReadAlertsAsync), RunCheckAsync("channels", ReadChannelsAsync));
        var results = await Task.WhenAll(checks);
        return new([.. results.SelectMany(found => found)]) { FiringAlertCount = firing };

        async Task<IEnumerable<Finding>> ReadWorkAsync(ClusterView known)
        {
            var jobs = await RunCheckAsync("work", async () =>
            {
                var model = await view.Jobs.GetWithLocalChangesAsync(stop);
                if (model.StaleSince is { } since)
                    throw new SchedulerUnavailableException($"The job list is outdated since {Instants.Format(since)}");
                var all = allJobs.CurrentWithoutRefresh;
                var blockers = view.WarningProvider.CreateBlockers(known.Members);
                var found = JobChecks.CheckJobs(model.Jobs, blockers, job => all.Find(job) is not null);
                var awaited = ClusterChecks.CheckNodesAwaitingRestart(model.AwaitedNodes);
                return JobChecks.WithOkFindings([.. awaited, .. found]);
            });
            var stalls = ClusterChecks.CheckStalls(known).ToList();
            var ofJobs = jobs.Where(one =>
                stalls.Count == 0 || one is not { CheckName: "work", Severity: Severity.Ok }
            );
            return [.. ClusterChecks.CheckPauses(known), .. stalls, .. ofJobs];
        }

        async Task<IEnumerable<Finding>> ReadAlertsAsync() =>
            JobChecks.CheckAlerts(
                firing = (await alerts.AskAsync(new ShowAlerts(caller.Labels, "", "", 0), stop)).OpenCount
            );

        async Task<IEnumerable<Finding>> ReadChannelsAsync() =>
            caller.HasRight(Right.SeeAll) ? JobChecks.CheckChannels(await channels.ReadAsync(stop)) : [];

        async Task<IEnumerable<Finding>> RunCheckAsync(string name, Func<Task<IEnumerable<Finding>>> read)
        {
            try
            {
                return await read();
            }
            catch (Exception e) when (e is SchedulerUnavailableException or OperationCanceledException)
            {
                var why = e is OperationCanceledException ? $"No response within {timeout.TotalSeconds} s" : e.Message;
                var finding = ClusterChecks.CreateNoResponseFinding(name, why);
                return [name is "alerts" or "channels" ? finding with { Severity = Severity.Warning } : finding];
            }
        }
    }

    private IEnumerable<Finding> CheckStallsAndBlockedJobs(ClusterView cluster)
    {
        if (cluster.Stalls is null)
            return [];
        var stopped = allJobs
            .CurrentWithoutRefresh.Jobs.Where(job => job.Problem is not null)
            .Select(job => JobFindings.Evaluate(job, null)?.Finding)
            .OfType<Finding>();
        var blocked = JobFindings.LimitPerCode(stopped.Select(one => one with { CheckName = "work" }));
        return JobChecks.WithOkFindings([.. ClusterChecks.CheckStalls(cluster), .. blocked], checks: 1);
    }

    // The only check that reads the store, so an idle cluster needs it to notice an outage.
    private async Task<IEnumerable<Finding>> CheckStoreAsync(TimeSpan timeout, CancellationToken cancel)
    {
        List<Finding> found = services.GetService<StoreHealth>()?.LatestStatus is { } store
            ? [ClusterChecks.CheckStoreHealth(store)]
            : [];
        if (services.GetService<FormatGate>() is not { } gate)
            return found;
        try
        {
            var format = await gate.DescribeStoreFormatAsync(cancel).WaitAsync(timeout, clock, cancel);
            return [.. found, Finding.Ok("format", format)];
        }
        catch (Exception e) when (e is StoreUnavailableException or TimeoutException or OperationCanceledException)
        {
            var why = e is StoreUnavailableException ? "is unreachable" : "did not respond in time";
            return [.. found, ClusterChecks.CreateUnknownFormatFinding(why)];
        }
    }
}
