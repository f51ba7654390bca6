using Dcron.Actors.Primitives;
using Dcron.Actors.Settings;

namespace Dcron.Application.Alerts;

/// <summary>Sends alerts when the scheduler or its store is down. It depends on neither, and has its alerts recorded
/// once both recover.</summary>
public sealed partial class OutageWatch(
    Reloadable<AlertSettings> settings,
    DcronSettings nodeSettings,
    OutageState outageState,
    AlertDependencies alerting,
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
            AlertMeters.InitializeFailureCounters(alerting.Policy);
            try
            {
                var isIdle = wasEverHealthy && !probe.IsNotifyingNode && outageState.AlertState.Alerts.Count == 0;
                var outage = isIdle ? new Outage(null, null, null) : await probe.CheckAsync(stoppingToken);
                UpdateOutageAlerts(outage, probe.IsNotifyingNode);
                await SendDueNotificationsAsync(stoppingToken);
                if (!outageState.HasUnrecordedChanges || outage is not { SchedulerError: null, StoreError: null })
                    continue;
                var alertClient = services.GetRequiredService<IAlertClient>();
                var state = outageState.AlertState;
                await alertClient.AskAsync(
                    new RecordAlerts([.. state.Alerts.Values], [.. state.Deliveries.Values]),
                    stoppingToken
                );
                outageState.MarkRecordedByScheduler();
            }
            catch (Exception e) when (!stoppingToken.IsCancellationRequested)
            {
                // An error here must not stop the node.
                if (e is not SchedulerUnavailableException)
                    LogCheckFailed(log, e);
            }
        }
    }

    private static TimeSpan GetCheckInterval(AlertSettings current) =>
        TimeSpan.FromSeconds(Math.Min(5, current.OutageGracePeriod.TotalSeconds / 4));

    private void UpdateOutageAlerts(Outage outage, bool isNotifyingNode)
    {
        wasEverHealthy |= outage is { SchedulerError: null, StoreError: null };
        var grace =
            wasEverHealthy || outage.HasReportedError || settings.Value.OutageGracePeriod > StartupGrace
                ? settings.Value.OutageGracePeriod
                : StartupGrace;
        var store = outage.StoreError ?? outage.StoreWarning;
        // If a store failure is the confirmed cause, do not also alert that the scheduler is missing.
        var isStoreCause =
            outage is { HasReportedError: true, StoreError: not null } && !IsFiring(AlertKind.NoScheduler);
        UpdateAlert(AlertKind.NoScheduler, isStoreCause ? null : outage.SchedulerError);
        // Only a scheduler can confirm that the journal accepts writes again.
        if (outage.SchedulerError is null || !IsFiring(AlertKind.StoreTrouble))
            UpdateAlert(AlertKind.StoreTrouble, store);

        void UpdateAlert(AlertKind kind, string? problem)
        {
            var now = clock.GetUtcNow();
            var found = outageState.Incidents.EvaluateClusterCondition(
                outageState.AlertState,
                kind,
                nodeSettings.ClusterName,
                isNotifyingNode || IsFiring(kind) ? problem : null,
                grace,
                now
            );
            outageState.ApplyAndSave(Routing.RouteAlerts(outageState.AlertState, found, alerting.Policy, now));
            AlertMeters.RecordRaisedAlerts(found.Alerts);
        }
    }

    private bool IsFiring(AlertKind kind) =>
        outageState.AlertState.StatesBySubject.Values.Any(watch => watch.FindFiringAlert(kind) is not null);

    private async Task SendDueNotificationsAsync(CancellationToken cancel)
    {
        var none = ImmutableHashSet<string>.Empty;
        outageState.ApplyAndSave(
            NotificationQueue.ConsolidatePendingDeliveries(
                outageState.AlertState,
                alerting.Policy,
                none,
                clock.GetUtcNow()
            )
        );
        var due = DeliveryScheduler.StartDueDeliveries(
            outageState.AlertState,
            alerting.Policy,
            none,
            clock.GetUtcNow()
        );
        outageState.ApplyAndSave(due);
        await foreach (var tried in Task.WhenEach([.. due.Deliveries.Select(TryAsync)]))
        {
            var (delivery, receipt) = await tried;
            var entry = DeliveryScheduler.RecordDeliveryResult(
                outageState.AlertState,
                delivery,
                receipt,
                alerting.Policy,
                clock.GetUtcNow()
            );
            outageState.ApplyAndSave(entry);
            var settled = entry.Deliveries[0];
            AlertMeters.RecordDeliveryAttempt(settled);
            if (settled.State != DeliveryState.Delivered)
                LogNotificationFailed(log, settled.Channel, settled.Title, settled.Detail);
        }

        async Task<(Delivery, DeliveryResult)> TryAsync(Delivery delivery) =>
            (delivery, await alerting.GetSender().SendAsync(outageState.AlertState.GetMessage(delivery), cancel));
    }

    [LoggerMessage(LogLevel.Error, "Failed to check the scheduler and store for outage alerts; retrying")]
    private static partial void LogCheckFailed(ILogger log, Exception fault);

    [LoggerMessage(LogLevel.Warning, "Failed to notify channel {Channel} of {Title}: {Why}")]
    private static partial void LogNotificationFailed(ILogger log, string channel, string title, string why);
}
