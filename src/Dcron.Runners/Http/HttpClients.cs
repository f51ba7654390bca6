using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dcron.Runners.Attempts;
using Dcron.Runners.Policy;

namespace Dcron.Runners.Http;

/// <summary>Caches one client per set of TLS options. A changed certificate file creates a new client.</summary>
internal sealed class HttpClients
{
    private const int MaxClients = 64;

    private readonly Lock gate = new();
    private readonly Dictionary<Key, HttpConnections> clients = [];
    private readonly Queue<Key> evictionQueue = new();

    private readonly record struct Key(HttpTls Tls, string ContentHash);

    /// <summary>The contents of the files that the TLS options name.</summary>
    private sealed record PemContents(string? Ca, string? Certificate, string? Key)
    {
        public static readonly PemContents None = new(null, null, null);

        public string ComputeHash() =>
            this == None
                ? ""
                : Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes($"{Ca}\0{Certificate}\0{Key}")));
    }

    /// <exception cref="CannotSendException">A file in the TLS options is missing or invalid.</exception>
    public async ValueTask<HttpConnections> GetAsync(HttpTls tls, Run run, CancellationToken stop)
    {
        var (ca, certificate, key) = JobFile.FromTls(tls);
        if ((ca ?? certificate ?? key) is null)
            return GetOrCreate(tls, PemContents.None, run.NodeName);
        return await SetUpStep.RunAsync(
            run,
            () =>
                GetOrCreate(tls, new PemContents(ca?.Read(run), certificate?.Read(run), key?.Read(run)), run.NodeName),
            stop
        );
    }

    private HttpConnections GetOrCreate(HttpTls tls, PemContents pems, string node)
    {
        var key = new Key(tls, pems.ComputeHash());
        lock (gate)
        {
            if (clients.TryGetValue(key, out var known))
                return known;
        }

        // Outside the lock, which all HTTP jobs share: parsing certificates takes time.
        var made = CreateConnections(tls, pems, node);
        lock (gate)
        {
            if (!clients.TryAdd(key, made))
                return clients[key];
            evictionQueue.Enqueue(key);
            // The evicted client is not disposed, because requests may be in flight.
            if (clients.Count > MaxClients)
                clients.Remove(evictionQueue.Dequeue());
            return made;
        }
    }

    private static HttpConnections CreateConnections(HttpTls tls, PemContents pems, string node) =>
        new(() =>
            new SocketsHttpHandler
            {
                AllowAutoRedirect = false, // see Redirects
                // Not All, with which a new runtime would change the requests of existing jobs.
                AutomaticDecompression =
                    DecompressionMethods.GZip | DecompressionMethods.Deflate | DecompressionMethods.Brotli,
                UseCookies = false, // jobs share the client and must not share a session
                ConnectCallback = ConnectAsync,
                RequestHeaderEncodingSelector = static (_, _) => Encoding.UTF8, // job names may contain any Unicode characters
                SslOptions = CreateSslOptions(tls, pems, node),
            }
        );

    // Enables TCP keep-alive. Otherwise an attempt without a timeout would run forever if its server silently
    // disappeared.
    private static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken stop)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 30);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 10);
            await socket.ConnectAsync(context.DnsEndPoint, stop);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static SslClientAuthenticationOptions CreateSslOptions(HttpTls tls, PemContents pems, string node)
    {
        var options = new SslClientAuthenticationOptions();
        if (tls.SkipVerify)
            options.RemoteCertificateValidationCallback = static (_, _, _, _) => true;
        else if (tls.CaFile is { } authorities)
            options.CertificateChainPolicy = CreateChainPolicy(authorities, pems.Ca!, node);

        if (tls.CertificateFile is { } file)
            options.ClientCertificateContext = LoadClientCertificate(file, pems, node);
        else if (tls.KeyFile is not null)
            throw new CannotSendException("a key file is given without the certificate file that it belongs to");
        return options;
    }

    private static X509ChainPolicy CreateChainPolicy(string file, string pem, string node)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        WrapParseErrors(file, node, "the CA file", () => policy.CustomTrustStore.ImportFromPem(pem));
        if (policy.CustomTrustStore.Count == 0)
            throw new CannotSendException($"the CA file '{file}' on node {node} holds no PEM certificate");
        return policy;
    }

    private static SslStreamCertificateContext LoadClientCertificate(string file, PemContents pems, string node)
    {
        SslStreamCertificateContext? context = null;
        WrapParseErrors(file, node, "the client certificate", () =>
        {
            using var fromPem = X509Certificate2.CreateFromPem(pems.Certificate, pems.Key ?? pems.Certificate);
            var chain = new X509Certificate2Collection();
            chain.ImportFromPem(pems.Certificate);
            // Round-trip through PKCS#12, because Windows cannot use an ephemeral key.
            var certificate = X509CertificateLoader.LoadPkcs12(fromPem.Export(X509ContentType.Pkcs12), null);
            context = SslStreamCertificateContext.Create(certificate, chain, offline: true);
        });
        return context!;
    }

    private static void WrapParseErrors(string file, string node, string what, Action read)
    {
        try
        {
            read();
        }
        catch (Exception fault) when (fault is CryptographicException or ArgumentException)
        {
            throw new CannotSendException($"{what} '{file}' on node {node} cannot be read: {fault.Message}", fault);
        }
    }
}
