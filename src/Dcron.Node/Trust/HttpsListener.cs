using System.Net.Security;
using Dcron.Actors.Trust;
using Dcron.Core.Trust;
using Dcron.Node.Certificates;
using Dcron.Node.Configuration;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.Options;

namespace Dcron.Node.Trust;

/// <summary>Opens <c>dcron.http.port</c> and selects each connection's certificate: the configured files if any, otherwise the node's own.</summary>
internal sealed class HttpsListener(NodeTrust? trust, CertificateFiles? files, TimeProvider clock, ILogger<HttpsListener> log)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(1);

    private readonly Lock gate = new();
    private (NodeCredentials? Of, SslStreamCertificateContext? Context) ofNode;
    private (string? Stamp, SslStreamCertificateContext? Context) ofFiles;
    private long looked;
    private string? complaint;

    public static void Listen(KestrelServerOptions kestrel, NodeConfig config) => kestrel.Listen(config.Http, listen =>
    {
        if (!config.ServesHttps) return;
        // Untrusted clients can reach this port. Body sizes are limited where the bodies are read.
        kestrel.Limits.RequestHeadersTimeout = Patience;
        kestrel.Limits.MaxRequestHeadersTotalSize = 32 * 1024;
        kestrel.Limits.MinRequestBodyDataRate = new MinDataRate(bytesPerSecond: 240, gracePeriod: TimeSpan.FromSeconds(5));
        // HTTP/1.1 only, as without TLS, so that the same limits apply.
        listen.Protocols = HttpProtocols.Http1;

        var services = kestrel.ApplicationServices;
        var listener = new HttpsListener(config.Trust, config.HttpsFiles, TimeProvider.System, services.GetRequiredService<ILogger<HttpsListener>>());
        listener.CertificateFor(serverName: "");
        var made = services.GetRequiredService<IOptionsFactory<SslServerAuthenticationOptions>>();
        listen.UseHttps(new TlsHandshakeCallbackOptions
        {
            HandshakeTimeout = Patience,
            OnConnection = connection =>
            {
                var options = made.Create(Options.DefaultName);
                options.ServerCertificateContext = listener.CertificateFor(connection.ClientHelloInfo.ServerName);
                return ValueTask.FromResult(options);
            },
        });
    });

    public SslStreamCertificateContext CertificateFor(string serverName)
    {
        lock (gate) return trust is not null && (files is null || serverName == JoinProtocol.ServerName) ? OfNode(trust.Present) : OfFiles(files!);
    }

    private SslStreamCertificateContext OfNode(NodeCredentials own)
    {
        if (!ReferenceEquals(ofNode.Of, own)) ofNode = (own, SslStreamCertificateContext.Create(own.Certificate, [.. own.Intermediates], offline: true));
        return ofNode.Context!;
    }

    private SslStreamCertificateContext OfFiles(CertificateFiles named)
    {
        if (ofFiles.Context is { } recent && clock.GetElapsedTime(looked) < LookEvery) return recent;
        looked = clock.GetTimestamp();
        try
        {
            if (named.Stamp() is var stamp && stamp != ofFiles.Stamp)
            {
                var (certificate, between) = named.Read();
                (ofFiles, complaint) = ((stamp, SslStreamCertificateContext.Create(certificate, [.. between], offline: true)), null);
                log.LogInformation("HTTPS is using the certificate in {File}, valid until {End:u}", named.Certificate, Chains.EndOf(certificate));
            }
        }
        catch (TrustException e) when (ofFiles.Context is not null)
        {
            // A renewal writes the certificate and key separately, so they can briefly mismatch.
            if (complaint != e.Message) log.LogWarning("HTTPS is keeping its current certificate: {Problem}", e.Message);
            complaint = e.Message;
        }

        return ofFiles.Context!;
    }
}
