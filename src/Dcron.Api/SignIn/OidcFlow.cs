using Dcron.Api.Http;
using Dcron.Application.Access;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.Extensions.Options;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;

namespace Dcron.Api.SignIn;

/// <summary>The result of an OpenID Connect sign-in.</summary>
/// <param name="ReturnUrl">The page that the user originally requested.</param>
/// <param name="Identities">The identities that the user may assume, each with the group that grants it. Empty if access is
/// denied.</param>
public sealed record OidcResult(
    string? ReturnUrl,
    IReadOnlyList<(string Group, Caller Caller)> Identities,
    string? FailureReason
);

/// <summary>The authorization code flow with PKCE. Two routes call ASP.NET's handler directly instead of as middleware,
/// because the result is a cluster session and not an ASP.NET cookie.</summary>
public sealed class OidcFlow(
    OidcSettings settings,
    OidcProvider provider,
    Sessions sessions,
    NodeOrigin nodeOrigin,
    TimeProvider clock,
    ILogger<OidcFlow> log
) : IConfigureOptions<OpenIdConnectOptions>
{
    public const string CallbackPath = "/sign-in/callback";

    private const string GroupPropertyKey = "group";

    private static readonly AuthenticationScheme Scheme = new(Options.DefaultName, null, typeof(OpenIdConnectHandler));
    private static readonly TimeSpan SignInTimeout = TimeSpan.FromMinutes(15);

    /// <summary>Redirects the browser to the provider. Returns an error message if it cannot.</summary>
    /// <param name="group">Selects the role of a user who has several. Null if none was selected.</param>
    public async Task<string?> RedirectToProviderAsync(HttpContext http, string to, string? group)
    {
        if (sessions.SharedKey.IsEmpty)
            return "This node has not connected to the active scheduler yet. Try again in a moment.";
        if (await provider.GetUnavailableReasonAsync(http.RequestAborted) is { } problem)
            return problem;
        var handler = await CreateHandlerAsync(http);
        await handler.ChallengeAsync(new() { RedirectUri = to, Items = { [GroupPropertyKey] = group } });
        return null;
    }

    public static async Task<OidcResult> HandleCallbackAsync(HttpContext http)
    {
        await (await CreateHandlerAsync(http)).HandleRequestAsync();
        return http.Features.Get<OidcResult>()
            ?? new OidcResult(null, [], $"The identity provider must redirect to exactly {CallbackPath}.");
    }

    public void Configure(OpenIdConnectOptions options)
    {
        options.ClientId = settings.ClientId;
        options.ClientSecret = settings.ClientSecret.Length > 0 ? settings.ClientSecret : null;
        options.ConfigurationManager = provider.Discovery;
        options.Backchannel = provider.HttpClient;
        options.TimeProvider = clock;
        options.TokenHandler = new KeyRefreshingTokenHandler(provider.Discovery);
        // A form_post response would be a cross-site POST, which browsers send without our cookies.
        options.ResponseType = OpenIdConnectResponseType.Code;
        options.ResponseMode = OpenIdConnectResponseMode.Query;
        options.UsePkce = true;
        options.CallbackPath = CallbackPath;
        options.RemoteAuthenticationTimeout = SignInTimeout;
        options.ProtocolValidator.NonceLifetime = SignInTimeout;
        options.GetClaimsFromUserInfoEndpoint = true;
        options.DisableTelemetry = true;
        // Disable pushed authorization requests, or any anonymous request would make this node call the provider.
        options.PushedAuthorizationBehavior = PushedAuthorizationBehavior.Disable;
        options.DataProtectionProvider = new ClusterProtector(() => sessions.SharedKey);
        options.Scope.Clear();
        foreach (var scope in settings.Scopes.Prepend(OpenIdConnectScope.OpenId))
            options.Scope.Add(scope);
        foreach (var cookie in new[] { options.NonceCookie, options.CorrelationCookie })
        {
            cookie.SameSite = SameSiteMode.Lax;
            cookie.SecurePolicy = nodeOrigin.IsPublicUrlHttps
                ? CookieSecurePolicy.Always
                : CookieSecurePolicy.SameAsRequest;
        }
        options.Events = new OpenIdConnectEvents
        {
            OnRedirectToIdentityProvider = sent =>
            {
                sent.ProtocolMessage.RedirectUri = nodeOrigin.GetBaseUrl(sent.Request) + CallbackPath;
                return Task.CompletedTask;
            },
            OnTokenValidated = received =>
                SetHttpFeature(received.HttpContext, ClaimSet.FromJwtPayload(received.SecurityToken.RawPayload)),
            OnUserInformationReceived = received =>
                SetHttpFeature(
                    received.HttpContext,
                    received.HttpContext.Features.Get<ClaimSet>()!.WithDocument(received.User.RootElement)
                ),
            OnTicketReceived = HandleTicketReceived,
            OnRemoteFailure = HandleFailure,
        };
    }

    private Task HandleTicketReceived(TicketReceivedContext ticket)
    {
        ticket.HandleResponse();
        var claims = ticket.HttpContext.Features.Get<ClaimSet>()!;
        var name = claims.GetFirstValue(settings.NameClaim, "email", "sub");
        var groups = claims.GetValues(settings.RoleClaim);
        var grants = settings.RoleMap.FindGrants(groups);
        if (grants.FirstOrDefault(grant => grant.Group == ticket.Properties?.GetString(GroupPropertyKey)) is { } chosen)
            grants = [chosen];
        var subject = $"{claims.GetFirstValue("iss")} {claims.GetFirstValue("sub")}";
        var roles = grants.Select(grant => (grant.Group, grant.ToCaller(CallerKind.Person, name, subject)));
        string? refusal = null;
        if (grants.Count == 0)
        {
            var cause = ticket
                .HttpContext.Features.Get<MissingClaimExplainer>()
                ?.ExplainWhyMissing(claims, settings.RoleClaim);
            refusal = settings.RoleMap.ExplainNoRole(name, $"the claim '{settings.RoleClaim}'", groups, cause);
        }

        return SetHttpFeature(ticket.HttpContext, new OidcResult(ticket.ReturnUri, [.. roles], refusal));
    }

    private Task HandleFailure(RemoteFailureContext failed)
    {
        failed.HandleResponse();
        var reason = failed.Failure?.Message.ReplaceLineEndings(" ");
        log.LogWarning("Sign-in with {Provider} failed: {Reason}", settings.ProviderName, reason);
        // The handler has no exception type for a missing correlation cookie.
        var hasValidState = failed.Properties is not null && failed.Failure?.Message != "Correlation failed.";
        var why =
            !hasValidState
                ? "This sign-in has expired, or was started in another browser or before a scheduler failover. Sign in again."
            : failed.Request.Query["error"] == "access_denied"
                ? $"{settings.ProviderName} denied access. Sign in again, or contact its administrator."
            : $"Sign-in with {settings.ProviderName} failed. Try again. If the problem persists, ask an administrator to check this node's log.";
        var returnUrl = hasValidState ? failed.Properties?.RedirectUri : null;
        return SetHttpFeature(failed.HttpContext, new OidcResult(returnUrl, [], why));
    }

    private static Task SetHttpFeature<T>(HttpContext http, T found)
    {
        http.Features.Set(found);
        return Task.CompletedTask;
    }

    private static async Task<OpenIdConnectHandler> CreateHandlerAsync(HttpContext http)
    {
        var handler = http.RequestServices.GetRequiredService<OpenIdConnectHandler>();
        await handler.InitializeAsync(Scheme, http);
        return handler;
    }
}
