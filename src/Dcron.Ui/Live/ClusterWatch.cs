using Dcron.Application.Events;
using Dcron.Core.Findings;
using Dcron.Core.Health;
using Dcron.Core.Rules;
using Dcron.Core.Updates;

namespace Dcron.Ui.Live;

/// <summary>The cluster state shared by this node's pages. It is reloaded on cluster change events.</summary>
internal sealed class ClusterWatch(
    IDcronClient client,
    Func<CancellationToken, Task<HealthReport>> readHealth,
    UpdateRing recentUpdates,
    TimeProvider clock,
    ILogger<ClusterWatch> log
) : SharedWatch(clock, log)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    // Polling is also needed, because pauses and findings publish no update events.
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);

    /// <summary>False for label-restricted viewers, for whom a job that is not found may still exist.</summary>
    public required bool SeesAllJobs { get; init; }

    /// <summary>The last known state, or null before the first response.</summary>
    public ClusterView? Current { get; private set; }

    /// <summary>Null before the first response.</summary>
    public HealthReport? Health { get; private set; }

    /// <summary>Why no scheduler responded, or null if the last request succeeded.</summary>
    public string? SchedulerError { get; private set; }

    public JobBlockers GetBlockers(JobReadModel readModel, DateTimeOffset now) =>
        readModel.IsFullyLoaded
            ? new JobBlockers(
                Current?.Members ?? [],
                job => !SeesAllJobs || readModel.Find(job) is not null,
                now,
                Current?.OfflineNodes
            )
            : JobBlockers.None;

    /// <summary>Reloads immediately. Call it after a change that publishes no update event.</summary>
    public Task RefreshAsync() => LoadAsync(CancellationToken.None);

    protected override async Task RunUpdateLoopAsync(CancellationToken ended)
    {
        var place = recentUpdates.LastSequenceNumber;
        while (true)
        {
            await LoadAsync(ended);
            if (SchedulerError is null && Health?.Severity != Severity.Critical)
                place = await WaitForClusterChangeAsync(place, ended);
            else
                await Task.Delay(RetryDelay, Clock, ended);
        }
    }

    private async Task<long> WaitForClusterChangeAsync(long place, CancellationToken ended)
    {
        static bool IsClusterChange(Update update) =>
            update is Update.TermBegan or Update.NodeUp or Update.NodeGone or Update.SchedulerSilent;
        var anew = Task.Delay(PollInterval, Clock, ended);
        while (true)
        {
            var found = recentUpdates.ReadAfter(place, int.MaxValue, out var missed, out var changed);
            if (found.Count > 0)
                place = found[^1].Number;
            if (missed || found.Any(f => IsClusterChange(f.Update)))
                return place;
            if (await Task.WhenAny(changed, anew) != anew)
                continue;
            await anew;
            return place;
        }
    }

    private Task LoadAsync(CancellationToken ended) => Task.WhenAll(LoadClusterAsync(ended), LoadHealthAsync(ended));

    private async Task LoadHealthAsync(CancellationToken ended)
    {
        var report = await readHealth(ended);
        ended.ThrowIfCancellationRequested();
        Health = report;
        NotifyWatchers();
    }

    private async Task LoadClusterAsync(CancellationToken ended)
    {
        try
        {
            Current = await client.GetClusterStatusAsync(ended);
            SchedulerError = null;
        }
        catch (SchedulerUnavailableException e)
        {
            SchedulerError = e.Message;
        }

        NotifyWatchers();
    }
}
