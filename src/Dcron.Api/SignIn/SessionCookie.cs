using Dcron.Api.Authentication;
using Dcron.Application.Access;
using Dcron.Core.Access;

namespace Dcron.Api.SignIn;

/// <summary>The token of a browser's session. It counts for reading and for the UI's own requests: a change over the API needs a header.</summary>
/// <param name="cluster">Part of its name, since cookies know no ports: two clusters on one host would sign each other out.</param>
public sealed class SessionCookie(string cluster, OwnSite site, FailedAttempts failed, TimeProvider clock) : IAuthenticator
{
    public const string SignInPath = "/sign-in";
    public const string SignOutPath = "/sign-out";

    private readonly string name = "dcron-session-" + cluster;

    public async ValueTask<AuthenticationResult?> AuthenticateAsync(HttpContext http)
    {
        if (http.Request.Cookies[name] is not { Length: > 0 } text || !CountsFor(http.Request)) return null;
        var proof = await http.RequestServices.GetRequiredService<RequestAuthentication>().CheckTokenAsync(http, text);
        if (proof.Caller is not null) return proof;
        // A session that has ended is no attempt, however many tabs it had.
        if (proof.Refusal == TokenState.Unknown) failed.Note(http);
        Remove(http);
        return null;
    }

    public bool Challenge(HttpContext http)
    {
        var request = http.Request;
        if (!HttpMethods.IsGet(request.Method) || http.GetEndpoint()?.Metadata.GetMetadata<LeadsToSignIn>() is null) return false;
        var to = OwnSite.Page(request.Path + request.QueryString);
        var query = to == "/" ? QueryString.Empty : QueryString.Create("to", to);
        http.Response.Redirect(request.PathBase.Add(SignInPath) + (request.Cookies.ContainsKey(name) ? query.Add("session", "ended") : query));
        return true;
    }

    public void Set(HttpContext http, IssuedToken session) =>
        http.Response.Cookies.Append(name, session.Text, Options(http.Request, session.Token.ExpiresAt - clock.GetUtcNow()));

    public void Remove(HttpContext http) => http.Response.Cookies.Delete(name, Options(http.Request, null));

    private bool CountsFor(HttpRequest request)
    {
        if (HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method)) return !site.IsForeign(request);
        var path = request.Path;
        return site.HasMade(request)
            && (path.StartsWithSegments("/_blazor", StringComparison.Ordinal) || path == SignInPath || path == SignOutPath);
    }

    private CookieOptions Options(HttpRequest request, TimeSpan? lasts) => new()
    {
        HttpOnly = true,
        Secure = request.IsHttps || site.IsBehindHttps,
        SameSite = SameSiteMode.Lax,
        Path = request.PathBase.HasValue ? request.PathBase.ToUriComponent() : "/",
        MaxAge = lasts,
    };
}

/// <summary>Marks the endpoint of a page: a stranger is sent to the sign-in, where a program would be refused.</summary>
public sealed class LeadsToSignIn;
