using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dcron.Core.Connectors;

namespace Dcron.Connectors;

/// <summary>Settings shared by all connectors.</summary>
internal static class ConnectionSettings
{
    public const string ClientName = "dcron";

    /// <summary>Timeout for connecting and authenticating.</summary>
    public static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(60);

    /// <summary>Returns null if the system's trust store applies.</summary>
    public static RemoteCertificateValidationCallback? CreateCertificateValidator(ConnectorWork work)
    {
        if (work.Flag("tls.skipVerify"))
            return (_, certificate, _, _) => certificate is not null;
        if (LoadCaCertificates(work) is not { } authorities)
            return null;
        return (_, certificate, chain, errors) =>
        {
            var isWrongName = errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch);
            if (certificate is not X509Certificate2 shown || chain is null || isWrongName)
                return false;
            chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            chain.ChainPolicy.CustomTrustStore.AddRange(authorities);
            return chain.Build(shown);
        };
    }

    /// <summary>The certificates in <c>tls.caFile</c>, or null if the job does not set it.</summary>
    public static X509Certificate2Collection? LoadCaCertificates(ConnectorWork work)
    {
        if (work.Text("tls.caFile") is not { } file)
            return null;
        try
        {
            var authorities = new X509Certificate2Collection();
            authorities.ImportFromPem(work.FileContent("tls.caFile"));
            return authorities.Count > 0
                ? authorities
                : throw new ConnectorException($"not sent: work.tls.caFile '{file}' holds no certificate in PEM");
        }
        catch (CryptographicException fault)
        {
            throw new ConnectorException($"not sent: work.tls.caFile cannot be read: {fault.Message}");
        }
    }
}
