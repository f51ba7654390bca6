using Dcron.Api.Authentication;
using Dcron.Application.Access;
using Dcron.Core.Access;

namespace Dcron.Api.SignIn;

/// <summary>Holds a browser's session token. It authenticates reads and the UI's own requests; a change through the API
/// needs a header.</summary>
/// <param name="clusterName">Part of the cookie name. Cookies ignore ports, so two clusters on one host would otherwise
/// sign each other out.</param>
public sealed class SessionCookie(
    string clusterName,
    NodeOrigin nodeOrigin,
    AuthenticationFailures authenticationFailures,
    TimeProvider clock
) : IAuthenticator
{
    public const string SignInPath = "/sign-in";
    public const string SignOutPath = "/sign-out";

    private readonly string cookieName = "dcron-session-" + clusterName;

    public async ValueTask<AuthenticationResult?> AuthenticateAsync(HttpContext http)
    {
        if (http.Request.Cookies[cookieName] is not { Length: > 0 } text || !IsCookieAllowed(http.Request))
            return null;
        var result = await http.RequestServices.GetRequiredService<RequestAuthentication>().CheckTokenAsync(http, text);
        if (result.Caller is not null)
            return result;
        // An expired or revoked session is not a failed attempt: many open tabs may still send it.
        if (result.FailureReason == TokenState.UnknownTokenMessage)
            authenticationFailures.RecordFailure(http);
        Remove(http);
        return null;
    }

    public bool TryRedirectToSignIn(HttpContext http)
    {
        var request = http.Request;
        if (!HttpMethods.IsGet(request.Method) || http.GetEndpoint()?.Metadata.GetMetadata<RedirectsToSignIn>() is null)
            return false;
        var to = NodeOrigin.SanitizeReturnPath(request.Path + request.QueryString);
        var query = to == "/" ? QueryString.Empty : QueryString.Create("to", to);
        if (request.Cookies.ContainsKey(cookieName))
            query = query.Add("session", "ended");
        http.Response.Redirect(request.PathBase.Add(SignInPath) + query);
        return true;
    }

    public void Set(HttpContext http, IssuedToken session) =>
        http.Response.Cookies.Append(
            cookieName,
            session.PlaintextToken,
            CreateOptions(http.Request, session.Token.ExpiresAt - clock.GetUtcNow())
        );

    public void Remove(HttpContext http) => http.Response.Cookies.Delete(cookieName, CreateOptions(http.Request, null));

    private bool IsCookieAllowed(HttpRequest request)
    {
        if (HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method))
            return !nodeOrigin.IsCrossOrigin(request);
        var path = request.Path;
        var isBlazor = path.StartsWithSegments("/_blazor", StringComparison.Ordinal);
        return nodeOrigin.IsSameOrigin(request) && (isBlazor || path == SignInPath || path == SignOutPath);
    }

    private CookieOptions CreateOptions(HttpRequest request, TimeSpan? lasts) =>
        new()
        {
            HttpOnly = true,
            Secure = request.IsHttps || nodeOrigin.IsPublicUrlHttps,
            SameSite = SameSiteMode.Lax,
            Path = request.PathBase.HasValue ? request.PathBase.ToUriComponent() : "/",
            MaxAge = lasts,
        };
}

/// <summary>Marks a UI page that redirects unauthenticated requests to the sign-in page.</summary>
public sealed class RedirectsToSignIn;
