using Microsoft.AspNetCore.HttpOverrides;

namespace Dcron.Api.Authentication;

/// <summary>Applies the forwarded client address and scheme from the proxies of <c>dcron.http.proxies</c>, before all
/// other middleware.</summary>
internal sealed class TrustedProxyStartupFilter(AccessSettings settings) : IStartupFilter
{
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) =>
        app =>
        {
            // Add the middleware only if proxies are configured, because without a known proxy it would trust every
            // client.
            if (!settings.TrustedProxies.IsEmpty)
                app.UseForwardedHeaders(CreateForwardedHeadersOptions());
            next(app);
        };

    private ForwardedHeadersOptions CreateForwardedHeadersOptions()
    {
        var options = new ForwardedHeadersOptions
        {
            ForwardedHeaders = ForwardedHeaders.XForwardedFor | ForwardedHeaders.XForwardedProto,
            ForwardLimit = null,
        };
        // Clear the defaults, because they trust loopback, from which any job on this node could connect.
        options.KnownProxies.Clear();
        options.KnownIPNetworks.Clear();
        foreach (var network in settings.TrustedProxies)
            options.KnownIPNetworks.Add(network);
        return options;
    }
}
