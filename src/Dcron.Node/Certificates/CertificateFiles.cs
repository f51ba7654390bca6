namespace Dcron.Node.Certificates;

/// <summary>The files of an externally renewed certificate, with its intermediates and its key.</summary>
/// <param name="KeyPath">The private key file, which may be the same as the certificate file.</param>
internal sealed record CertificateFiles(string CertificatePath, string KeyPath)
{
    /// <summary>All certificates in a file.</summary>
    /// <exception cref="TrustException">The file contains no certificate.</exception>
    public static ImmutableArray<X509Certificate2> ReadCertificates(string path) =>
        TrustException.ReadFile(path, text =>
            Pem.ReadCertificates(text) is { IsEmpty: false } all
                ? all
                : throw new CryptographicException("it contains no PEM certificate")
        );

    /// <summary>A value that changes when the certificate file does. A new key always comes with a new
    /// certificate.</summary>
    public string ReadChangeStamp() => TrustException.ReadFile(CertificatePath, text => text);

    /// <exception cref="TrustException">The files cannot be used.</exception>
    public (X509Certificate2 WithKey, ImmutableArray<X509Certificate2> Intermediates) Read()
    {
        var all = ReadCertificates(CertificatePath);
        var key = TrustException.ReadFile(KeyPath, text => text);
        try
        {
            var withKey = Pem.ReadCertificateWithKey(Pem.Export([all[0]]), key);
            return (withKey, [.. all.Skip(1).Where(c => !CertificateChains.IsRoot(c))]);
        }
        catch (CryptographicException e)
        {
            throw new TrustException(
                $"{KeyPath} does not contain the unencrypted PEM private key for the first certificate in {CertificatePath}",
                e
            );
        }
    }
}
