namespace Dcron.Core.Trust;

/// <summary>Reads and writes certificates and keys as PEM. Invalid input causes a
/// <see cref="CryptographicException"/>.</summary>
public static class Pem
{
    /// <summary>All certificates in the text, in order.</summary>
    public static ImmutableArray<X509Certificate2> ReadCertificates(string text)
    {
        var all = new X509Certificate2Collection();
        all.ImportFromPem(text);
        return [.. all];
    }

    /// <summary>The first certificate with its private key, usable for TLS.</summary>
    /// <param name="key">Null if the key is in the certificate's text.</param>
    public static X509Certificate2 ReadCertificateWithKey(string certificate, string? key = null)
    {
        try
        {
            var read = X509Certificate2.CreateFromPem(certificate, key ?? certificate);
            if (!OperatingSystem.IsWindows())
                return read;
            // TLS on Windows does not accept a key that exists only in memory.
            using (read)
                return X509CertificateLoader.LoadPkcs12(read.Export(X509ContentType.Pkcs12), password: null);
        }
        catch (ArgumentException e)
        {
            throw new CryptographicException("The private key does not match the certificate.", e);
        }
    }

    public static ECDsa ReadPrivateKey(string text)
    {
        var key = ECDsa.Create();
        try
        {
            key.ImportFromPem(text);
            return key;
        }
        catch (ArgumentException e)
        {
            key.Dispose();
            throw new CryptographicException("No private key was found.", e);
        }
    }

    public static string Export(IEnumerable<X509Certificate2> certificates) =>
        string.Concat(certificates.Select(c => c.ExportCertificatePem() + "\n"));

    /// <summary>Exports the certificate and its key as one text, so that a single file rename replaces them
    /// atomically.</summary>
    public static string ExportWithKey(X509Certificate2 certificate, ECDsa key) =>
        $"{Export([certificate])}{key.ExportPkcs8PrivateKeyPem()}\n";
}
