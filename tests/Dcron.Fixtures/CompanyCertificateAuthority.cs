using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dcron.Core.Trust;

namespace Dcron.Fixtures;

/// <summary>A company CA for user certificates, with a root and a signing intermediate.</summary>
public sealed class CompanyCertificateAuthority
{
    private static readonly DateTimeOffset Now = TimeProvider.System.GetUtcNow();
    private static readonly X509Extension CaConstraint = X509BasicConstraintsExtension.CreateForCertificateAuthority();

    private readonly X509Certificate2 root = CreateCertificate("CN=Company", CaConstraint, null, 1, 900);
    private readonly X509Certificate2 signer;

    public CompanyCertificateAuthority() => signer = CreateCertificate("CN=People", CaConstraint, root, 2, 800);

    public string Chain => Pem.Export([root, signer]);

    public X509Certificate2 Issue(string subject, byte serial = 3, int days = 700, bool allowServerAuth = false)
    {
        OidCollection uses = allowServerAuth
            ? [CertificateChains.ClientAuthOid, CertificateChains.ServerAuthOid]
            : [CertificateChains.ClientAuthOid];
        return CreateCertificate(
            subject,
            new X509EnhancedKeyUsageExtension(uses, critical: false),
            signer,
            serial,
            days
        );
    }

    private static X509Certificate2 CreateCertificate(
        string subject,
        X509Extension use,
        X509Certificate2? issuer,
        byte serial,
        int days
    )
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256)
        {
            CertificateExtensions = { use },
        };
        var start = Now.AddDays(-9);
        var end = Now.AddDays(days);
        return issuer is null
            ? request.CreateSelfSigned(start, end)
            : request.Create(issuer, start, end, [1, serial]).CopyWithPrivateKey(key);
    }
}
