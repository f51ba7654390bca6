using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Persistence.Etcd.Client;

/// <summary>Reads the client certificate and the intermediates in its file, which a server that trusts only the root CA
/// needs.</summary>
internal static class ClientCertificate
{
    /// <exception cref="ConfigurationException">A file is invalid. The message names it.</exception>
    public static SslStreamCertificateContext Read(TlsSettings tls)
    {
        try
        {
            using var fromPem = X509Certificate2.CreateFromPemFile(tls.CertificateFile, tls.KeyFile);
            var chain = new X509Certificate2Collection();
            chain.ImportFromPemFile(tls.CertificateFile);
            return SslStreamCertificateContext.Create(WithUsableKey(fromPem), chain, offline: true);
        }
        catch (CryptographicException e)
        {
            var problem = $"'{tls.CertificateFile}' and '{tls.KeyFile}' are not a valid PEM certificate and key pair";
            throw new ConfigurationException($"akka.persistence.etcd.tls: {problem}: {e.Message}", e);
        }
    }

    // Round-trips through PKCS #12, because Windows cannot use an in-memory key for TLS.
    private static X509Certificate2 WithUsableKey(X509Certificate2 fromPem)
    {
        var bytes = fromPem.Export(X509ContentType.Pkcs12);
#if NET9_0_OR_GREATER
        return X509CertificateLoader.LoadPkcs12(bytes, null);
#else
        return new X509Certificate2(bytes);
#endif
    }
}
