using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Keys;

namespace Akka.Persistence.Etcd.Housekeeping;

/// <summary>Runs periodic etcd compaction and health checks for one actor system.</summary>
internal sealed class Housekeeper : IDisposable
{
    private readonly HealthCheck healthCheck;
    private readonly Compactor compactor;
    private readonly ILoggingAdapter log;
    private readonly CancellationTokenSource shutdownSource = new();
    private EtcdHealth? latestHealth;
    private string loggedProblem = "";
    private string loggedHint = "";

    public Housekeeper(
        EtcdConnection connection,
        EtcdKeys keys,
        HousekeepingSettings settings,
        HealthCheck health,
        ILoggingAdapter log,
        TimeProvider clock
    )
    {
        healthCheck = health;
        this.log = log;
        compactor = new Compactor(connection, keys, log);
        if (settings.CompactionInterval is { } compaction)
            _ = RunPeriodicallyAsync(compaction, compactor.CompactAsync, clock, shutdownSource.Token);
        if (settings.HealthCheckInterval is { } status)
            _ = RunPeriodicallyAsync(status, CheckAndLogHealthAsync, clock, shutdownSource.Token);
    }

    /// <summary>The last health check result. Null before the first check, or if checks are disabled.</summary>
    public EtcdHealth? LatestHealth =>
        Volatile.Read(ref latestHealth) is { } found ? WithCompactionProblem(found) : null;

    public async Task<EtcdHealth> CheckHealthAsync(CancellationToken stop) =>
        WithCompactionProblem(await healthCheck.RunAsync(stop));

    public void Dispose() => shutdownSource.Cancel();

    private EtcdHealth WithCompactionProblem(EtcdHealth found)
    {
        if (compactor.FailureMessage is not { } problem)
            return found;
        if (found.Condition == EtcdCondition.Healthy)
            return found with { Condition = EtcdCondition.Degraded, Description = problem };
        return found with { Description = $"{found.Description} {problem}" };
    }

    // Logs only when a problem appears, changes or is resolved.
    private async Task CheckAndLogHealthAsync(CancellationToken stop)
    {
        var found = await healthCheck.RunAsync(stop);
        Volatile.Write(ref latestHealth, found);
        foreach (var member in found.Members.Where(m => m.DatabaseSize > 0))
            EtcdMetrics.RecordDatabaseSize(member);

        if (found.Hint.Length > 0 && found.Hint != loggedHint)
            log.Warning("{0}", found.Hint);
        loggedHint = found.Hint;

        var problem = found.Condition == EtcdCondition.Healthy ? "" : found.Description;
        if (problem == loggedProblem)
            return;
        if (problem.Length == 0)
            log.Info("etcd has recovered. {0}", found.Description);
        else if (found.Condition == EtcdCondition.Unhealthy)
            log.Error("{0}", problem);
        else
            log.Warning("{0}", problem);
        loggedProblem = problem;
    }

    private async Task RunPeriodicallyAsync(
        TimeSpan interval,
        Func<CancellationToken, Task> work,
        TimeProvider clock,
        CancellationToken stop
    )
    {
        using var timer = new PeriodicTimer(interval, clock);
        try
        {
            do await RunAndLogErrorsAsync(work, stop);
            while (await timer.WaitForNextTickAsync(stop));
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The actor system is shutting down.
        }
    }

    private async Task RunAndLogErrorsAsync(Func<CancellationToken, Task> work, CancellationToken stop)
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
