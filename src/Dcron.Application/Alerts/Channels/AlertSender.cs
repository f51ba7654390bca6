using Dcron.Actors.Alerts;
using Dcron.Actors.Protocol;
using Dcron.Application.Night;
using Dcron.Core.Alerts;
using Dcron.Core.Night;

namespace Dcron.Application.Alerts.Channels;

/// <summary>Formats a notification for its channel and sends it.</summary>
public sealed partial class AlertSender(AlertSettings settings, HttpSender http, OAuthTokens tokens, TimeProvider clock, ILogger<AlertSender> log)
    : IAlertSender
{
    // Email has no tight size limit, but a very long one is unreadable.
    private const int MailSections = 50;

    public required string Cluster { get; init; }

    /// <summary>The cluster's public URL, or null if it is unknown.</summary>
    public required Uri? Site { get; init; }

    public required Func<NightQuestion, CancellationToken, Task<NightDigest>> WriteLetter { get; init; }

    public async Task<Receipt> SendAsync(AlertMessage message, CancellationToken cancel)
    {
        var delivery = message.Delivery;
        if (settings.Policy.Find(delivery.Channel) is not { } channel || (channel.Letter is null) == message.Alerts.IsEmpty)
            return new Receipt(DeliveryState.Failed, "the channel is no longer configured on the sending node");
        // Retried, so that it is delivered once the channel is repaired.
        if (settings.Broken.TryGetValue(channel.Name, out var problem)) return new Receipt(DeliveryState.Sending, $"the channel is broken: {problem}");
        try
        {
            return await (channel.Letter is null ? TellAsync(channel, message, cancel) : LetterAsync(channel, delivery, cancel));
        }
        catch (SchedulerUnavailableException e)
        {
            return new Receipt(DeliveryState.Sending, $"the digest could not be generated. {e.Message}");
        }
        catch (Exception e) when (!cancel.IsCancellationRequested)
        {
            // Fail permanently: a retry would fail again and block the queue.
            Fault(log, e, channel.Name);
            return new Receipt(DeliveryState.Failed, $"internal error ({e.GetType().Name}); see the log of the sending node");
        }
    }

    private Task<Receipt> TellAsync(AlertChannel channel, AlertMessage message, CancellationToken cancel)
    {
        var notification = new Notification(message, Cluster, Site) { Zone = settings.Zones[channel.Name] };
        if (!settings.Targets.TryGetValue(channel.Name, out var target))
        {
            var mail = notification with { MaxSections = MailSections, MaxNames = Routing.MaxInMessage };
            return MailAsync(channel, message.Delivery, (mail.Subject, mail.Text, MailForm.Html(mail)), cancel);
        }

        return http.SendAsync(target, Body(notification), () => Body(notification with { MaxOutput = 0 }), message.Delivery.Id, cancel);

        byte[] Body(Notification full) => SizeLimit.Fit(full, target.MaxSize, fitted => channel.Type switch
        {
            "slack" => JsonForms.Slack(fitted),
            "teams" => JsonForms.Teams(fitted),
            "http" => TemplateForm.Of(fitted, target),
            _ => JsonForms.Webhook(fitted),
        });
    }

    private async Task<Receipt> LetterAsync(AlertChannel channel, Delivery delivery, CancellationToken cancel)
    {
        var wish = settings.Letters[channel.Name];
        if (!NightWindow.TryParse(wish.Window, delivery.CreatedAt, wish.Zone, out var window, out var why)) return new Receipt(DeliveryState.Failed, why);
        var letter = await WriteLetter(new NightQuestion(window) { Label = wish.Label, Owner = wish.Owner }, cancel);
        return await MailAsync(channel, delivery, ($"[{Cluster}] {letter.Subject}", letter.Text, letter.Html), cancel);
    }

    private Task<Receipt> MailAsync(AlertChannel channel, Delivery delivery, (string, string, string) said, CancellationToken cancel) =>
        new MailSender(settings.MailServers[channel.Name], tokens, clock)
            .SendAsync(delivery.Id, delivery.To.Length > 0 ? [delivery.To] : channel.To.Remove(AlertChannel.OwnerWord), said, cancel);

    [LoggerMessage(LogLevel.Error, "Failed to build or send a notification for channel {Channel}")]
    private static partial void Fault(ILogger log, Exception fault, string channel);
}
