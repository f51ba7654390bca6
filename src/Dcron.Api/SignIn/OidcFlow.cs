using Dcron.Api.Http;
using Dcron.Application.Access;
using Dcron.Core.Identity;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.Extensions.Options;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;

namespace Dcron.Api.SignIn;

/// <summary>What has come of a visit to the provider.</summary>
/// <param name="To">The page that the person wanted.</param>
/// <param name="Roles">Who they may be, each with the group that makes it so; none: they are refused.</param>
public sealed record OidcAnswer(string? To, IReadOnlyList<(string Group, Caller Caller)> Roles, string? Refusal);

/// <summary>
/// The code flow with PKCE, by ASP.NET's handler. That is called from two routes and not as a middleware: what comes of it is a session of the
/// cluster, not a cookie of the framework.
/// </summary>
public sealed class OidcFlow(OidcSettings settings, OidcProvider provider, Sessions sessions, OwnSite site, TimeProvider clock, ILogger<OidcFlow> log)
    : IConfigureOptions<OpenIdConnectOptions>
{
    public const string CallbackPath = "/sign-in/callback";

    private const string GroupItem = "group";

    private static readonly AuthenticationScheme Scheme = new(Options.DefaultName, null, typeof(OpenIdConnectHandler));
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(15);

    /// <summary>Sends the browser to the provider; or says why not.</summary>
    /// <param name="group">Whose role is wanted, of somebody who has several; null: not said.</param>
    public async Task<string?> BeginAsync(HttpContext http, string to, string? group)
    {
        if (sessions.SharedKey.IsEmpty) return "This node has not connected to the active scheduler yet. Try again in a moment.";
        if (await provider.ProblemAsync(http.RequestAborted) is { } problem) return problem;
        await (await HandlerAsync(http)).ChallengeAsync(new AuthenticationProperties { RedirectUri = to, Items = { [GroupItem] = group } });
        return null;
    }

    /// <summary>Takes what the browser brings back.</summary>
    public static async Task<OidcAnswer> FinishAsync(HttpContext http)
    {
        await (await HandlerAsync(http)).HandleRequestAsync();
        return http.Features.Get<OidcAnswer>() ?? new OidcAnswer(null, [], $"The identity provider must redirect to exactly {CallbackPath}.");
    }

    public void Configure(OpenIdConnectOptions options)
    {
        (options.ClientId, options.ClientSecret) = (settings.ClientId, settings.ClientSecret.Length > 0 ? settings.ClientSecret : null);
        (options.ConfigurationManager, options.Backchannel, options.TimeProvider) = (provider.Discovery, provider.Http, clock);
        options.TokenHandler = new KeyRefreshingTokenHandler(provider.Discovery);
        // An answer that is posted would be a request of another site's page, and come without our cookies.
        (options.ResponseType, options.ResponseMode, options.UsePkce) = (OpenIdConnectResponseType.Code, OpenIdConnectResponseMode.Query, true);
        (options.CallbackPath, options.RemoteAuthenticationTimeout, options.ProtocolValidator.NonceLifetime) = (CallbackPath, Patience, Patience);
        (options.GetClaimsFromUserInfoEndpoint, options.DisableTelemetry) = (true, true);
        // Else any stranger's request would make this node call the provider.
        options.PushedAuthorizationBehavior = PushedAuthorizationBehavior.Disable;
        options.DataProtectionProvider = new ClusterProtector(() => sessions.SharedKey);
        options.Scope.Clear();
        foreach (var scope in settings.Scopes.Prepend(OpenIdConnectScope.OpenId)) options.Scope.Add(scope);
        foreach (var cookie in new[] { options.NonceCookie, options.CorrelationCookie })
            (cookie.SameSite, cookie.SecurePolicy) = (SameSiteMode.Lax, site.IsBehindHttps ? CookieSecurePolicy.Always : CookieSecurePolicy.SameAsRequest);
        options.Events = new OpenIdConnectEvents
        {
            OnRedirectToIdentityProvider = sent =>
            {
                sent.ProtocolMessage.RedirectUri = site.Address(sent.Request) + CallbackPath;
                return Task.CompletedTask;
            },
            OnTokenValidated = told => Keep(told.HttpContext, ClaimSet.OfPayload(told.SecurityToken.RawPayload)),
            OnUserInformationReceived = told => Keep(told.HttpContext, told.HttpContext.Features.Get<ClaimSet>()!.And(told.User.RootElement)),
            OnTicketReceived = Accept,
            OnRemoteFailure = Refuse,
        };
    }

    private Task Accept(TicketReceivedContext ticket)
    {
        ticket.HandleResponse();
        var claims = ticket.HttpContext.Features.Get<ClaimSet>()!;
        var (name, groups) = (claims.First(settings.NameClaim, "email", "sub"), claims.All(settings.RoleClaim));
        var grants = settings.Roles.Of(groups);
        if (grants.FirstOrDefault(grant => grant.Group == ticket.Properties?.GetString(GroupItem)) is { } chosen) grants = [chosen];
        var roles = grants.Select(grant => (grant.Group, grant.To(CallerKind.Person, name, $"{claims.First("iss")} {claims.First("sub")}")));
        var refusal = grants.Count > 0 ? null : settings.Roles.WhyNone(
            name, $"the claim '{settings.RoleClaim}'", groups, ticket.HttpContext.Features.Get<MissingClaim>()?.Explain(claims, settings.RoleClaim));
        return Keep(ticket.HttpContext, new OidcAnswer(ticket.ReturnUri, [.. roles], refusal));
    }

    private Task Refuse(RemoteFailureContext failed)
    {
        failed.HandleResponse();
        log.LogWarning("Sign-in with {Provider} failed: {Reason}", settings.Title, failed.Failure?.Message.ReplaceLineEndings(" "));
        // The handler tells of a missing cookie by no type of its own.
        var isOurs = failed.Properties is not null && failed.Failure?.Message != "Correlation failed.";
        var why = !isOurs ? "This sign-in has expired, or was started in another browser or before a scheduler failover. Sign in again."
            : failed.Request.Query["error"] == "access_denied" ? $"{settings.Title} denied access. Sign in again, or contact its administrator."
            : $"Sign-in with {settings.Title} failed. Try again. If the problem persists, ask an administrator to check this node's log.";
        return Keep(failed.HttpContext, new OidcAnswer(isOurs ? failed.Properties?.RedirectUri : null, [], why));
    }

    private static Task Keep<T>(HttpContext http, T found)
    {
        http.Features.Set(found);
        return Task.CompletedTask;
    }

    private static async Task<OpenIdConnectHandler> HandlerAsync(HttpContext http)
    {
        var handler = http.RequestServices.GetRequiredService<OpenIdConnectHandler>();
        await handler.InitializeAsync(Scheme, http);
        return handler;
    }
}
