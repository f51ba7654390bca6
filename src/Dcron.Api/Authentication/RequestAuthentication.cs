using System.Net;
using Dcron.Actors.Access;
using Dcron.Application.Access;
using Dcron.Core.Access;
using Dcron.Core.Identity;
using Dcron.Core.Trust;

namespace Dcron.Api.Authentication;

/// <summary>Authenticates requests.</summary>
/// <param name="intake">Null if this node does not import tokens from files.</param>
public sealed class RequestAuthentication(
    AccessSettings settings, TokenCopy tokens, ITokenClient keeper, FailedAttempts failed, TimeProvider clock, AdminTokenIntake? intake = null)
{
    public static IPAddress AddressOf(HttpContext http) =>
        http.Connection.RemoteIpAddress is { IsIPv4MappedToIPv6: true } mapped ? mapped.MapToIPv4() : http.Connection.RemoteIpAddress ?? IPAddress.None;

    /// <summary>Sets the caller of the request's <see cref="CallerContext"/>. Null: the request has no credentials.</summary>
    /// <inheritdoc cref="CheckTokenAsync"/>
    public async ValueTask<AuthenticationResult?> IdentifyAsync(HttpContext http)
    {
        var proof = settings.Required ? await ProveAsync(http) : AuthenticationResult.Of(Caller.Anybody);
        http.RequestServices.GetRequiredService<CallerContext>().Enter(proof?.Caller, AddressOf(http).ToString(), DoorOf(http.Request.Path));
        return proof;
    }

    /// <exception cref="SchedulerUnavailableException">The token cannot be verified locally, and no scheduler responds.</exception>
    public async ValueTask<AuthenticationResult> CheckTokenAsync(HttpContext http, string text)
    {
        if (!Token.TryParse(text, out var shown, out var problem)) return AuthenticationResult.Refused(problem);
        if (shown.Kind == Token.Join)
            return AuthenticationResult.Refused("This invitation is valid only for 'dcrond join'. Create an API token with 'dcron token create'.");
        // The token may be newer than this node's copy. Blocked addresses trigger no refresh, so that guessing cannot overload the token actor.
        if (!tokens.IsGood || (tokens.Book.Find(shown.Id) is null && !failed.IsBlocked(http)))
        {
            if (intake is not null) await intake.TakeInAsync(shown.Id, http.RequestAborted);
            await keeper.RefreshAsync(http.RequestAborted);
        }

        if (tokens.Book.Find(shown.Id) is not { } known || !shown.Matches(known.Hash) || shown.Kind != TokenFactory.KindOf(known.Use))
            return AuthenticationResult.Refused(TokenState.Unknown);
        if (known.WhyNot(clock.GetUtcNow()) is { } ended) return AuthenticationResult.Refused(ended);
        tokens.NoteUse(known.Id);
        return AuthenticationResult.Of(known.Caller);
    }

    private async ValueTask<AuthenticationResult?> ProveAsync(HttpContext http)
    {
        var shown = RequestCredentials.Of(http.Request);
        if (!RequestCredentials.IsToken(shown))
            foreach (var way in http.RequestServices.GetServices<IAuthenticator>())
                if (await way.AuthenticateAsync(http) is { } proof) return proof;
        return shown is null ? null : await CheckTokenAsync(http, shown);
    }

    private static string DoorOf(PathString path)
    {
        if (IsUnder("/api/ops")) return "ops";
        if (IsUnder("/v1") || IsUnder("/debug")) return "dkron";
        return IsUnder("/api") || IsUnder("/metrics") ? "api" : "ui";

        bool IsUnder(string prefix) => path.StartsWithSegments(prefix, StringComparison.OrdinalIgnoreCase);
    }
}
