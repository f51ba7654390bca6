using System.Net;

namespace Dcron.Core.Trust;

/// <summary>A certificate authority with its key.</summary>
public sealed class CertificateAuthority
{
    public static readonly TimeSpan DefaultNodeCertificateLifetime = TimeSpan.FromDays(90);

    private const int CaLifetimeYears = 30;

    // Each previous CA adds a kilobyte to every certificate.
    private const int MaxPreviousAuthorities = 8;

    // Certificates are backdated by this much to tolerate clock skew.
    private static readonly TimeSpan BackdatePeriod = TimeSpan.FromDays(1);

    private readonly string privateKeyPem;

    // The first entry is this CA's certificate. Each previous CA, newest first, adds two more: the certificate with
    // which it cross-signed its successor, and its own certificate.
    private readonly ImmutableArray<X509Certificate2> crossSignedChain;

    private CertificateAuthority(ImmutableArray<X509Certificate2> lineage, ECDsa key)
    {
        crossSignedChain = lineage;
        privateKeyPem = key.ExportPkcs8PrivateKeyPem();
    }

    /// <summary>The CA certificate, without the private key.</summary>
    public X509Certificate2 Certificate => crossSignedChain[0];

    public string Fingerprint => Fingerprints.Compute(Certificate);

    public static ECDsa NewKey() => ECDsa.Create(ECCurve.NamedCurves.nistP256);

    /// <summary>Whether an issued certificate is due for renewal, or was issued by a clock that was ahead. It is due
    /// with between a half and a third of its lifetime left, so that nodes that joined together renew apart.</summary>
    public static bool NeedsRenewal(X509Certificate2 issued, DateTimeOffset now)
    {
        var (from, until) = (CertificateChains.ValidFrom(issued), CertificateChains.ValidUntil(issued));
        var jitter = (ushort)StableHash.Compute(issued.SerialNumber) / (double)ushort.MaxValue;
        return now < from || until - now < (until - from - BackdatePeriod) * (2 + jitter) / 6;
    }

    /// <param name="name">A display name for the certificate's subject.</param>
    public static CertificateAuthority Create(string name, DateTimeOffset now)
    {
        using var key = NewKey();
        var subject = CreateSubjectName($"{name} {Fingerprints.Compute(key.ExportSubjectPublicKeyInfo())}");
        var request = CreateCaRequest(subject, new PublicKey(key));
        var signer = X509SignatureGenerator.CreateForECDsa(key);
        var until = now.AddYears(CaLifetimeYears);
        var signed = request.Create(request.SubjectName, signer, now - BackdatePeriod, until, NewSerialNumber());
        return new CertificateAuthority([signed], key);
    }

    /// <exception cref="CryptographicException">The text is not in the format of <see cref="ToPem"/>.</exception>
    public static CertificateAuthority FromPem(string text)
    {
        using var key = Pem.ReadPrivateKey(text);
        return
            Pem.ReadCertificates(text) is [var own, ..] lineage
            && Fingerprints.Compute(own) == Fingerprints.Compute(key.ExportSubjectPublicKeyInfo())
            ? new CertificateAuthority(lineage, key)
            : throw new CryptographicException("The private key does not match the certificate.");
    }

    /// <summary>Exports the certificates and the private key.</summary>
    public string ToPem() => $"{Pem.Export(crossSignedChain)}{privateKeyPem}\n";

    /// <summary>Creates a CA cross-signed by this one, so that tokens with this fingerprint keep working.</summary>
    public CertificateAuthority CreateSuccessor(string name, DateTimeOffset now)
    {
        var next = Create(name, now);
        var request = CreateCaRequest(next.Certificate.SubjectName, next.Certificate.PublicKey);
        var vouched = Sign(request, now, now.AddYears(CaLifetimeYears));
        using var nextKey = Pem.ReadPrivateKey(next.privateKeyPem);
        var previous = crossSignedChain.Take(2 * MaxPreviousAuthorities - 1);
        return new CertificateAuthority([next.Certificate, vouched, .. previous], nextKey);
    }

    /// <summary>Issues a certificate for server and client authentication. It covers loopback addresses too.</summary>
    /// <param name="hosts">Host names and IP addresses.</param>
    public X509Certificate2 Issue(
        PublicKey publicKey,
        NodeIdentity identity,
        IEnumerable<string> hosts,
        DateTimeOffset now,
        TimeSpan lifetime
    )
    {
        var names = new SubjectAlternativeNameBuilder();
        // Nodes with a shared certificate are only clients, so it must not be valid for any host.
        var validHosts = identity.GetSharedNamePrefix() is not null
            ? []
            : hosts.Union(["localhost", "127.0.0.1", "::1"], StringComparer.OrdinalIgnoreCase);
        foreach (var host in validHosts)
        {
            if (IPAddress.TryParse(host, out var address))
                names.AddIpAddress(address);
            else
                names.AddDnsName(host);
        }

        names.AddUri(new Uri(identity.ToString()));
        var request = new CertificateRequest(CreateSubjectName(identity.Name), publicKey, HashAlgorithmName.SHA256);
        var extensions = request.CertificateExtensions;
        extensions.Add(names.Build());
        extensions.Add(X509BasicConstraintsExtension.CreateForEndEntity(critical: true));
        extensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        OidCollection usages = [CertificateChains.ServerAuthOid, CertificateChains.ClientAuthOid];
        extensions.Add(new X509EnhancedKeyUsageExtension(usages, critical: false));
        extensions.Add(CertificateChains.CreateEmbeddedIssuersExtension(crossSignedChain));
        return Sign(request, now, now + lifetime);
    }

    /// <summary>Issues a certificate for a new key, and returns both in the format of
    /// <see cref="Pem.ReadCertificateWithKey"/>.</summary>
    public string IssuePem(NodeIdentity identity, IEnumerable<string> hosts, DateTimeOffset now, TimeSpan lifetime)
    {
        using var own = NewKey();
        using var certificate = Issue(new PublicKey(own), identity, hosts, now, lifetime);
        return Pem.ExportWithKey(certificate, own);
    }

    private X509Certificate2 Sign(CertificateRequest request, DateTimeOffset now, DateTimeOffset until)
    {
        using var signing = Pem.ReadPrivateKey(privateKeyPem);
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(
                Certificate,
                includeKeyIdentifier: true,
                includeIssuerAndSerial: false
            )
        );
        var signer = X509SignatureGenerator.CreateForECDsa(signing);
        return request.Create(Certificate.SubjectName, signer, now - BackdatePeriod, until, NewSerialNumber());
    }

    private static CertificateRequest CreateCaRequest(X500DistinguishedName name, PublicKey key)
    {
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true)
        );
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(key, critical: false));
        return request;
    }

    private static X500DistinguishedName CreateSubjectName(string name)
    {
        var builder = new X500DistinguishedNameBuilder();
        builder.AddCommonName(name);
        return builder.Build();
    }

    private static byte[] NewSerialNumber() => [0x40, .. RandomNumberGenerator.GetBytes(15)];
}
