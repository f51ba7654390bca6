using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Actors.Protocol;
using Dcron.Application.Events;
using Dcron.Core.Findings;
using Dcron.Core.Health;
using Dcron.Core.Rules;
using Dcron.Core.Updates;

namespace Dcron.Ui.Live;

/// <summary>The cluster state that this node's pages share. It is reloaded when an update reports a change.</summary>
internal sealed class ClusterWatch(
    IDcronClient client, Func<CancellationToken, Task<HealthReport>> readHealth, UpdateRing ring, TimeProvider clock, ILogger<ClusterWatch> log)
    : SharedWatch(clock, log)
{
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(2);

    // Polling is also needed, because no update reports pauses or findings.
    private static readonly TimeSpan Anew = TimeSpan.FromSeconds(5);

    /// <summary>False if the viewers are restricted by labels, so that an invisible job may still exist.</summary>
    public required bool SeesAllJobs { get; init; }

    /// <summary>The last known state, or null before the first response.</summary>
    public ClusterView? Current { get; private set; }

    /// <summary>Null before the first response.</summary>
    public HealthReport? Health { get; private set; }

    /// <summary>Why no scheduler responded, or null if the last request succeeded.</summary>
    public string? Problem { get; private set; }

    public JobBlockers BlockersOf(JobReadModel picture, DateTimeOffset now) =>
        picture.Complete ? new JobBlockers(Current?.Members ?? [], job => !SeesAllJobs || picture.Find(job) is not null, now) : JobBlockers.None;

    /// <summary>Reloads immediately. Call it after a change that publishes no update.</summary>
    public Task LookAsync() => AskAsync(CancellationToken.None);

    protected override async Task FollowAsync(CancellationToken ended)
    {
        var place = ring.Last;
        while (true)
        {
            await AskAsync(ended);
            if (Problem is null && Health?.Severity != Severity.Critical) place = await NewsAsync(place, ended);
            else await Task.Delay(Retry, Clock, ended);
        }
    }

    private async Task<long> NewsAsync(long place, CancellationToken ended)
    {
        var anew = Task.Delay(Anew, Clock, ended);
        while (true)
        {
            var found = ring.After(place, int.MaxValue, out var missed, out var changed);
            if (found.Count > 0) place = found[^1].Number;
            if (missed || found.Any(f => f.Update is Update.TermBegan or Update.NodeUp or Update.NodeGone or Update.SchedulerSilent)) return place;
            if (await Task.WhenAny(changed, anew) != anew) continue;
            await anew;
            return place;
        }
    }

    private Task AskAsync(CancellationToken ended) => Task.WhenAll(AskClusterAsync(ended), AskHealthAsync(ended));

    private async Task AskHealthAsync(CancellationToken ended)
    {
        var report = await readHealth(ended);
        ended.ThrowIfCancellationRequested();
        Health = report;
        Tell();
    }

    private async Task AskClusterAsync(CancellationToken ended)
    {
        try
        {
            Current = await client.ShowClusterAsync(ended);
            Problem = null;
        }
        catch (SchedulerUnavailableException e)
        {
            Problem = e.Message;
        }

        Tell();
    }
}
