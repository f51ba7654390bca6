using Dcron.Actors.Protocol;
using Dcron.Api.Authentication;
using Dcron.Core.Identity;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Dcron.Api.SignIn;

/// <summary>Knows a machine by a JWT of the provider, sent as an API token is.</summary>
internal sealed class JwtAuthenticator(JwtSettings settings, OidcProvider provider, TimeProvider clock) : IAuthenticator
{
    private const int LongestIssuer = 200;

    // By so much the provider's clock may be ahead.
    private static readonly TimeSpan Skew = TimeSpan.FromMinutes(5);

    private readonly KeyRefreshingTokenHandler handler = new(provider.Discovery);

    // Times are checked below, by the node's TimeProvider.
    private readonly TokenValidationParameters rules = new()
    {
        ConfigurationManager = provider.Discovery,
        ValidAudience = settings.Audience,
        ValidateLifetime = false,
    };

    public async ValueTask<AuthenticationResult?> AuthenticateAsync(HttpContext http)
    {
        // So begins a JSON object in base64. What else stands there may be meant for a proxy.
        if (RequestCredentials.Of(http.Request) is not { } text || !text.StartsWith("eyJ", StringComparison.Ordinal)) return null;
        // It is not the caller's fault, so the answer is "ask again".
        if (await provider.ProblemAsync(http.RequestAborted) is { } problem) throw new SchedulerUnavailableException(problem);
        var result = await handler.ValidateTokenAsync(text, rules);
        if (!result.IsValid || result.SecurityToken is not JsonWebToken jwt)
            return AuthenticationResult.Refused(await WhyAsync(result.Exception, http.RequestAborted));
        if (WhyNotNow(jwt) is { } untimely) return AuthenticationResult.Refused(untimely);

        var claims = ClaimSet.OfPayload(jwt.EncodedPayload);
        var (name, groups) = (claims.First("sub", "client_id"), claims.All(settings.RoleClaim));
        if (name.Length == 0) return AuthenticationResult.Refused("The JWT does not say whose it is. Have the provider put the claim 'sub' into it.");
        return settings.Roles.Of(groups) is [var grant, ..]
            ? AuthenticationResult.Of(grant.To(CallerKind.Machine, name, $"{jwt.Issuer} {name}") with { ExpiresAt = Utc(jwt.ValidTo) })
            : AuthenticationResult.Refused(
                settings.Roles.WhyNone(name, $"the claim '{settings.RoleClaim}'", groups, new MissingClaim().Explain(claims, settings.RoleClaim)));
    }

    private async Task<string> WhyAsync(Exception? fault, CancellationToken cancel) => fault switch
    {
        SecurityTokenInvalidAudienceException => $"The JWT is meant for somebody else. Ask the provider for one with the audience '{settings.Audience}'.",
        SecurityTokenInvalidIssuerException wrong =>
            $"The JWT has the issuer '{Printable(wrong.InvalidIssuer)}', but this cluster expects "
            + $"'{(await provider.Discovery.GetConfigurationAsync(cancel)).Issuer}' (dcron.auth.oidc.issuer). Request the token from that issuer. "
            + "With Entra ID, set requestedAccessTokenVersion to 2 in the manifest of the API.",
        SecurityTokenInvalidSignatureException =>
            "The JWT is not signed by the provider of this cluster (dcron.auth.oidc.issuer). Ask that one for a new one.",
        _ => "The JWT cannot be read: it is cut, damaged or encrypted. Send the whole of one that is only signed.",
    };

    private string? WhyNotNow(JsonWebToken jwt)
    {
        var (now, issued, end) = (clock.GetUtcNow(), Utc(jwt.IssuedAt), Utc(jwt.ValidTo));
        var start = jwt.ValidFrom > jwt.IssuedAt ? Utc(jwt.ValidFrom) : issued;
        if (end == default || issued == default) return "The JWT does not say how long it lasts. Have the provider put 'iat' and 'exp' into it.";
        if (end <= now) return $"The JWT expired at {Instants.Text(end)}; by this node's clock it is {Instants.Text(now)}. Ask the provider for a new one.";
        if (start > now + Skew) return $"The JWT begins at {Instants.Text(start)}; by this node's clock it is {Instants.Text(now)}. Set the clocks.";
        return end - issued > settings.MaxLifetime
            ? $"The JWT lasts {(end - issued).TotalMinutes:0} minutes. As it cannot be revoked, {settings.MaxLifetime.TotalMinutes:0} are the most "
                + "(dcron.auth.oidc.machines.max-lifetime). Have the provider make shorter ones."
            : null;
    }

    // The issuer of a rejected token is the caller's text.
    private static string Printable(string? issuer) => string.Concat((issuer ?? "").Take(LongestIssuer).Select(c => char.IsControl(c) ? '?' : c));

    private static DateTimeOffset Utc(DateTime time) => new(time.Ticks, TimeSpan.Zero);
}
