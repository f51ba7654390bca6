using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Dcron.Actors.Trust;

namespace Dcron.Actors.Remoting;

/// <summary>A mutual TLS session that identifies the peer by its certificate. Its stream owns the socket.</summary>
internal sealed class TlsSession(Socket socket, NodeTrust trust)
{
    // Cached, because creating a context builds a certificate chain, which is too expensive for every port probe.
    private static readonly ConditionalWeakTable<NodeCredentials, SslStreamCertificateContext> ContextCache = [];

    private X509Certificate2? peerCertificate;
    private string? rejectionReason;

    public SslStream Stream { get; } = new(new NetworkStream(socket, ownsSocket: true));

    /// <summary>Known after the handshake.</summary>
    public NodeIdentity PeerIdentity { get; private set; } = null!;

    public string PeerKey => field ??= NodeKeys.ExportPublicKey(peerCertificate!);

    /// <summary>False once the peer's certificate has been revoked.</summary>
    public bool IsPeerTrusted => trust.Current.MayKeepConnection(peerCertificate!);

    private SslStreamCertificateContext OwnCertificateContext =>
        ContextCache.GetValue(trust.Current, own =>
            SslStreamCertificateContext.Create(own.Certificate, [.. own.Intermediates, .. own.Roots], offline: true)
        );

    /// <exception cref="AuthenticationException">The peer is rejected. The message gives the reason.</exception>
    public Task AuthenticateAsClientAsync(string host, CancellationToken cancel)
    {
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = host,
            ClientCertificateContext = OwnCertificateContext,
            RemoteCertificateValidationCallback = ValidatePeerCertificate,
            CertificateChainPolicy = CreateOfflinePolicy(),
            AllowTlsResume = false,
            AllowRenegotiation = false,
        };
        return AwaitHandshakeAsync(Stream.AuthenticateAsClientAsync(options, cancel));
    }

    /// <inheritdoc cref="AuthenticateAsClientAsync"/>
    public Task AuthenticateAsServerAsync(CancellationToken cancel)
    {
        var options = new SslServerAuthenticationOptions
        {
            ServerCertificateContext = OwnCertificateContext,
            ClientCertificateRequired = true,
            RemoteCertificateValidationCallback = ValidatePeerCertificate,
            CertificateChainPolicy = CreateOfflinePolicy(),
            AllowTlsResume = false,
        };
        return AwaitHandshakeAsync(Stream.AuthenticateAsServerAsync(options, cancel));
    }

    public bool PeerCertificateMatchesHost(string host) => NodeCredentials.MatchesHost(peerCertificate!, host);

    // SslStream builds its own chain, whose result is ignored. It must not download URLs from an untrusted certificate.
    private static X509ChainPolicy CreateOfflinePolicy() =>
        new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };

    private async Task AwaitHandshakeAsync(Task handshake)
    {
        try
        {
            await handshake;
        }
        catch (AuthenticationException e)
        {
            var cause = e.GetBaseException().Message.TrimEnd('.');
            var reason = rejectionReason
                ?? $"TLS failed ({cause}). If that node has no certificate, add it with dcrond join";
            throw new AuthenticationException(reason, e);
        }
    }

    private bool ValidatePeerCertificate(object _, X509Certificate? shown, X509Chain? chain, SslPolicyErrors errors)
    {
        // Copy the certificate, because SslStream disposes of the instance that it passes in.
        peerCertificate = shown is null ? null : X509CertificateLoader.LoadCertificate(shown.GetRawCertData());
        (var identity, rejectionReason) = trust.VerifyPeerCertificate(peerCertificate, chain?.ChainPolicy.ExtraStore);
        if (identity is null)
            return false;
        PeerIdentity = identity;
        return true;
    }
}
