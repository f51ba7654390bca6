using Dcron.Api.Http;
using Dcron.Node.Configuration;

namespace Dcron.Node.Hosting;

internal static class HttpsNames
{
    /// <summary>Sets the host names that the node accepts. HTTPS alone does not prevent DNS rebinding, because users
    /// click through browser warnings. So without authentication, only the names in the certificate at startup are
    /// added.</summary>
    public static ApiSettings WithAllowedHostNames(this ApiSettings settings, NodeConfig config)
    {
        if (!config.ServesHttps)
            return settings;
        if (config.Access.IsAuthenticationRequired)
            return settings with { AllowAnyHost = true };
        return settings with
        {
            Certificate = config.HttpsCertificateFiles?.Read().WithKey ?? config.Trust!.Certificate,
        };
    }
}
