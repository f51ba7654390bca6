using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Grpc.Net.Client;

namespace Akka.Persistence.Etcd.Client;

internal static class EtcdChannels
{
    // The default of 64 KiB would stall bulk reads (replays, snapshots) on flow control.
    private const int Http2StreamWindowBytes = 4 * 1024 * 1024;

    private static readonly TimeSpan InitialBackoff = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(1);

    public static GrpcChannel Open(Uri address, EtcdSettings settings)
    {
        var handler = new SocketsHttpHandler
        {
            ConnectTimeout = settings.ConnectTimeout,
            EnableMultipleHttp2Connections = true,
            InitialHttp2StreamWindowSize = Http2StreamWindowBytes,
            // etcd 3.4 treats pings on an idle connection as abuse and closes the connection.
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
            KeepAlivePingDelay = settings.KeepAliveInterval,
            KeepAlivePingTimeout = settings.KeepAliveTimeout,
            PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan,
            // Ignore http_proxy: it is meant for external traffic, and few proxies forward gRPC.
            UseProxy = false,
        };
        if (settings.Tls.IsSet)
            handler.SslOptions = CreateSslOptions(settings.Tls);
        settings.Client.ConfigureHandler?.Invoke(handler);
        var options = new GrpcChannelOptions
        {
            HttpHandler = handler,
            DisposeHttpClient = true,
            MaxReceiveMessageSize = null,
            MaxSendMessageSize = null,
            // EtcdConnection counts and retries failures across endpoints, so the channel must not hide them.
            MaxRetryAttempts = 1,
            // gRPC's default backoff grows to two minutes during a long outage of a member.
            InitialReconnectBackoff = InitialBackoff,
            MaxReconnectBackoff = MaxBackoff,
        };
        return GrpcChannel.ForAddress(address, options);
    }

    private static SslClientAuthenticationOptions CreateSslOptions(TlsSettings tls)
    {
        var options = new SslClientAuthenticationOptions();
        if (tls.CaFile.Length > 0)
        {
            options.CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
            };
            options.CertificateChainPolicy.CustomTrustStore.ImportFromPemFile(tls.CaFile);
        }
        if (tls.CertificateFile.Length > 0)
            options.ClientCertificateContext = ClientCertificate.Read(tls);
        return options;
    }
}
