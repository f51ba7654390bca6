using Dcron.Actors.Executor;
using Dcron.Actors.Upgrades;
using Dcron.Application.Access;
using Dcron.Application.Alerts.Managed;

namespace Dcron.Application.Health;

/// <summary>Lists the findings for a caller: the cluster's, and those of the jobs and alerts that it may see.</summary>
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
    public Task<HealthReport> ReadForProbeAsync(Caller caller, CancellationToken cancel) =>
        ReadAsync(caller, ProbeTimeout, isProbe: true, cancel);

    private async Task<HealthReport> ReadAsync(Caller caller, TimeSpan timeout, bool isProbe, CancellationToken cancel)
    {
        using var run = new CheckRun(timeout, clock, cancel);
        var view = callerViews.GetView(caller);
        if (services.GetService<FormatGate>() is { } gate)
            run.Add("format", async () => [await CheckFormatAsync(gate, timeout / 4, cancel)]);
        var reader = new ClusterHealthReader(view.Client, clock, services.GetService<StoreHealth>());
        var report = await reader.ReadAsync(timeout, cancel, isProbe);
        var found = report
            .Findings.Where(one =>
                !caller.IsLimitedToLabels
                || (one.Code != FindingCode.TokenExpiring && one.Code != FindingCode.StoreRolledBack)
            )
            .ToList();
        // These rows follow those of the store.
        var position = found.FindLastIndex(one => one.CheckName is "settings" or "store") + 1;
        if (services.GetService<NodeCrontabs>() is { } crontabs)
            found.InsertRange(position, NodeChecks.CheckCrontabs(crontabs, caller.IsLimitedToLabels));
        found.InsertRange(position, await run.CollectAsync());
        if (report.Cluster is not { } cluster || (isProbe && cluster.Stalls is null))
            return new([.. found]);
        if (isProbe)
            return new([.. JobChecks.WithOkFindings([.. found, .. FindBlockedJobs(caller)], checks: 1)]);

        var firing = 0;
        run.Add("work", ReadWorkAsync);
        run.Add("alerts", ReadAlertsAsync);
        if (caller.HasRight(Right.SeeAll))
            run.Add("channels", async () => JobChecks.CheckChannels(await channels.ReadAsync(run.Token)));
        return new([.. found, .. await run.CollectAsync()]) { FiringAlertCount = firing };

        async Task<IEnumerable<Finding>> ReadWorkAsync()
        {
            // The journal's finding says that partitions are missing, and the others' jobs are still checked.
            var isPartial = cluster.PartitionsDown > 0 && cluster.PartitionsDown < cluster.Partitions;
            var model = isPartial ? view.Jobs.Current : await view.Jobs.GetWithLocalChangesAsync(run.Token);
            if (!isPartial && model.StaleSince is { } since)
                throw new SchedulerUnavailableException($"The job list is outdated since {Instants.Format(since)}");
            var all = allJobs.CurrentWithoutRefresh;
            bool Exists(JobId job) => isPartial || all.Find(job) is not null;
            var jobs = JobChecks.CheckJobs(
                model.Jobs,
                new(cluster.Members, Exists, clock.GetUtcNow(), cluster.OfflineNodes),
                Exists
            );
            var awaited = ClusterChecks.CheckNodesAwaitingRestart(model.AwaitedNodes, cluster.Members);
            return JobChecks
                .WithOkFindings([.. found, .. awaited, .. jobs], isPartial ? 0 : int.MaxValue)
                .Skip(found.Count);
        }

        async Task<IEnumerable<Finding>> ReadAlertsAsync()
        {
            firing = (await alerts.AskAsync(new ShowAlerts(caller.Labels, "", "", 0), run.Token)).OpenCount;
            var paused = view.Jobs.CurrentWithoutRefresh.Jobs.Where(job => JobFindings.IsIntentionallyStopped(job));
            return JobChecks.CheckAlerts(firing, paused.Sum(job => job.Alerts.Length));
        }
    }

    private IEnumerable<Finding> FindBlockedJobs(Caller caller) =>
        JobFindings.LimitPerCode(
            from job in allJobs.CurrentWithoutRefresh.Jobs
            where job.Problem is not null && caller.CanAccess(job.Definition)
            let finding = JobFindings.Evaluate(job, null)?.Finding
            where finding is not null
            select finding with
            {
                CheckName = "work",
            }
        );

    private async Task<Finding> CheckFormatAsync(FormatGate gate, TimeSpan timeout, CancellationToken cancel)
    {
        try
        {
            return Finding.Ok("format", await gate.DescribeStoreFormatAsync(cancel).WaitAsync(timeout, clock, cancel));
        }
        catch (Exception e) when (e is StoreUnavailableException or TimeoutException or OperationCanceledException)
        {
            var why = e is StoreUnavailableException ? "is unreachable" : "did not respond in time";
            return ClusterChecks.CreateUnknownFormatFinding(why);
        }
    }
}
