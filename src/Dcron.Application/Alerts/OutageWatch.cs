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

    private AlertState State => outageState.AlertState;

    private DateTimeOffset Now => clock.GetUtcNow();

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
                if (!wasEverHealthy || probe.IsNotifyingNode || State.Alerts.Count > 0)
                    await CheckAsync(probe, stoppingToken);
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

    private async Task CheckAsync(IOutageProbe probe, CancellationToken cancel)
    {
        var report = await probe.CheckAsync(cancel);
        cancel.ThrowIfCancellationRequested();
        var outages = report.Problems.Where(one => one.Code.Alert?.IsOutage() == true).ToList();
        var isDown = outages.Exists(one => one.Code.StopsHeartbeat);
        wasEverHealthy |= !isDown;
        // A failing store explains a failed join or evaluation.
        var isStoreDown = outages.Exists(one => one.Code is { Alert: AlertKind.StoreTrouble, StopsHeartbeat: true });
        var causes =
            from one in ClusterAlerts.SummarizeOutages(outages)
            let isFiring = State.StatesBySubject.Values.Any(watch => watch.Open.Any(a => a.Kind == one.Code.Alert))
            where
                isFiring
                || (
                    probe.IsNotifyingNode
                    && !(
                        isStoreDown
                        && one.Code.Alert == AlertKind.NoScheduler
                        && one.Code != FindingCode.SchedulerSilent
                    )
                )
            select one;
        // Only a scheduler can confirm that the journal accepts writes again.
        var found = outageState.Incidents.Evaluate(
            State.StatesBySubject,
            [.. causes],
            nodeSettings.ClusterName,
            GetGrace,
            _ => report.Cluster is not null,
            Now
        );
        outageState.ApplyAndSave(Routing.RouteAlerts(State, found, alerting.Policy, Now));
        AlertMeters.RecordRaisedAlerts(found.Alerts);
        await SendDueNotificationsAsync(cancel);
        if (!outageState.HasUnrecordedChanges || isDown)
            return;
        var record = new RecordAlerts([.. State.Alerts.Values], [.. State.Deliveries.Values]);
        await services.GetRequiredService<IAlertClient>().AskAsync(record, cancel);
        outageState.MarkRecordedByScheduler();
    }

    private TimeSpan GetGrace(Finding outage)
    {
        FindingCode[] normalAtStart =
        [
            FindingCode.SchedulerSilent,
            FindingCode.JournalDown,
            FindingCode.StoreDown,
            FindingCode.StoreAtRisk,
        ];
        var grace = settings.Value.OutageGracePeriod;
        return !wasEverHealthy && normalAtStart.Contains(outage.Code) && grace < StartupGrace ? StartupGrace : grace;
    }

    private async Task SendDueNotificationsAsync(CancellationToken cancel)
    {
        var none = ImmutableHashSet<string>.Empty;
        outageState.ApplyAndSave(NotificationQueue.ConsolidatePendingDeliveries(State, alerting.Policy, none, Now));
        var due = DeliveryScheduler.StartDueDeliveries(State, alerting.Policy, none, Now);
        outageState.ApplyAndSave(due);
        await foreach (var tried in Task.WhenEach([.. due.Deliveries.Select(TryAsync)]))
        {
            var (delivery, receipt) = await tried;
            var entry = DeliveryScheduler.RecordDeliveryResult(State, delivery, receipt, alerting.Policy, Now);
            outageState.ApplyAndSave(entry);
            var settled = entry.Deliveries[0];
            AlertMeters.RecordDeliveryAttempt(settled);
            if (settled.State != DeliveryState.Delivered)
                LogNotificationFailed(log, settled.Channel, settled.Title, settled.Detail);
        }

        async Task<(Delivery, DeliveryResult)> TryAsync(Delivery delivery) =>
            (delivery, await alerting.GetSender().SendAsync(State.GetMessage(delivery), cancel));
    }

    [LoggerMessage(LogLevel.Error, "Failed to check the scheduler and store for outage alerts; retrying")]
    private static partial void LogCheckFailed(ILogger log, Exception fault);

    [LoggerMessage(LogLevel.Warning, "Failed to notify channel {Channel} of {Title}: {Why}")]
    private static partial void LogNotificationFailed(ILogger log, string channel, string title, string why);
}
