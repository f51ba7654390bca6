using Dcron.Actors.Alerts;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;

namespace Dcron.Application.Alerts;

/// <summary>
/// Sends alerts when the scheduler or its store is down. It depends on neither, and has its alerts recorded once both
/// recover.
/// </summary>
public sealed partial class OutageWatch(
    Reloadable<AlertSettings> settings,
    DcronSettings node,
    OutageState local,
    Alerting alerting,
    IServiceProvider services,
    TimeProvider clock,
    ILogger<OutageWatch> log
) : BackgroundService
{
    // A node that has just started needs time to join, and the scheduler needs time to recover.
    private static readonly TimeSpan StartupGrace = TimeSpan.FromMinutes(1);

    private bool wasEverHealthy;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // Resolved here because it needs the running actors.
        var probe = services.GetRequiredService<IOutageProbe>();
        using var timer = new PeriodicTimer(GetCheckInterval(settings.Value), clock);
        using var reloads = settings.Subscribe(current => timer.SetPeriodIfChanged(GetCheckInterval(current)));
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            if (!alerting.HasChannels)
                continue;
            AlertMeters.StartAtZero(alerting.Policy);
            try
            {
                var isIdle = wasEverHealthy && !probe.IsNotifyingNode && local.State.Alerts.Count == 0;
                var outage = isIdle ? new Outage(null, null, null) : await probe.CheckAsync(stoppingToken);
                Evaluate(outage, probe.IsNotifyingNode);
                await SendAsync(stoppingToken);
                if (!local.HasUnrecordedChanges || outage is not { Scheduler: null, Store: null })
                    continue;
                var alertClient = services.GetRequiredService<IAlertClient>();
                await alertClient.AskAsync(
                    new RecordAlerts([.. local.State.Alerts.Values], [.. local.State.Deliveries.Values]),
                    stoppingToken
                );
                local.MarkRecorded();
            }
            catch (Exception e) when (!stoppingToken.IsCancellationRequested)
            {
                // An error here must not stop the node.
                if (e is not SchedulerUnavailableException)
                    Fault(log, e);
            }
        }
    }

    private static TimeSpan GetCheckInterval(AlertSettings current) =>
        TimeSpan.FromSeconds(Math.Min(5, current.OutageGrace.TotalSeconds / 4));

    private void Evaluate(Outage outage, bool isNotifyingNode)
    {
        wasEverHealthy |= outage is { Scheduler: null, Store: null };
        var grace =
            wasEverHealthy || outage.IsConfirmed || settings.Value.OutageGrace > StartupGrace
                ? settings.Value.OutageGrace
                : StartupGrace;
        var store = outage.Store ?? outage.Warning;
        // If a store failure is the confirmed cause, do not also alert that the scheduler is missing.
        UpdateAlert(
            AlertKind.NoScheduler,
            outage is { IsConfirmed: true, Store: not null } && !IsFiring(AlertKind.NoScheduler)
                ? null
                : outage.Scheduler
        );
        // Only a scheduler can confirm that the journal accepts writes again.
        if (outage.Scheduler is null || !IsFiring(AlertKind.StoreTrouble))
            UpdateAlert(AlertKind.StoreTrouble, store);

        void UpdateAlert(AlertKind kind, string? problem)
        {
            var now = clock.GetUtcNow();
            var found = local.Incidents.EvaluateClusterCondition(
                local.State,
                kind,
                node.ClusterName,
                isNotifyingNode || IsFiring(kind) ? problem : null,
                grace,
                now
            );
            local.Write(Routing.Route(local.State, found, alerting.Policy, now));
            AlertMeters.RecordRaised(found.Alerts);
        }
    }

    private bool IsFiring(AlertKind kind) => local.State.Watches.Values.Any(watch => watch.Find(kind) is not null);

    private async Task SendAsync(CancellationToken cancel)
    {
        local.Write(
            NotificationQueue.Revise(local.State, alerting.Policy, ImmutableHashSet<string>.Empty, clock.GetUtcNow())
        );
        var due = Dispatch.StartDueDeliveries(
            local.State,
            alerting.Policy,
            ImmutableHashSet<string>.Empty,
            clock.GetUtcNow()
        );
        local.Write(due);
        await foreach (var tried in Task.WhenEach([.. due.Deliveries.Select(TryAsync)]))
        {
            var (delivery, receipt) = await tried;
            var entry = Dispatch.RecordResult(local.State, delivery, receipt, alerting.Policy, clock.GetUtcNow());
            local.Write(entry);
            var settled = entry.Deliveries[0];
            AlertMeters.RecordDeliveryAttempt(settled);
            if (settled.State != DeliveryState.Delivered)
                NotTold(log, settled.Channel, settled.Title, settled.Detail);
        }

        async Task<(Delivery, Receipt)> TryAsync(Delivery delivery) =>
            (delivery, await alerting.Sender().SendAsync(local.State.GetMessage(delivery), cancel));
    }

    [LoggerMessage(LogLevel.Error, "Failed to check the scheduler and store for outage alerts; retrying")]
    private static partial void Fault(ILogger log, Exception fault);

    [LoggerMessage(LogLevel.Warning, "Failed to notify channel {Channel} of {Title}: {Why}")]
    private static partial void NotTold(ILogger log, string channel, string title, string why);
}
