using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Dcron.Node.Certificates;

/// <summary>The files of an externally renewed certificate, with its intermediates and its key.</summary>
/// <param name="Key">May be the same file.</param>
internal sealed record CertificateFiles(string Certificate, string Key)
{
    /// <summary>All certificates in a file.</summary>
    /// <exception cref="TrustException">The file contains no certificate.</exception>
    public static ImmutableArray<X509Certificate2> ReadAll(string path) =>
        TrustException.ReadFile(path, text =>
            Pem.ReadCertificates(text) is { IsEmpty: false } all
                ? all
                : throw new CryptographicException("it contains no PEM certificate")
        );

    /// <summary>
    /// A value that changes when the certificate file does. A new key always comes with a new certificate.
    /// </summary>
    public string ReadChangeStamp() => TrustException.ReadFile(Certificate, text => text);

    /// <exception cref="TrustException">The files cannot be used.</exception>
    public (X509Certificate2 WithKey, ImmutableArray<X509Certificate2> Intermediates) Read()
    {
        var all = ReadAll(Certificate);
        var key = TrustException.ReadFile(Key, text => text);
        try
        {
            return (
                Pem.ReadCertificateWithKey(Pem.Export([all[0]]), key),
                [.. all.Skip(1).Where(c => !Chains.IsRoot(c))]
            );
        }
        catch (CryptographicException e)
        {
            throw new TrustException(
                $"{Key} does not contain the unencrypted PEM private key for the first certificate in {Certificate}",
                e
            );
        }
    }
}
