using Dcron.HttpHandlers;
using Microsoft.IdentityModel.Protocols;

namespace Dcron.Api.SignIn;

/// <summary>Fetches the provider's endpoints and keys lazily, so a node can start while it is down.</summary>
public sealed class OidcProvider : IDisposable
{
    private readonly Uri issuer;
    private readonly ILogger log;

    public OidcProvider(Uri issuer, TimeProvider clock, ILogger<OidcProvider> log)
    {
        this.issuer = issuer;
        this.log = log;
        var handler = new SocketsHttpHandler
        {
            UseProxy = !issuer.IsLoopback,
            UseCookies = false,
            PooledConnectionLifetime = TimeSpan.FromMinutes(5),
        };
        HttpClient = new HttpClient(new ConnectionResetHandler(handler))
        {
            Timeout = TimeSpan.FromSeconds(20),
            MaxResponseContentBufferSize = 1 << 20,
        };
        HttpClient.DefaultRequestHeaders.UserAgent.ParseAdd("dcron");
        var documents = new HttpDocumentRetriever(HttpClient) { RequireHttps = issuer.Scheme == Uri.UriSchemeHttps };
        // Stop accepting a key once the provider has withdrawn it.
        Discovery = new OidcDiscovery(issuer, documents, clock, log) { UseLastKnownGoodConfiguration = false };
    }

    public HttpClient HttpClient { get; }

    public OidcDiscovery Discovery { get; }

    /// <summary>Returns null if the provider is available.</summary>
    public async Task<string?> GetUnavailableReasonAsync(CancellationToken cancel)
    {
        try
        {
            var own = (await Discovery.GetConfigurationAsync(cancel)).Issuer;
            return own?.TrimEnd('/') == issuer.OriginalString.TrimEnd('/')
                ? null
                : $"The identity provider at {issuer} reports its issuer as '{own}'. An administrator must set dcron.auth.oidc.issuer to that value.";
        }
        catch (InvalidOperationException e)
        {
            var reason = e.GetBaseException().Message;
            log.LogWarning("Cannot use identity provider {Issuer} (dcron.auth.oidc.issuer): {Reason}", issuer, reason);
            return $"This node cannot reach the identity provider {issuer}; see the node's log for the cause. Try again later, or use an API token.";
        }
    }

    public void Dispose() => HttpClient.Dispose();
}
