using Dcron.Actors.Primitives;
using Dcron.Application.Alerts.Channels;

namespace Dcron.Application.Alerts;

/// <summary>A dead man's switch: pings a URL while due work can start. If all nodes are down, only an external monitor
/// can raise an alert.</summary>
public sealed partial class Heartbeat(
    Reloadable<AlertSettings> settings,
    HttpSender http,
    IServiceProvider services,
    TimeProvider clock,
    ILogger<Heartbeat> log
) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var probe = services.GetRequiredService<IOutageProbe>();
        using var timer = new PeriodicTimer(settings.Value.HeartbeatInterval, clock);
        using var reloads = settings.Subscribe(current => timer.SetPeriodIfChanged(current.HeartbeatInterval));
        do
        {
            try
            {
                if (settings.Value.HeartbeatUrl is not { } url)
                    continue;
                if (!probe.IsNotifyingNode || !(await probe.CheckAsync(stoppingToken)).AllowsHeartbeat)
                    continue;
                var target = new HttpTarget { Url = url, Method = HttpMethod.Get };
                var receipt = await http.SendAsync(target, [], null, stoppingToken);
                AlertMeters.RecordHeartbeat(receipt.State == DeliveryState.Delivered);
                if (receipt.State != DeliveryState.Delivered)
                    LogHeartbeatFailed(log, receipt.Detail);
            }
            catch (Exception e) when (!stoppingToken.IsCancellationRequested)
            {
                LogHeartbeatFailed(log, e.GetType().Name);
            }
        } while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    [LoggerMessage(LogLevel.Warning, "Failed to send the heartbeat (dcron.alerts.heartbeat.url): {Why}")]
    private static partial void LogHeartbeatFailed(ILogger log, string why);
}
