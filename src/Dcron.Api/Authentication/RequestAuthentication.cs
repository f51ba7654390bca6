using System.Net;
using Dcron.Actors.Access;
using Dcron.Application.Access;
using Dcron.Core.Access;
using Dcron.Core.Trust;

namespace Dcron.Api.Authentication;

/// <summary>Authenticates requests.</summary>
/// <param name="intake">Null if this node does not import tokens from files.</param>
public sealed class RequestAuthentication(
    AccessSettings settings,
    TokenCopy tokens,
    ITokenClient tokenClient,
    FailedAttempts failed,
    TimeProvider clock,
    AdminTokenImporter? intake = null
)
{
    public static IPAddress AddressOf(HttpContext http) =>
        http.Connection.RemoteIpAddress is { IsIPv4MappedToIPv6: true } mapped
            ? mapped.MapToIPv4()
            : http.Connection.RemoteIpAddress ?? IPAddress.None;

    /// <summary>Sets the caller in <see cref="CallerContext"/>. Returns null if the request has no credentials.
    /// <inheritdoc cref="CheckTokenAsync"/></summary>
    public async ValueTask<AuthenticationResult?> IdentifyAsync(HttpContext http)
    {
        var result = settings.Required ? await AuthenticateAsync(http) : AuthenticationResult.Success(Caller.Anonymous);
        http.RequestServices.GetRequiredService<CallerContext>()
            .SetCaller(result?.Caller, AddressOf(http).ToString(), GetAuditInterface(http.Request.Path));
        return result;
    }

    /// <exception cref="SchedulerUnavailableException">The token cannot be verified locally, and no scheduler
    /// responds.</exception>
    public async ValueTask<AuthenticationResult> CheckTokenAsync(HttpContext http, string text)
    {
        if (!Token.TryParse(text, out var presented, out var problem))
            return AuthenticationResult.Refused(problem);
        if (presented.Kind == Token.Join)
            return AuthenticationResult.Refused(
                "This invitation is valid only for 'dcrond join'. Create an API token with 'dcron token create'."
            );
        // The token may be newer than this node's copy. Blocked addresses trigger no refresh, so that guessing cannot
        // overload the token actor.
        if (!tokens.IsFresh || (tokens.Tokens.Find(presented.Id) is null && !failed.IsBlocked(http)))
        {
            if (intake is not null)
                await intake.ImportAsync(presented.Id, http.RequestAborted);
            await tokenClient.RefreshAsync(http.RequestAborted);
        }

        if (
            tokens.Tokens.Find(presented.Id) is not { } known
            || !presented.Matches(known.Hash)
            || presented.Kind != TokenFactory.KindOf(known.Use)
        )
            return AuthenticationResult.Refused(TokenState.UnknownTokenMessage);
        if (known.WhyNotValid(clock.GetUtcNow()) is { } ended)
            return AuthenticationResult.Refused(ended);
        tokens.RecordUse(known.Id);
        return AuthenticationResult.Success(known.Caller);
    }

    private async ValueTask<AuthenticationResult?> AuthenticateAsync(HttpContext http)
    {
        var credentials = RequestCredentials.FromHeaders(http.Request);
        if (!RequestCredentials.IsToken(credentials))
            foreach (var authenticator in http.RequestServices.GetServices<IAuthenticator>())
                if (await authenticator.AuthenticateAsync(http) is { } proof)
                    return proof;
        return credentials is null ? null : await CheckTokenAsync(http, credentials);
    }

    private static string GetAuditInterface(PathString path)
    {
        if (IsUnder("/api/ops"))
            return "ops";
        if (IsUnder("/v1") || IsUnder("/debug"))
            return "dkron";
        return IsUnder("/api") || IsUnder("/metrics") ? "api" : "ui";

        bool IsUnder(string prefix) => path.StartsWithSegments(prefix, StringComparison.OrdinalIgnoreCase);
    }
}
