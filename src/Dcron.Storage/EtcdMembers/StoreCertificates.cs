using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Dcron.Storage.EtcdMembers;

/// <summary>The store's CA. It is separate from the cluster's, because etcd accepts any certificate from it and
/// executors must not have access. Each scheduler node holds the key and signs its own certificate, so it can rejoin by
/// itself after any downtime.</summary>
public static class StoreCertificates
{
    private const int CaLifetimeYears = 50;
    private const string ServerAuthOid = "1.3.6.1.5.5.7.3.1",
        ClientAuthOid = "1.3.6.1.5.5.7.3.2";

    private static readonly TimeSpan MemberCertificateLifetime = TimeSpan.FromDays(90);
    private static readonly TimeSpan RenewBeforeExpiry = TimeSpan.FromDays(30);

    /// <returns>Certificate and key, PEM.</returns>
    public static string CreateCaPem(DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var subject = $"CN=Dcron store {RandomNumberGenerator.GetHexString(16)}";
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(0));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        using var authority = request.CreateSelfSigned(now.AddDays(-1), now.AddYears(CaLifetimeYears));
        return ExportPem(authority, key);
    }

    /// <summary>Renews the certificate if it is missing, expires soon, or is for another address or CA. etcd reloads it
    /// on every handshake.</summary>
    /// <returns>The CA's subject name. etcd loads the CA only at startup.</returns>
    public static string RenewIfNeeded(StoreFolder folder, string host, DateTimeOffset now)
    {
        using var authority = TryRead(folder.CaFile)
            ?? throw new StartException(
                NodeExitCode.StoreUnavailable,
                $"{folder.CaFile} does not contain a certificate and its private key. "
                    + "Copy it from another scheduler node, or see 'dcrond store new-authority'."
            );
        using var present = TryRead(folder.MemberCertificateFile);
        var isValid =
            present?.Issuer == authority.Subject
            && present.NotAfter.ToUniversalTime() - RenewBeforeExpiry > now.UtcDateTime
            && present.MatchesHostname(host);
        if (isValid && File.Exists(folder.TrustedCaFile))
            return authority.Subject;

        StoreFolder.WriteFileAtomically(folder.TrustedCaFile, authority.ExportCertificatePem() + "\n");
        StoreFolder.WriteFileAtomically(folder.MemberCertificateFile, IssueMemberCertificate(authority, host, now));
        return authority.Subject;
    }

    public static SslClientAuthenticationOptions CreateClientOptions(StoreFolder folder)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        policy.DisableCertificateDownloads = true;
        policy.CustomTrustStore.ImportFromPemFile(folder.TrustedCaFile);
        return new SslClientAuthenticationOptions
        {
            CertificateChainPolicy = policy,
            LocalCertificateSelectionCallback = (_, _, _, _, _) =>
                folder.CertificateCache.Get(folder.MemberCertificateFile),
        };
    }

    private static string IssueMemberCertificate(X509Certificate2 authority, string host, DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var names = new SubjectAlternativeNameBuilder();
        if (IPAddress.TryParse(host, out var address))
            names.AddIpAddress(address);
        else
            names.AddDnsName(host);
        var request = new CertificateRequest("CN=Dcron store member", key, HashAlgorithmName.SHA256);
        var extensions = request.CertificateExtensions;
        extensions.Add(names.Build());
        extensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        extensions.Add(
            new X509EnhancedKeyUsageExtension([new Oid(ServerAuthOid), new Oid(ClientAuthOid)], critical: false)
        );

        // The certificate is valid from the CA's start date, so that peers accept it even if this node's clock was
        // ahead when it was signed.
        var from = new DateTimeOffset(authority.NotBefore);
        var last = new DateTimeOffset(authority.NotAfter);
        var wanted = (now + MemberCertificateLifetime).UtcTicks;
        var earliest = (from + MemberCertificateLifetime).UtcTicks;
        var until = new DateTimeOffset(Math.Clamp(wanted, earliest, last.UtcTicks), TimeSpan.Zero);
        using var certificate = request.Create(authority, from, until, RandomNumberGenerator.GetBytes(16));
        return ExportPem(certificate, key);
    }

    private static X509Certificate2? TryRead(string file)
    {
        try
        {
            return X509Certificate2.CreateFromPemFile(file);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException or FileNotFoundException)
        {
            return null;
        }
    }

    private static string ExportPem(X509Certificate2 certificate, ECDsa key) =>
        $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
}
