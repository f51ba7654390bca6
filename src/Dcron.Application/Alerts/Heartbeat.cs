using Dcron.Actors.Alerts;
using Dcron.Application.Alerts.Channels;
using Dcron.Core.Alerts;

namespace Dcron.Application.Alerts;

/// <summary>Calls an address for as long as scheduler and store work: when all nodes are down, only somebody outside can raise the alarm.</summary>
public sealed partial class Heartbeat(AlertSettings settings, HttpSender http, IServiceProvider services, TimeProvider clock, ILogger<Heartbeat> log)
    : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var (probe, target) = (services.GetRequiredService<OutageProbe>(), new HttpTarget { Url = settings.Heartbeat!, Method = HttpMethod.Get });
        using var timer = new PeriodicTimer(settings.HeartbeatEvery, clock);
        do
        {
            try
            {
                if (await probe.LookAsync(stoppingToken) is not { Scheduler: null, Store: null } || !probe.IsSpokesman) continue;
                var receipt = await http.SendAsync(target, [], null, stoppingToken);
                AlertMeters.Beat(receipt.State == DeliveryState.Delivered);
                if (receipt.State != DeliveryState.Delivered) Missed(log, receipt.Detail);
            }
            catch (Exception e) when (!stoppingToken.IsCancellationRequested)
            {
                Missed(log, e.GetType().Name);
            }
        }
        while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    [LoggerMessage(LogLevel.Warning, "Failed to send the heartbeat (dcron.alerts.heartbeat.url): {Why}")]
    private static partial void Missed(ILogger log, string why);
}
