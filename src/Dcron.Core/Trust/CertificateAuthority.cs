using System.Collections.Immutable;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Dcron.Core.Trust;

/// <summary>A certificate authority with its key.</summary>
public sealed class CertificateAuthority
{
    /// <summary>The default lifetime of a node certificate.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromDays(90);

    private const int Years = 30;

    // Each predecessor adds a kilobyte to every certificate.
    private const int MostPredecessors = 8;

    // Certificates are backdated by this much to tolerate clock skew.
    private static readonly TimeSpan Backdated = TimeSpan.FromDays(1);

    private readonly string key;

    // This CA's certificate, then for each predecessor, newest first, its cross-signature of its successor and its own certificate.
    private readonly ImmutableArray<X509Certificate2> lineage;

    private CertificateAuthority(ImmutableArray<X509Certificate2> lineage, ECDsa key) => (this.lineage, this.key) = (lineage, key.ExportPkcs8PrivateKeyPem());

    /// <summary>The CA certificate, without the private key.</summary>
    public X509Certificate2 Certificate => lineage[0];

    public string Fingerprint => Fingerprints.Of(Certificate);

    public static ECDsa NewKey() => ECDsa.Create(ECCurve.NamedCurves.nistP256);

    /// <summary>Whether an issued certificate has less than a third of its lifetime left, or was issued by a clock that was ahead.</summary>
    public static bool IsDue(X509Certificate2 issued, DateTimeOffset now) =>
        now < Chains.StartOf(issued) || Chains.EndOf(issued) - now < (Chains.EndOf(issued) - Chains.StartOf(issued) - Backdated) / 3;

    /// <param name="name">A display name for the certificate's subject.</param>
    public static CertificateAuthority Create(string name, DateTimeOffset now)
    {
        using var key = NewKey();
        var request = RequestOfAuthority(Named($"{name} {Fingerprints.Of(key.ExportSubjectPublicKeyInfo())}"), new PublicKey(key));
        var signed = request.Create(request.SubjectName, X509SignatureGenerator.CreateForECDsa(key), now - Backdated, now.AddYears(Years), Serial());
        return new CertificateAuthority([signed], key);
    }

    /// <exception cref="CryptographicException">The text is not in the format of <see cref="ToPem"/>.</exception>
    public static CertificateAuthority FromPem(string text)
    {
        using var key = Pem.Key(text);
        return Pem.Certificates(text) is [var own, ..] lineage && Fingerprints.Of(own) == Fingerprints.Of(key.ExportSubjectPublicKeyInfo())
            ? new CertificateAuthority(lineage, key)
            : throw new CryptographicException("The private key does not match the certificate.");
    }

    /// <summary>Exports the certificates and the private key.</summary>
    public string ToPem() => $"{Pem.Of(lineage)}{key}\n";

    /// <summary>Creates a new CA cross-signed by this one, so that tokens with this CA's fingerprint keep working.</summary>
    public CertificateAuthority Successor(string name, DateTimeOffset now)
    {
        var next = Create(name, now);
        var vouched = Sign(RequestOfAuthority(next.Certificate.SubjectName, next.Certificate.PublicKey), now, now.AddYears(Years));
        using var nextKey = Pem.Key(next.key);
        return new CertificateAuthority([next.Certificate, vouched, .. lineage.Take(2 * MostPredecessors - 1)], nextKey);
    }

    /// <summary>Issues a certificate for server and client authentication, which also covers the loopback addresses.</summary>
    /// <param name="hosts">Host names and IP addresses.</param>
    public X509Certificate2 Issue(PublicKey of, NodeIdentity identity, IEnumerable<string> hosts, DateTimeOffset now, TimeSpan lifetime)
    {
        var names = new SubjectAlternativeNameBuilder();
        // Nodes with a shared certificate are only clients, so it must not be valid for any host.
        foreach (var host in identity.SharedPrefix() is not null ? [] : hosts.Union(["localhost", "127.0.0.1", "::1"], StringComparer.OrdinalIgnoreCase))
        {
            if (IPAddress.TryParse(host, out var address)) names.AddIpAddress(address);
            else names.AddDnsName(host);
        }

        names.AddUri(new Uri(identity.ToString()));
        var request = new CertificateRequest(Named(identity.Name), of, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForEndEntity(critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([Chains.ServerUse, Chains.ClientUse], critical: false));
        request.CertificateExtensions.Add(Chains.Carrying(lineage));
        return Sign(request, now, now + lifetime);
    }

    /// <summary>Issues a certificate for a new key, and returns both in the format of <see cref="Pem.WithKey"/>.</summary>
    public string IssuePem(NodeIdentity identity, IEnumerable<string> hosts, DateTimeOffset now, TimeSpan lifetime)
    {
        using var own = NewKey();
        using var certificate = Issue(new PublicKey(own), identity, hosts, now, lifetime);
        return Pem.Of(certificate, own);
    }

    private X509Certificate2 Sign(CertificateRequest request, DateTimeOffset now, DateTimeOffset until)
    {
        using var signing = Pem.Key(key);
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(Certificate, includeKeyIdentifier: true, includeIssuerAndSerial: false));
        return request.Create(Certificate.SubjectName, X509SignatureGenerator.CreateForECDsa(signing), now - Backdated, until, Serial());
    }

    private static CertificateRequest RequestOfAuthority(X500DistinguishedName name, PublicKey key)
    {
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(key, critical: false));
        return request;
    }

    private static X500DistinguishedName Named(string name)
    {
        var builder = new X500DistinguishedNameBuilder();
        builder.AddCommonName(name);
        return builder.Build();
    }

    private static byte[] Serial() => [0x40, .. RandomNumberGenerator.GetBytes(15)];
}
