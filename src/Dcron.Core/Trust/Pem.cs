using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Dcron.Core.Trust;

/// <summary>Certificates and keys as text. What cannot be read is a <see cref="CryptographicException"/>.</summary>
public static class Pem
{
    /// <summary>All certificates in the text, in its order.</summary>
    public static ImmutableArray<X509Certificate2> Certificates(string text)
    {
        var all = new X509Certificate2Collection();
        all.ImportFromPem(text);
        return [.. all];
    }

    /// <summary>The first certificate of a text with its key, fit for TLS.</summary>
    /// <param name="key">Null: it is in the same text.</param>
    public static X509Certificate2 WithKey(string certificate, string? key = null)
    {
        try
        {
            var read = X509Certificate2.CreateFromPem(certificate, key ?? certificate);
            if (!OperatingSystem.IsWindows()) return read;
            // The TLS of Windows takes no key that is in memory only.
            using (read) return X509CertificateLoader.LoadPkcs12(read.Export(X509ContentType.Pkcs12), password: null);
        }
        catch (ArgumentException e)
        {
            throw new CryptographicException("The private key does not match the certificate.", e);
        }
    }

    /// <summary>The private key in the text.</summary>
    public static ECDsa Key(string text)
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

    public static string Of(IEnumerable<X509Certificate2> certificates) => string.Concat(certificates.Select(c => c.ExportCertificatePem() + "\n"));

    /// <summary>Both in one text, so that one rename replaces them.</summary>
    public static string Of(X509Certificate2 certificate, ECDsa key) => $"{Of([certificate])}{key.ExportPkcs8PrivateKeyPem()}\n";
}
