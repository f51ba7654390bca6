using Dcron.Core.Findings;

namespace Dcron.Node.Certificates;

internal static class CertificateExpiries
{
    /// <summary>Lists the node's certificates that expire soon. Null if there are none.</summary>
    public static string? Describe(NodeCredentials? own, CertificateFiles? https, DateTimeOffset now)
    {
        (string Name, X509Certificate2? Certificate)[] all =
        [
            ("the node's certificate", own?.Certificate),
            ("an intermediate CA", own?.Intermediates.MinBy(CertificateChains.ValidUntil)),
            // An older CA may stay in the file after a rotation.
            ("the CA", own?.Roots.MaxBy(CertificateChains.ValidUntil)),
            ("the certificate of dcron.http.tls", https is null ? null : TryRead(https.CertificatePath)),
        ];
        var found = all.Select(one =>
            one.Certificate is null ? null : Expiries.CheckCertificate(one.Name, one.Certificate, now)
        );
        return found.OfType<string>().ToList() is [_, ..] problems ? NodeProblems.Join(problems) : null;
    }

    private static X509Certificate2? TryRead(string path)
    {
        try
        {
            return CertificateFiles.ReadCertificates(path)[0];
        }
        catch (TrustException)
        {
            // A renewal may be replacing the file. The listener logs a lasting error.
            return null;
        }
    }
}
