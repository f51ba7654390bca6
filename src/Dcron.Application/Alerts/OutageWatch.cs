using System.Collections.Immutable;
using Dcron.Actors.Alerts;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;
using Dcron.Core.Alerts;

namespace Dcron.Application.Alerts;

/// <summary>Sends alerts when the scheduler or its store is down. It depends on neither, and has its alerts recorded once both recover.</summary>
public sealed partial class OutageWatch(
    Reloadable<AlertSettings> settings, DcronSettings node, OutageState own, Alerting alerting, IServiceProvider services, TimeProvider clock,
    ILogger<OutageWatch> log)
    : BackgroundService
{
    // A node that has just started needs time to join, and the scheduler needs time to recover.
    private static readonly TimeSpan FirstGrace = TimeSpan.FromMinutes(1);

    private bool wasWell;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // Resolved here because it needs the running actors.
        var probe = services.GetRequiredService<IOutageProbe>();
        using var timer = new PeriodicTimer(PeriodOf(settings.Value), clock);
        using var reloads = settings.Subscribe(current => timer.Retime(PeriodOf(current)));
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            if (!alerting.HasChannels) continue;
            AlertMeters.StartAtZero(alerting.Policy);
            try
            {
                var isIdle = wasWell && !probe.IsSpokesman && own.Book.Alerts.Count == 0;
                var outage = isIdle ? new Outage(null, null, null) : await probe.LookAsync(stoppingToken);
                Judge(outage, probe.IsSpokesman);
                await SendAsync(stoppingToken);
                if (!own.HasNews || outage is not { Scheduler: null, Store: null }) continue;
                var keeper = services.GetRequiredService<IAlertClient>();
                await keeper.AskAsync(new RecordAlerts([.. own.Book.Alerts.Values], [.. own.Book.Deliveries.Values]), stoppingToken);
                own.NoteRecorded();
            }
            catch (Exception e) when (!stoppingToken.IsCancellationRequested)
            {
                // An error here must not stop the node.
                if (e is not SchedulerUnavailableException) Fault(log, e);
            }
        }
    }

    private static TimeSpan PeriodOf(AlertSettings current) => TimeSpan.FromSeconds(Math.Min(5, current.OutageGrace.TotalSeconds / 4));

    private void Judge(Outage outage, bool isSpokesman)
    {
        wasWell |= outage is { Scheduler: null, Store: null };
        var grace = wasWell || outage.IsConfirmed || settings.Value.OutageGrace > FirstGrace ? settings.Value.OutageGrace : FirstGrace;
        var store = outage.Store ?? outage.Warning;
        // If a store failure is the confirmed cause, do not also alert that the scheduler is missing.
        Note(AlertKind.NoScheduler, outage is { IsConfirmed: true, Store: not null } && !IsTold(AlertKind.NoScheduler) ? null : outage.Scheduler);
        // Only a scheduler can confirm that the journal accepts writes again.
        if (outage.Scheduler is null || !IsTold(AlertKind.StoreTrouble)) Note(AlertKind.StoreTrouble, store);

        void Note(AlertKind kind, string? wrong)
        {
            var now = clock.GetUtcNow();
            var found = own.Incidents.Judge(own.Book, kind, node.ClusterName, isSpokesman || IsTold(kind) ? wrong : null, grace, now);
            own.Write(Routing.Route(own.Book, found, alerting.Policy, now));
            AlertMeters.Raised(found.Alerts);
        }
    }

    private bool IsTold(AlertKind kind) => own.Book.Watches.Values.Any(watch => watch.Find(kind) is not null);

    private async Task SendAsync(CancellationToken cancel)
    {
        own.Write(NotificationQueue.Revise(own.Book, alerting.Policy, ImmutableHashSet<string>.Empty, clock.GetUtcNow()));
        var due = Dispatch.Due(own.Book, alerting.Policy, ImmutableHashSet<string>.Empty, clock.GetUtcNow());
        own.Write(due);
        await foreach (var tried in Task.WhenEach([.. due.Deliveries.Select(TryAsync)]))
        {
            var (delivery, receipt) = await tried;
            var entry = Dispatch.Settle(own.Book, delivery, receipt, alerting.Policy, clock.GetUtcNow());
            own.Write(entry);
            var settled = entry.Deliveries[0];
            AlertMeters.Tried(settled);
            if (settled.State != DeliveryState.Delivered) NotTold(log, settled.Channel, settled.Title, settled.Detail);
        }

        async Task<(Delivery, Receipt)> TryAsync(Delivery delivery) => (delivery, await alerting.Sender().SendAsync(own.Book.MessageOf(delivery), cancel));
    }

    [LoggerMessage(LogLevel.Error, "Failed to check the scheduler and store for outage alerts; retrying")]
    private static partial void Fault(ILogger log, Exception fault);

    [LoggerMessage(LogLevel.Warning, "Failed to notify channel {Channel} of {Title}: {Why}")]
    private static partial void NotTold(ILogger log, string channel, string title, string why);
}
