using Akka.Event;
using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Keys;

namespace Akka.Persistence.Etcd.Housekeeping;

/// <summary>Runs periodic etcd compaction and health checks for one actor system.</summary>
internal sealed class Housekeeper : IDisposable
{
    private readonly HealthCheck health;
    private readonly Compactor compactor;
    private readonly ILoggingAdapter log;
    private readonly CancellationTokenSource ended = new();
    private EtcdHealth? latest;
    private string told = "";
    private string hinted = "";

    public Housekeeper(EtcdConnection connection, EtcdKeys keys, HousekeepingSettings settings, HealthCheck health, ILoggingAdapter log, TimeProvider clock)
    {
        (this.health, this.log) = (health, log);
        compactor = new Compactor(connection, keys, log);
        if (settings.CompactionInterval is { } compaction) _ = EachAsync(compaction, compactor.CompactAsync, clock, ended.Token);
        if (settings.StatusInterval is { } status) _ = EachAsync(status, LookAsync, clock, ended.Token);
    }

    /// <summary>The last health check result. Null before the first check, or if checks are disabled.</summary>
    public EtcdHealth? Latest => Volatile.Read(ref latest) is { } found ? WithCompaction(found) : null;

    public async Task<EtcdHealth> CheckHealthAsync(CancellationToken stop) => WithCompaction(await health.RunAsync(stop));

    public void Dispose() => ended.Cancel();

    private EtcdHealth WithCompaction(EtcdHealth found)
    {
        if (compactor.Problem is not { } problem) return found;
        return found.Condition == EtcdCondition.Healthy
            ? found with { Condition = EtcdCondition.Degraded, Description = problem }
            : found with { Description = $"{found.Description} {problem}" };
    }

    // Logs only when a problem appears, changes or is resolved.
    private async Task LookAsync(CancellationToken stop)
    {
        var found = await health.RunAsync(stop);
        Volatile.Write(ref latest, found);
        foreach (var member in found.Members.Where(m => m.DatabaseSize > 0)) EtcdMetrics.DatabaseSize(member);

        if (found.Hint.Length > 0 && found.Hint != hinted) log.Warning("{0}", found.Hint);
        hinted = found.Hint;

        var words = found.Condition == EtcdCondition.Healthy ? "" : found.Description;
        if (words == told) return;
        if (words.Length == 0) log.Info("etcd has recovered. {0}", found.Description);
        else if (found.Condition == EtcdCondition.Unhealthy) log.Error("{0}", words);
        else log.Warning("{0}", words);
        told = words;
    }

    private async Task EachAsync(TimeSpan interval, Func<CancellationToken, Task> work, TimeProvider clock, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(interval, clock);
        try
        {
            do await TryAsync(work, stop);
            while (await timer.WaitForNextTickAsync(stop));
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The actor system is shutting down.
        }
    }

    private async Task TryAsync(Func<CancellationToken, Task> work, CancellationToken stop)
    {
        try
        {
            await work(stop);
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            log.Error(e, "etcd housekeeping failed; retrying at the next interval");
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            // Shutdown closed the connection during the call.
        }
    }
}
