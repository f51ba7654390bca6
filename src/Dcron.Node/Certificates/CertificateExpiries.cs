using Dcron.Core.Findings;

namespace Dcron.Node.Certificates;

internal static class CertificateExpiries
{
    /// <summary>Lists the node's certificates that expire soon. Null if there are none.</summary>
    public static string? Describe(NodeCredentials? own, CertificateFiles? https, DateTimeOffset now) =>
        List(own, https)
            .Select(one => Expiries.CheckCertificate(one.Name, one.Certificate, now))
            .OfType<string>()
            .ToList()
            is [_, ..] problems
            ? NodeProblems.Join(problems)
            : null;

    public static IEnumerable<(string Name, X509Certificate2 Certificate)> List(
        NodeCredentials? own,
        CertificateFiles? https
    )
    {
        (string Name, X509Certificate2? Certificate)[] all =
        [
            ("the node's certificate", own?.Certificate),
            ("an intermediate CA", own?.Intermediates.MinBy(CertificateChains.ValidUntil)),
            // An older CA may stay in the file after a rotation.
            ("the CA", own?.Roots.MaxBy(CertificateChains.ValidUntil)),
            ("the certificate of dcron.http.tls", https is null ? null : TryRead(https.CertificatePath)),
        ];
        return all.Where(one => one.Certificate is not null).Select(one => (one.Name, one.Certificate!));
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
