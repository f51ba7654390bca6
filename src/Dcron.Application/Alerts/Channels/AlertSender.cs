using Dcron.Actors.Alerts;
using Dcron.Actors.Protocol;
using Dcron.Application.RunReports;

namespace Dcron.Application.Alerts.Channels;

/// <summary>Formats a notification for its channel and sends it.</summary>
public sealed partial class AlertSender(
    AlertSettings settings,
    HttpSender http,
    OAuthTokens tokens,
    TimeProvider clock,
    ILogger<AlertSender> log
) : IAlertSender
{
    // Email has no tight size limit, but a very long one is unreadable.
    private const int MaxMailSections = 50;

    public required string Cluster { get; init; }

    /// <summary>The cluster's public URL, or null if it is unknown.</summary>
    public required Uri? PublicUrl { get; init; }

    public required Func<RunReportQuestion, CancellationToken, Task<RunReportDigest>> WriteDigest { get; init; }

    public async Task<Receipt> SendAsync(AlertMessage message, CancellationToken cancel)
    {
        var delivery = message.Delivery;
        if (
            settings.Policy.Find(delivery.Channel) is not { } channel
            || (channel.Digest is null) == message.Alerts.IsEmpty
        )
            return new Receipt(DeliveryState.Failed, "the channel is no longer configured on the sending node");
        // Retried, so that it is delivered once the channel is repaired.
        if (settings.BrokenChannels.TryGetValue(channel.Name, out var problem))
            return new Receipt(DeliveryState.Sending, $"the channel is broken: {problem}");
        try
        {
            return await (
                channel.Digest is null
                    ? SendAlertsAsync(channel, message, cancel)
                    : SendDigestAsync(channel, delivery, cancel)
            );
        }
        catch (SchedulerUnavailableException e)
        {
            return new Receipt(DeliveryState.Sending, $"the digest could not be generated. {e.Message}");
        }
        catch (Exception e) when (!cancel.IsCancellationRequested)
        {
            // Fail permanently: a retry would fail again and block the queue.
            Fault(log, e, channel.Name);
            return new Receipt(
                DeliveryState.Failed,
                $"internal error ({e.GetType().Name}); see the log of the sending node"
            );
        }
    }

    private Task<Receipt> SendAlertsAsync(AlertChannel channel, AlertMessage message, CancellationToken cancel)
    {
        var notification = new Notification(message, Cluster, PublicUrl) { Zone = settings.Zones[channel.Name] };
        if (!settings.Targets.TryGetValue(channel.Name, out var target))
        {
            var mail = notification with { MaxSections = MaxMailSections, MaxNames = Routing.MaxAlertsPerMessage };
            return SendMailAsync(channel, message.Delivery, (mail.Subject, mail.Text, MailTemplate.Html(mail)), cancel);
        }

        return http.SendAsync(
            target,
            RenderBody(notification),
            () => RenderBody(notification with { MaxOutputLength = 0 }),
            message.Delivery.Id,
            cancel
        );

        byte[] RenderBody(Notification full) => SizeLimit.Fit(full, target.MaxSize, fitted => channel.Type switch
                {
                    "slack" => JsonPayloads.Slack(fitted),
                    "teams" => JsonPayloads.Teams(fitted),
                    "http" => TemplatePayload.Render(fitted, target),
                    _ => JsonPayloads.Webhook(fitted),
                });
    }

    private async Task<Receipt> SendDigestAsync(AlertChannel channel, Delivery delivery, CancellationToken cancel)
    {
        var digestSettings = settings.Digests[channel.Name];
        if (
            !RunReportWindow.TryParse(
                digestSettings.Window,
                delivery.CreatedAt,
                digestSettings.Zone,
                out var window,
                out var why
            )
        )
            return new Receipt(DeliveryState.Failed, why);
        var letter = await WriteDigest(
            new RunReportQuestion(window) { Label = digestSettings.Label, Owner = digestSettings.Owner },
            cancel
        );
        return await SendMailAsync(
            channel,
            delivery,
            ($"[{Cluster}] {letter.Subject}", letter.Text, letter.Html),
            cancel
        );
    }

    private Task<Receipt> SendMailAsync(
        AlertChannel channel,
        Delivery delivery,
        (string, string, string) content,
        CancellationToken cancel
    ) =>
        new MailSender(settings.MailServers[channel.Name], tokens, clock).SendAsync(
            delivery.Id,
            delivery.To.Length > 0 ? [delivery.To] : channel.To.Remove(AlertChannel.OwnerKeyword),
            content,
            cancel
        );

    [LoggerMessage(LogLevel.Error, "Failed to build or send a notification for channel {Channel}")]
    private static partial void Fault(ILogger log, Exception fault, string channel);
}
