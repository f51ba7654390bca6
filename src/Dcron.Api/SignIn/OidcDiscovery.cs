using Microsoft.IdentityModel.Protocols;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;

namespace Dcron.Api.SignIn;

/// <summary>Caches the provider's endpoints and signing keys. Only requests that need a refresh wait for it. The
/// library's cache either refreshes in the background, rejecting the first token of a new key, or blocks every request
/// while the provider is down.</summary>
public sealed class OidcDiscovery(Uri issuer, IDocumentRetriever documentRetriever, TimeProvider clock, ILogger log)
    : BaseConfigurationManager,
        IConfigurationManager<OpenIdConnectConfiguration>
{
    public static readonly TimeSpan MaxCacheAge = TimeSpan.FromHours(1);

    /// <summary>Anyone can send a token with an unknown key, so refreshes are rate-limited.</summary>
    public static readonly TimeSpan MinRefreshInterval = TimeSpan.FromSeconds(5);

    private readonly Lock fetchLock = new();
    private volatile Cached? cachedConfiguration;
    private Task<Exception?> fetchTask = Task.FromResult<Exception?>(null);
    private long? lastRefreshTimestamp;
    private bool lastFetchFailed;

    /// <exception cref="InvalidOperationException">The provider has never been reached.</exception>
    public async Task<OpenIdConnectConfiguration> GetConfigurationAsync(CancellationToken cancel)
    {
        if (cachedConfiguration is { } known)
        {
            if (clock.GetElapsedTime(known.FetchedTimestamp) >= MaxCacheAge)
                RequestRefresh();
            return known.Configuration;
        }

        var failure = await StartFetch().WaitAsync(cancel);
        return cachedConfiguration?.Configuration
            ?? throw new InvalidOperationException($"Cannot fetch the configuration of {issuer}.", failure);
    }

    public override async Task<BaseConfiguration> GetBaseConfigurationAsync(CancellationToken cancel) =>
        await GetConfigurationAsync(cancel);

    public override void RequestRefresh() => _ = RefreshAsync();

    /// <summary>Never fails: the cached configuration stays in use when the provider cannot be reached.</summary>
    public Task RefreshAsync()
    {
        lock (fetchLock)
        {
            if (lastRefreshTimestamp is { } last && clock.GetElapsedTime(last) < MinRefreshInterval)
                return fetchTask;
            lastRefreshTimestamp = clock.GetTimestamp();
            return StartFetch();
        }
    }

    private Task<Exception?> StartFetch()
    {
        lock (fetchLock)
            return fetchTask.IsCompleted ? fetchTask = Task.Run(FetchAsync, CancellationToken.None) : fetchTask;
    }

    private async Task<Exception?> FetchAsync()
    {
        try
        {
            var address = issuer.AbsoluteUri.TrimEnd('/') + "/.well-known/openid-configuration";
            cachedConfiguration = new Cached(
                await OpenIdConnectConfigurationRetriever.GetAsync(address, documentRetriever, CancellationToken.None),
                clock.GetTimestamp()
            );
            lastFetchFailed = false;
            return null;
        }
        catch (Exception e)
        {
            // Network, TLS and parse errors share no type. If nothing is cached, the caller reports it.
            if (cachedConfiguration is not null && !lastFetchFailed)
                log.LogWarning(
                    "Cannot refresh the signing keys of {Issuer}; the cached keys stay in use: {Reason}",
                    issuer,
                    e.GetBaseException().Message
                );
            lastFetchFailed = true;
            return e;
        }
    }

    private sealed record Cached(OpenIdConnectConfiguration Configuration, long FetchedTimestamp);
}
