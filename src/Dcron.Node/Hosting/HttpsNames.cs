using Dcron.Api.Http;
using Dcron.Node.Configuration;

namespace Dcron.Node.Hosting;

internal static class HttpsNames
{
    /// <summary>
    /// To which host names a node answers. HTTPS alone does not keep a rebound name away, since people click through a browser's warning: where nobody
    /// has to sign in it adds only the names that its certificate has at the start.
    /// </summary>
    public static ApiSettings WithNamesOf(this ApiSettings settings, NodeConfig config) => !config.ServesHttps ? settings
        : config.Access.Required ? settings with { AllowInsecure = true }
        : settings with { Certificate = config.HttpsFiles?.Read().WithKey ?? config.Trust!.Certificate };
}
