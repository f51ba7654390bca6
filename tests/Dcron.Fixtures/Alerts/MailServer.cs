using System.Buffers;
using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MimeKit;
using SmtpServer;
using SmtpServer.Authentication;
using SmtpServer.Mail;
using SmtpServer.Protocol;
using SmtpServer.Storage;

namespace Dcron.Fixtures;

/// <summary>A real SMTP server on loopback that requires STARTTLS and a password. It accepts every recipient except
/// <c>gone</c> and keeps the messages.</summary>
internal sealed class MailServer : IMessageStore, IUserAuthenticator, IMailboxFilter, IAsyncDisposable
{
    public const string Password = "hush-of-the-mail";

    private readonly CancellationTokenSource shutdown = new();
    private readonly string caFile = Path.GetTempFileName();
    private readonly int port = FreePorts.Next();
    private readonly Task serverTask;

    public MailServer()
    {
        var certificate = CreateCertificate();
        File.WriteAllText(caFile, certificate.ExportCertificatePem());
        var options = new SmtpServerOptionsBuilder()
            .ServerName("localhost")
            .Endpoint(at =>
                at.Endpoint(new IPEndPoint(IPAddress.Loopback, port)).AuthenticationRequired().Certificate(certificate)
            );
        var parts = new SmtpServer.ComponentModel.ServiceProvider();
        parts.Add((IMessageStore)this);
        parts.Add((IUserAuthenticator)this);
        parts.Add((IMailboxFilter)this);
        serverTask = new SmtpServer.SmtpServer(options.Build(), parts).StartAsync(shutdown.Token);
    }

    public ConcurrentQueue<MimeMessage> Received { get; } = [];

    public int Port => port;

    /// <summary>Path of the server's CA certificate.</summary>
    public string CaFile => caFile;

    /// <summary>HOCON settings that point a node at this server.</summary>
    public string Settings =>
        $$"""
            dcron.alerts.smtp {
              host = "127.0.0.1", port = {{port}}, from = "Dcron <dcron@example.org>"
              user = dcron, password = "{{Password}}", ca-file = "{{caFile.Replace('\\', '/')}}"
            }
            """;

    public async Task<MimeMessage> WaitForMailAsync(string to, string bodyText)
    {
        await Until.TrueAsync(
            $"{to} reads '{bodyText}'",
            () => Received.Any(Matches),
            () => string.Join('\n', Received.Select(m => m.TextBody))
        );
        return Assert.Single(Received, Matches);

        bool Matches(MimeMessage mail) =>
            mail.To.Mailboxes.Any(one => one.Address == to)
            && mail.TextBody!.Contains(bodyText, StringComparison.Ordinal);
    }

    public async Task<SmtpResponse> SaveAsync(
        ISessionContext context,
        IMessageTransaction transaction,
        ReadOnlySequence<byte> buffer,
        CancellationToken cancellationToken
    )
    {
        Received.Enqueue(await MimeMessage.LoadAsync(new MemoryStream(buffer.ToArray()), cancellationToken));
        return SmtpResponse.Ok;
    }

    public Task<bool> AuthenticateAsync(
        ISessionContext context,
        string user,
        string password,
        CancellationToken cancellationToken
    ) => Task.FromResult((user, password) == ("dcron", Password));

    public Task<bool> CanAcceptFromAsync(
        ISessionContext context,
        IMailbox from,
        int size,
        CancellationToken cancellationToken
    ) => Task.FromResult(true);

    public Task<bool> CanDeliverToAsync(
        ISessionContext context,
        IMailbox to,
        IMailbox from,
        CancellationToken cancellationToken
    ) => Task.FromResult(to.User != "gone");

    public async ValueTask DisposeAsync()
    {
        await shutdown.CancelAsync();
        await Task.WhenAny(serverTask);
        shutdown.Dispose();
        File.Delete(caFile);
    }

    private static X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=mail", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        var now = TimeProvider.System.GetUtcNow();
        return request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
    }
}
