using System.Security.Cryptography.X509Certificates;

namespace Dcron.Storage.EtcdMembers;

/// <summary>Loads the member's certificate once per renewal. On Windows every load writes a key file.</summary>
public sealed class ClientCertificateCache
{
    private readonly Lock gate = new();
    private (string Pem, X509Certificate2 Certificate)? cachedCertificate;

    public X509Certificate2 Get(string file)
    {
        var pem = File.ReadAllText(file);
        lock (gate)
        {
            // Do not dispose the previous certificate, which a handshake may still be using.
            var current = cachedCertificate is { } known && known.Pem == pem ? known.Certificate : Load(pem);
            cachedCertificate = (pem, current);
            return current;
        }
    }

    private static X509Certificate2 Load(string pem)
    {
        var certificate = X509Certificate2.CreateFromPem(pem, pem);
        if (!OperatingSystem.IsWindows())
            return certificate;
        // Windows cannot use an ephemeral key for TLS.
        using (certificate)
            return X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), null);
    }
}
