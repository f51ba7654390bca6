using Dcron.Application.RunReports;

namespace Dcron.Application.Alerts.Channels;

/// <summary>Formats a notification for its channel and sends it.</summary>
public sealed partial class AlertSender(
    AlertSettings settings,
    HttpSender http,
    OAuthTokenProvider oauthTokens,
    TimeProvider clock,
    ILogger<AlertSender> log
) : IAlertSender
{
    // Email has no tight size limit, but a very long one is unreadable.
    private const int MaxMailSections = 50;

    public required string ClusterName { get; init; }

    /// <summary>The cluster's public URL, or null if it is unknown.</summary>
    public required Uri? PublicUrl { get; init; }

    public required Func<RunReportQuery, CancellationToken, Task<RunReportDigest>> DigestGenerator { get; init; }

    public async Task<DeliveryResult> SendAsync(AlertMessage message, CancellationToken cancel)
    {
        var delivery = message.Delivery;
        var channel = settings.Policy.FindChannel(delivery.Channel);
        if (channel is null || (channel.DigestSchedule is null) == message.Alerts.IsEmpty)
            return new DeliveryResult(DeliveryState.Failed, "the channel is no longer configured on the sending node");
        // Report a retryable state, so that the notification is delivered once the channel is repaired.
        if (settings.ErrorsByChannel.TryGetValue(channel.Name, out var problem))
            return new DeliveryResult(DeliveryState.Sending, $"the channel is broken: {problem}");
        try
        {
            return channel.DigestSchedule is null
                ? await SendAlertsAsync(channel, message, cancel)
                : await SendDigestAsync(channel, delivery, cancel);
        }
        catch (SchedulerUnavailableException e)
        {
            return new DeliveryResult(DeliveryState.Sending, $"the digest could not be generated. {e.Message}");
        }
        catch (Exception e) when (!cancel.IsCancellationRequested)
        {
            // Fail permanently: a retry would fail again and block the queue.
            LogSendFailed(log, e, channel.Name);
            return new(DeliveryState.Failed, $"internal error ({e.GetType().Name}); see the log of the sending node");
        }
    }

    private Task<DeliveryResult> SendAlertsAsync(AlertChannel channel, AlertMessage message, CancellationToken cancel)
    {
        var notification = new Notification(message, ClusterName, PublicUrl)
        {
            Zone = settings.TimeZonesByChannel[channel.Name],
        };
        if (!settings.HttpTargetsByChannel.TryGetValue(channel.Name, out var target))
        {
            var mail = notification with
            {
                MaxSections = MaxMailSections,
                MaxNamesPerField = Routing.MaxAlertsPerMessage,
            };
            var content = (mail.Subject, mail.PlainTextBody, MailTemplate.RenderHtml(mail));
            return SendMailAsync(channel, message.Delivery, content, cancel);
        }

        var withoutOutput = () => RenderBody(notification with { MaxOutputLength = 0 });
        return http.SendAsync(target, RenderBody(notification), withoutOutput, message.Delivery.Id, cancel);

        byte[] RenderBody(Notification full) =>
            NotificationSizeLimiter.RenderWithinLimit(full, target.MaxBodyBytes, fitted => channel.Type switch
                {
                    "slack" => JsonPayloads.RenderSlack(fitted),
                    "teams" => JsonPayloads.RenderTeams(fitted),
                    "http" => TemplatePayload.Render(fitted, target),
                    _ => JsonPayloads.RenderWebhook(fitted),
                });
    }

    private async Task<DeliveryResult> SendDigestAsync(
        AlertChannel channel,
        Delivery delivery,
        CancellationToken cancel
    )
    {
        var digest = settings.DigestsByChannel[channel.Name];
        if (
            !RunReportWindow.TryParse(digest.ReportWindow, delivery.CreatedAt, digest.Zone, out var window, out var why)
        )
            return new DeliveryResult(DeliveryState.Failed, why);
        var query = new RunReportQuery(window) { Label = digest.LabelFilter, Owner = digest.OwnerFilter };
        var letter = await DigestGenerator(query, cancel);
        var content = ($"[{ClusterName}] {letter.Subject}", letter.Text, letter.Html);
        return await SendMailAsync(channel, delivery, content, cancel);
    }

    private Task<DeliveryResult> SendMailAsync(
        AlertChannel channel,
        Delivery delivery,
        (string, string, string) content,
        CancellationToken cancel
    ) =>
        new MailSender(settings.MailServers[channel.Name], oauthTokens, clock).SendAsync(
            delivery.Id,
            delivery.To.Length > 0 ? [delivery.To] : channel.EmailRecipients.Remove(AlertChannel.OwnerRecipientKeyword),
            content,
            cancel
        );

    [LoggerMessage(LogLevel.Error, "Failed to build or send a notification for channel {Channel}")]
    private static partial void LogSendFailed(ILogger log, Exception fault, string channel);
}
