using Dcron.Application.Access;
using Microsoft.AspNetCore.HttpOverrides;

namespace Dcron.Api.Authentication;

/// <summary>Takes a caller's address and scheme from the proxies of <c>dcron.http.proxies</c>, before anything else looks at a request.</summary>
internal sealed class Proxies(AccessSettings settings) : IStartupFilter
{
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        // With no proxy named, the middleware would believe everybody.
        if (!settings.Proxies.IsEmpty) app.UseForwardedHeaders(Options());
        next(app);
    };

    private ForwardedHeadersOptions Options()
    {
        var options = new ForwardedHeadersOptions { ForwardedHeaders = ForwardedHeaders.XForwardedFor | ForwardedHeaders.XForwardedProto, ForwardLimit = null };
        // They begin with loopback, where every job is.
        options.KnownProxies.Clear();
        options.KnownIPNetworks.Clear();
        foreach (var network in settings.Proxies) options.KnownIPNetworks.Add(network);
        return options;
    }
}
