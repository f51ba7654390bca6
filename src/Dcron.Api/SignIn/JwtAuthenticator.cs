using Dcron.Api.Authentication;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Dcron.Api.SignIn;

/// <summary>Authenticates a machine client by a JWT, which is sent like an API token.</summary>
internal sealed class JwtAuthenticator(JwtSettings settings, OidcProvider provider, TimeProvider clock) : IAuthenticator
{
    private const int MaxIssuerLength = 200;

    // How far the provider's clock may be ahead.
    private static readonly TimeSpan MaxClockSkew = TimeSpan.FromMinutes(5);

    private readonly KeyRefreshingTokenHandler tokenHandler = new(provider.Discovery);

    // The lifetime is validated separately, with the node's TimeProvider.
    private readonly TokenValidationParameters validationParameters = new()
    {
        ConfigurationManager = provider.Discovery,
        ValidAudience = settings.Audience,
        ValidateLifetime = false,
    };

    public async ValueTask<AuthenticationResult?> AuthenticateAsync(HttpContext http)
    {
        // "eyJ" starts a Base64-encoded JSON object. Other credentials may be meant for a proxy.
        var text = RequestCredentials.FromHeaders(http.Request);
        if (text is null || !text.StartsWith("eyJ", StringComparison.Ordinal))
            return null;
        // A provider outage is not the caller's fault, so report a retryable error.
        if (await provider.GetUnavailableReasonAsync(http.RequestAborted) is { } problem)
            throw new SchedulerUnavailableException(problem);
        var result = await tokenHandler.ValidateTokenAsync(text, validationParameters);
        if (!result.IsValid || result.SecurityToken is not JsonWebToken jwt)
            return AuthenticationResult.Failure(await ExplainFailureAsync(result.Exception, http.RequestAborted));
        if (GetLifetimeError(jwt) is { } lifetimeError)
            return AuthenticationResult.Failure(lifetimeError);

        var claims = ClaimSet.FromJwtPayload(jwt.EncodedPayload);
        var name = claims.GetFirstValue("sub", "client_id");
        var groups = claims.GetValues(settings.RoleClaim);
        if (name.Length == 0)
            return AuthenticationResult.Failure(
                "The JWT has no subject. Configure the identity provider to include the 'sub' claim."
            );
        if (settings.RoleMap.FindGrants(groups) is [var grant, ..])
        {
            var caller = grant.ToCaller(CallerKind.Machine, name, $"{jwt.Issuer} {name}");
            return AuthenticationResult.Success(caller with { ExpiresAt = AsUtc(jwt.ValidTo) });
        }

        var cause = new MissingClaimExplainer().ExplainWhyMissing(claims, settings.RoleClaim);
        var reason = settings.RoleMap.ExplainNoRole(name, $"the claim '{settings.RoleClaim}'", groups, cause);
        return AuthenticationResult.Failure(reason);
    }

    private async Task<string> ExplainFailureAsync(Exception? fault, CancellationToken cancel) =>
        fault switch
        {
            SecurityTokenInvalidAudienceException =>
                $"The JWT has the wrong audience. Request a token with the audience '{settings.Audience}'.",
            SecurityTokenInvalidIssuerException wrong =>
                $"The JWT has the issuer '{SanitizeIssuer(wrong.InvalidIssuer)}', but this cluster expects "
                    + $"'{(await provider.Discovery.GetConfigurationAsync(cancel)).Issuer}' (dcron.auth.oidc.issuer). Request the token from that issuer. "
                    + "With Entra ID, set requestedAccessTokenVersion to 2 in the manifest of the API.",
            SecurityTokenInvalidSignatureException =>
                "The JWT is not signed by this cluster's identity provider (dcron.auth.oidc.issuer). Request a new token from that provider.",
            _ =>
                "The JWT cannot be read: it is truncated, corrupt or encrypted. Send a complete token that is signed but not encrypted.",
        };

    private string? GetLifetimeError(JsonWebToken jwt)
    {
        var now = clock.GetUtcNow();
        var issued = AsUtc(jwt.IssuedAt);
        var end = AsUtc(jwt.ValidTo);
        var start = jwt.ValidFrom > jwt.IssuedAt ? AsUtc(jwt.ValidFrom) : issued;
        if (end == default || issued == default)
            return "The JWT has no lifetime. Configure the identity provider to include 'iat' and 'exp'.";
        if (end <= now)
            return $"The JWT expired at {Instants.Format(end)}; this node's time is {Instants.Format(now)}. Request a new token.";
        if (start > now + MaxClockSkew)
            return $"The JWT is not valid before {Instants.Format(start)}; this node's time is {Instants.Format(now)}. Check for clock skew.";
        return end - issued > settings.MaxLifetime
            ? $"The JWT is valid for {(end - issued).TotalMinutes:0} minutes. JWTs cannot be revoked, so the limit is {settings.MaxLifetime.TotalMinutes:0} "
                + "minutes (dcron.auth.oidc.machines.max-lifetime). Configure a shorter token lifetime at the identity provider."
            : null;
    }

    // The issuer of a rejected token is untrusted input.
    private static string SanitizeIssuer(string? issuer) =>
        (issuer ?? "").KeepFirst(MaxIssuerLength).ReplaceControlCharacters('?');

    private static DateTimeOffset AsUtc(DateTime time) => new(time.Ticks, TimeSpan.Zero);
}
