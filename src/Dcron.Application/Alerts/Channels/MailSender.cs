using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MailKit;
using MailKit.Net.Smtp;
using MailKit.Security;
using MimeKit;

namespace Dcron.Application.Alerts.Channels;

/// <summary>Submits one email to the SMTP server.</summary>
public sealed class MailSender(SmtpSettings smtp, OAuthTokenProvider oauthTokens, TimeProvider clock)
{
    private static readonly TimeSpan SubmitTimeout = TimeSpan.FromSeconds(30),
        QuitTimeout = TimeSpan.FromSeconds(5);

    // RFC 5321, 4.5.3.2.6: the server may already have queued the message, so an earlier retry would deliver it twice.
    private static readonly TimeSpan DataConfirmationTimeout = TimeSpan.FromMinutes(10);

    /// <summary>Returns null unless the text is exactly one address.</summary>
    public static MailboxAddress? ParseMailbox(string text) =>
        !text.Any(char.IsControl) && MailboxAddress.TryParse(text, out var mailbox) && mailbox.Domain.Length > 0
            ? mailbox
            : null;

    public async Task<DeliveryResult> SendAsync(
        string delivery,
        IReadOnlyList<string> to,
        (string Subject, string Text, string Html) content,
        CancellationToken cancel
    )
    {
        if (to.Count == 0)
            return new DeliveryResult(DeliveryState.Failed, "the channel no longer has any recipients");
        var recipients = new MailRecipients(to);
        if (recipients.ValidAddresses.Count == 0)
            return new DeliveryResult(DeliveryState.Failed, "invalid email address; correct the job's owner.email");
        var body = new BodyBuilder { TextBody = content.Text, HtmlBody = content.Html }.ToMessageBody();
        var subject = content.Subject.ReplaceLineEndings(" ");
        using var mail = new MimeMessage([smtp.From], [], subject, body)
        {
            Date = clock.GetUtcNow(),
            MessageId = $"{delivery}@{smtp.From.Domain}",
        };
        mail.Headers.Add("Auto-Submitted", "auto-generated");
        using var deadline = new Deadline(clock, cancel);
        var replies = new SmtpReplyRecorder(smtp.User, smtp.Password);
        try
        {
            await SubmitAsync(mail, recipients, replies, deadline);
            return recipients.CreateAcceptedReceipt();
        }
        catch (NoRecipientException)
        {
            return recipients.CreateAllRejectedReceipt();
        }
        catch (SmtpCommandException e)
        {
            var state = SmtpReplyRecorder.IsPermanentFailure(e.StatusCode)
                ? DeliveryState.Failed
                : DeliveryState.Sending;
            return new DeliveryResult(
                state,
                $"the mail server returned {(int)e.StatusCode} {replies.Sanitize(e.Message)}"
            );
        }
        catch (Exception e)
            when (!cancel.IsCancellationRequested && DescribeRetryableError(e, replies, deadline) is { } detail)
        {
            return new DeliveryResult(DeliveryState.Sending, detail);
        }
    }

    /// <summary>The argument of EHLO. RFC 5321, 2.3.5, allows only a fully qualified name or an address
    /// literal.</summary>
    internal static string GetHeloName(string configured, string hostName, IPAddress local)
    {
        if (configured.Length > 0)
            return IPAddress.TryParse(configured, out var address) ? Literal(address) : configured;
        var name = hostName.TrimEnd('.');
        var isQualified =
            name.Contains('.')
            && Uri.CheckHostName(name) == UriHostNameType.Dns
            && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.')
            && !name.StartsWith("localhost.", StringComparison.OrdinalIgnoreCase);
        return isQualified ? name : Literal(local);

        // An IPv6 address is rebuilt from its bytes to drop the scope ID, which an SMTP address literal cannot contain.
        static string Literal(IPAddress address) =>
            address.AddressFamily == AddressFamily.InterNetwork || address.IsIPv4MappedToIPv6
                ? $"[{address.MapToIPv4()}]"
                : $"[IPv6:{new IPAddress(address.GetAddressBytes())}]";
    }

    // Configuration errors are retried too, so that delivery succeeds once they are fixed.
    private string? DescribeRetryableError(Exception e, SmtpReplyRecorder replies, Deadline deadline) =>
        e switch
        {
            OAuthException => $"cannot get an OAuth token: {e.Message}; check {smtp.ConfigSection}.oauth",
            AuthenticationException => $"SMTP authentication failed: {replies.Sanitize(e.Message)}",
            ServiceNotAuthenticatedException =>
                $"the mail server returned 530 {replies.Sanitize(e.Message)}; check {smtp.ConfigSection}.user and security",
            SslHandshakeException =>
                $"the mail server does not support TLS on this port, or its certificate is not trusted; check {smtp.ConfigSection}.security and ca-file",
            SmtpUtf8AddressException =>
                $"the sender is not a valid international address; check {smtp.ConfigSection}.from",
            NotSupportedException => $"{e.Message} Check {smtp.ConfigSection}.security and user",
            SocketException or IOException or ProtocolException =>
                $"cannot reach the mail server: {replies.Sanitize(e.Message)}",
            OperationCanceledException or TimeoutException => deadline.IsMessageTransferred
                ? $"the mail server did not confirm the message within {DataConfirmationTimeout.TotalMinutes:0} minutes; a retry may deliver it twice"
                : $"the mail server did not accept the message within {SubmitTimeout.TotalSeconds:0} s",
            _ => null,
        };

    private async Task SubmitAsync(
        MimeMessage mail,
        MailRecipients recipients,
        SmtpReplyRecorder replies,
        Deadline deadline
    )
    {
        var token = smtp.OAuth is { } oauth ? await oauthTokens.GetAsync(oauth, deadline.Token) : null;
        // Connect the socket here, because EHLO may need its local address.
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(smtp.Host, smtp.Port, deadline.Token);
        using var client = new SmtpClient(replies)
        {
            LocalDomain = GetHeloName(smtp.HeloName, Dns.GetHostName(), ((IPEndPoint)socket.LocalEndPoint!).Address),
            // Raise MailKit's default timeout of two minutes per read, which would cut short the wait for the server to
            // confirm the message.
            Timeout = (int)(2 * DataConfirmationTimeout).TotalMilliseconds,
            // As with HTTPS: an unreachable revocation list must not block an alert about the network.
            CheckCertificateRevocation = false,
            ServerCertificateValidationCallback = IsServerCertificateTrusted,
        };
        await client.ConnectAsync(socket, smtp.Host, smtp.Port, smtp.Security, deadline.Token);
        if (smtp.User.Length > 0)
            await AuthenticateAsync(client, token, replies, deadline.Token);
        await TransferAsync(client, mail, recipients, replies, deadline);
        deadline.Restart(QuitTimeout);
        await client.DisconnectAsync(quit: true, deadline.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // MailKit refuses the whole message, before it sends anything, if one international address is malformed.
    private async Task TransferAsync(
        SmtpClient client,
        MimeMessage mail,
        MailRecipients recipients,
        SmtpReplyRecorder replies,
        Deadline deadline
    )
    {
        var supportsUtf8 = client.Capabilities.Contains(SmtpCapability.UTF8);
        while (recipients.ValidAddresses.Count > 0)
        {
            // Without SMTPUTF8, a non-ASCII header makes a strict server refuse the message for everyone. The envelope
            // keeps such an address, because many servers accept it there.
            mail.To.Clear();
            mail.To.AddRange(recipients.ValidAddresses.Where(to => supportsUtf8 || Ascii.IsValid(to.LocalPart)));
            try
            {
                var request = new Request(mail, smtp.From, recipients, replies) { TransferProgress = deadline };
                await client.SendAsync(request, deadline.Token);
                return;
            }
            catch (SmtpUtf8AddressException e) when (recipients.ValidAddresses.Contains(e.Mailbox))
            {
                recipients.MarkInvalid(e.Mailbox);
            }
        }

        throw new NoRecipientException();
    }

    private async Task AuthenticateAsync(
        SmtpClient client,
        string? token,
        SmtpReplyRecorder replies,
        CancellationToken cancel
    )
    {
        replies.BeginAuthentication(token);
        try
        {
            if (token is null)
                await client.AuthenticateAsync(smtp.User, smtp.Password, cancel);
            else
                await client.AuthenticateAsync(new SaslMechanismOAuth2(smtp.User, token), cancel);
        }
        catch (Exception e)
            when (e is AuthenticationException or ProtocolException or IOException
                && replies.LastErrorReply is { } refusal
            )
        {
            // Discard the cached OAuth token, because it may have been revoked, or issued before a permission was
            // granted.
            if (token is not null)
                oauthTokens.Invalidate();
            throw new AuthenticationException(refusal, e);
        }
    }

    private bool IsServerCertificateTrusted(
        object sender,
        X509Certificate? certificate,
        X509Chain? chain,
        SslPolicyErrors errors
    )
    {
        if (errors != SslPolicyErrors.RemoteCertificateChainErrors || smtp.CaCertificatesPem.Length == 0)
            return errors == SslPolicyErrors.None;
        if (chain is null || certificate is not X509Certificate2 shown)
            return false;
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.ImportFromPem(smtp.CaCertificatesPem);
        return chain.Build(shown);
    }

    /// <summary>Continues after a refused recipient, where MailKit would abort the message for everyone.</summary>
    private sealed class Request(
        MimeMessage mail,
        MailboxAddress from,
        MailRecipients recipients,
        SmtpReplyRecorder replies
    ) : SmtpSendRequest(mail, from, recipients.ValidAddresses)
    {
        public override void OnRecipientNotAccepted(MailboxAddress recipient, SmtpResponse response) =>
            recipients.RecordRejection(recipient, response.StatusCode, replies.Sanitize(response.ResponseText));

        public override void OnNoRecipientsAccepted() => throw new NoRecipientException();
    }

    private sealed class NoRecipientException()
        : SmtpCommandException(SmtpErrorCode.MessageNotAccepted, SmtpStatusCode.TransactionFailed, "No recipients");

    /// <summary>The timeout of an SMTP session. It is extended when the last byte of the message is sent, just before
    /// the terminating dot.</summary>
    private sealed class Deadline : ITransferProgress, IDisposable
    {
        private readonly CancellationTokenSource timeoutSource,
            linkedSource;

        public Deadline(TimeProvider clock, CancellationToken cancel)
        {
            timeoutSource = new CancellationTokenSource(SubmitTimeout, clock);
            linkedSource = CancellationTokenSource.CreateLinkedTokenSource(cancel, timeoutSource.Token);
        }

        public CancellationToken Token => linkedSource.Token;

        public bool IsMessageTransferred { get; private set; }

        public void Restart(TimeSpan timeout) => timeoutSource.CancelAfter(timeout);

        public void Report(long bytesTransferred, long totalSize)
        {
            if (bytesTransferred < totalSize)
                return;
            IsMessageTransferred = true;
            Restart(DataConfirmationTimeout);
        }

        // MailKit always knows the size of a message that it sends.
        public void Report(long bytesTransferred) => Report(bytesTransferred, 0);

        public void Dispose()
        {
            linkedSource.Dispose();
            timeoutSource.Dispose();
        }
    }
}
