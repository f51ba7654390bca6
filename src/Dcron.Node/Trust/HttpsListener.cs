using System.Net.Security;
using Dcron.Node.Certificates;
using Dcron.Node.Configuration;
using Dcron.Node.Listeners;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.Options;

namespace Dcron.Node.Trust;

/// <summary>Opens <c>dcron.http.port</c> and selects each connection's certificate: the configured files if any,
/// otherwise the node's own.</summary>
internal sealed class HttpsListener(
    NodeTrust? trust,
    CertificateFiles? files,
    TimeProvider clock,
    ILogger<HttpsListener> log
)
{
    private static readonly TimeSpan ClientTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan FileCheckInterval = TimeSpan.FromSeconds(1);

    private readonly Lock gate = new();
    private (NodeCredentials? Of, SslStreamCertificateContext? Context) nodeCertificate;
    private (string? Stamp, SslStreamCertificateContext? Context) fileCertificate;
    private long lastFileCheckAt;
    private string? lastWarning;

    public static void Listen(KestrelServerOptions kestrel, NodeConfig config) =>
        kestrel.Listen(config.HttpEndpoint, listen =>
        {
            if (!config.ServesHttps)
                return;
            // Untrusted clients can reach this port. Body sizes are limited where the bodies are read.
            kestrel.Limits.RequestHeadersTimeout = ClientTimeout;
            kestrel.Limits.MaxRequestHeadersTotalSize = 32 * 1024;
            kestrel.Limits.MinRequestBodyDataRate = new(bytesPerSecond: 240, gracePeriod: TimeSpan.FromSeconds(5));
            // Allow only HTTP/1.1, so that the same limits apply with and without TLS.
            listen.Protocols = HttpProtocols.Http1;

            var services = kestrel.ApplicationServices;
            var logger = services.GetRequiredService<ILogger<HttpsListener>>();
            var listener = new HttpsListener(config.Trust, config.HttpsCertificateFiles, TimeProvider.System, logger);
            listener.SelectCertificate(serverName: "");
            var optionsFactory = services.GetRequiredService<IOptionsFactory<SslServerAuthenticationOptions>>();
            listen.RejectPlainHttp(ClientTimeout, TimeProvider.System);
            listen.UseHttps(
                new TlsHandshakeCallbackOptions { HandshakeTimeout = ClientTimeout, OnConnection = SelectOptions }
            );

            ValueTask<SslServerAuthenticationOptions> SelectOptions(TlsHandshakeCallbackContext connection)
            {
                var options = optionsFactory.Create(Options.DefaultName);
                options.ServerCertificateContext = listener.SelectCertificate(connection.ClientHelloInfo.ServerName);
                return ValueTask.FromResult(options);
            }
        });

    public SslStreamCertificateContext SelectCertificate(string serverName)
    {
        lock (gate)
            return trust is not null && (files is null || serverName == JoinProtocol.TlsServerName)
                ? GetNodeCertificate(trust.Current)
                : GetFileCertificate(files!);
    }

    private SslStreamCertificateContext GetNodeCertificate(NodeCredentials own)
    {
        if (!ReferenceEquals(nodeCertificate.Of, own))
            nodeCertificate = (
                own,
                SslStreamCertificateContext.Create(own.Certificate, [.. own.Intermediates], offline: true)
            );
        return nodeCertificate.Context!;
    }

    private SslStreamCertificateContext GetFileCertificate(CertificateFiles named)
    {
        if (fileCertificate.Context is { } recent && clock.GetElapsedTime(lastFileCheckAt) < FileCheckInterval)
            return recent;
        lastFileCheckAt = clock.GetTimestamp();
        try
        {
            if (named.ReadChangeStamp() is var stamp && stamp != fileCertificate.Stamp)
            {
                var (certificate, between) = named.Read();
                fileCertificate = (stamp, SslStreamCertificateContext.Create(certificate, [.. between], offline: true));
                lastWarning = null;
                log.LogInformation(
                    "HTTPS is using the certificate in {File}, valid until {End:u}",
                    named.CertificatePath,
                    CertificateChains.ValidUntil(certificate)
                );
            }
        }
        catch (TrustException e) when (fileCertificate.Context is not null)
        {
            // A renewal writes the certificate and key separately, so they can briefly mismatch.
            if (lastWarning != e.Message)
                log.LogWarning("HTTPS is keeping its current certificate: {Problem}", e.Message);
            lastWarning = e.Message;
        }

        return fileCertificate.Context!;
    }
}
