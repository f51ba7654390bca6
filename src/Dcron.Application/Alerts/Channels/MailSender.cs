using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Dcron.Core.Alerts;
using MailKit;
using MailKit.Net.Smtp;
using MailKit.Security;
using MimeKit;

namespace Dcron.Application.Alerts.Channels;

/// <summary>Hands one mail to the SMTP server.</summary>
public sealed class MailSender(SmtpSettings smtp, TimeProvider clock)
{
    private const string Keys = AlertSettings.Section + ".smtp";

    private static readonly TimeSpan SentWithin = TimeSpan.FromSeconds(30);

    /// <summary>Null: the text is not one address.</summary>
    public static MailboxAddress? Mailbox(string text) =>
        !text.Any(char.IsControl) && MailboxAddress.TryParse(text, out var mailbox) && mailbox.Domain.Length > 0 ? mailbox : null;

    public async Task<Receipt> SendAsync(string delivery, IReadOnlyList<string> to, (string Subject, string Text, string Html) said, CancellationToken cancel)
    {
        if (to.Count == 0) return new Receipt(DeliveryState.Failed, "the channel no longer has any recipients");
        if (to.Any(one => Mailbox(one) is null)) return new Receipt(DeliveryState.Failed, "invalid email address; correct the job's owner.email");
        var body = new BodyBuilder { TextBody = said.Text, HtmlBody = said.Html }.ToMessageBody();
        using var mail = new MimeMessage([smtp.From], to.Select(one => Mailbox(one)!), said.Subject.ReplaceLineEndings(" "), body)
        {
            Date = clock.GetUtcNow(),
            MessageId = $"{delivery}@{smtp.From.Domain}",
        };
        mail.Headers.Add("Auto-Submitted", "auto-generated");
        using var patience = new CancellationTokenSource(SentWithin, clock);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(cancel, patience.Token);
        try
        {
            return await HandOverAsync(mail, both.Token);
        }
        catch (SmtpCommandException e)
        {
            return new Receipt(IsFinal(e.StatusCode) ? DeliveryState.Failed : DeliveryState.Sending,
                $"the mail server returned {(int)e.StatusCode} {e.Message}");
        }
        catch (Exception e) when (!cancel.IsCancellationRequested && Words(e) is { } words)
        {
            return new Receipt(DeliveryState.Sending, words);
        }
    }

    private static bool IsFinal(SmtpStatusCode status) => (int)status >= 500;

    // Wrong settings are tried again as well: the message is still there when they have been mended.
    private static string? Words(Exception e) => e switch
    {
        AuthenticationException or ServiceNotAuthenticatedException => $"SMTP authentication failed; check {Keys}.user and password",
        SslHandshakeException => $"the mail server does not support TLS on this port, or its certificate is not trusted; check {Keys}.security and ca-file",
        NotSupportedException => $"{e.Message} Check {Keys}.security and user",
        SocketException or IOException or ProtocolException => $"cannot reach the mail server: {e.Message}",
        OperationCanceledException or TimeoutException => $"the mail server did not accept the message within {SentWithin.TotalSeconds:0} s",
        _ => null,
    };

    private async Task<Receipt> HandOverAsync(MimeMessage mail, CancellationToken cancel)
    {
        // As for HTTPS: a list of revocations that cannot be fetched must not stop the news that the network is broken.
        using var client = new LenientClient { CheckCertificateRevocation = false, ServerCertificateValidationCallback = Believes };
        await client.ConnectAsync(smtp.Host, smtp.Port, smtp.Security, cancel);
        if (smtp.User.Length > 0) await client.AuthenticateAsync(smtp.User, smtp.Password, cancel);
        await client.SendAsync(mail, cancel);
        await client.DisconnectAsync(quit: true, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return new Receipt(DeliveryState.Delivered, "accepted by the mail server" + string.Concat(client.Refused.Select(one => $", rejected for {one}")));
    }

    private bool Believes(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (errors != SslPolicyErrors.RemoteCertificateChainErrors || smtp.Authorities.Length == 0) return errors == SslPolicyErrors.None;
        if (chain is null || certificate is not X509Certificate2 shown) return false;
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.ImportFromPem(smtp.Authorities);
        return chain.Build(shown);
    }

    /// <summary>One who has left the company does not keep the others from being told.</summary>
    private sealed class LenientClient : SmtpClient
    {
        public List<string> Refused { get; } = [];

        protected override void OnRecipientNotAccepted(MimeMessage message, MailboxAddress mailbox, SmtpResponse response)
        {
            Refused.Add(mailbox.Address);
            if (!IsFinal(response.StatusCode) || Refused.Count == message.To.Count) base.OnRecipientNotAccepted(message, mailbox, response);
        }
    }
}
