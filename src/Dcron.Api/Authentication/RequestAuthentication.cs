using Dcron.Actors.Access;
using Dcron.Core.Access;
using Dcron.Core.Trust;

namespace Dcron.Api.Authentication;

/// <summary>Authenticates requests.</summary>
/// <param name="tokenImporter">Null if this node does not import tokens from files.</param>
public sealed class RequestAuthentication(
    AccessSettings settings,
    TokenReplica tokenCache,
    ITokenClient tokenClient,
    AuthenticationFailures authenticationFailures,
    TimeProvider clock,
    AdminTokenImporter? tokenImporter = null
)
{
    public static IPAddress GetClientAddress(HttpContext http) =>
        http.Connection.RemoteIpAddress is { IsIPv4MappedToIPv6: true } mapped
            ? mapped.MapToIPv4()
            : http.Connection.RemoteIpAddress ?? IPAddress.None;

    /// <summary>Sets the caller in <see cref="CallerContext"/>. Returns null if the request has no credentials.
    /// <inheritdoc cref="CheckTokenAsync"/></summary>
    public async ValueTask<AuthenticationResult?> IdentifyCallerAsync(HttpContext http)
    {
        var result = settings.IsAuthenticationRequired
            ? await AuthenticateAsync(http)
            : AuthenticationResult.Success(Caller.Anonymous);
        http.RequestServices.GetRequiredService<CallerContext>()
            .SetCaller(result?.Caller, GetClientAddress(http).ToString(), GetClientInterfaceName(http.Request.Path));
        return result;
    }

    /// <exception cref="SchedulerUnavailableException">The token cannot be verified locally, and no scheduler
    /// responds.</exception>
    public async ValueTask<AuthenticationResult> CheckTokenAsync(HttpContext http, string text)
    {
        if (!Token.TryParse(text, out var presented, out var problem))
            return AuthenticationResult.Failure(problem);
        if (presented.Kind == Token.JoinKind)
            return AuthenticationResult.Failure(
                "This invitation is valid only for 'dcrond join'. Create an API token with 'dcron token create'."
            );
        // The token may be newer than this node's copy. Blocked addresses trigger no refresh, so that guessing cannot
        // overload the token actor.
        if (
            !tokenCache.IsFresh
            || (tokenCache.Tokens.Find(presented.Id) is null && !authenticationFailures.IsBlocked(http))
        )
        {
            if (tokenImporter is not null)
                await tokenImporter.ImportAsync(presented.Id, http.RequestAborted);
            await tokenClient.RefreshAsync(http.RequestAborted);
        }

        if (
            tokenCache.Tokens.Find(presented.Id) is not { } known
            || !presented.MatchesSecretHash(known.Hash)
            || presented.Kind != TokenFactory.GetKindName(known.Use)
        )
            return AuthenticationResult.Failure(TokenState.UnknownTokenMessage);
        if (known.GetInvalidReason(clock.GetUtcNow()) is { } ended)
            return AuthenticationResult.Failure(ended);
        tokenCache.RecordUse(known.Id);
        return AuthenticationResult.Success(known.Caller);
    }

    private async ValueTask<AuthenticationResult?> AuthenticateAsync(HttpContext http)
    {
        var credentials = RequestCredentials.FromHeaders(http.Request);
        if (!RequestCredentials.HasDcronTokenPrefix(credentials))
            foreach (var authenticator in http.RequestServices.GetServices<IAuthenticator>())
                if (await authenticator.AuthenticateAsync(http) is { } proof)
                    return proof;
        return credentials is null ? null : await CheckTokenAsync(http, credentials);
    }

    private static string GetClientInterfaceName(PathString path)
    {
        if (IsUnder("/api/ops"))
            return "ops";
        if (IsUnder("/v1") || IsUnder("/debug"))
            return "dkron";
        return IsUnder("/api") || IsUnder("/metrics") ? "api" : "ui";

        bool IsUnder(string prefix) => path.StartsWithSegments(prefix, StringComparison.OrdinalIgnoreCase);
    }
}
