namespace Dcron.Api.Authentication;

/// <summary>The result of checking a request's credentials: a caller, or the reason for rejection.</summary>
public sealed record AuthenticationResult(Caller? Caller, string? FailureReason)
{
    public static AuthenticationResult Success(Caller caller) => new(caller, null);

    public static AuthenticationResult Failure(string why) => new(null, why);
}

/// <summary>An authentication method other than a header token. They are tried in registration order.</summary>
public interface IAuthenticator
{
    /// <summary>Returns null if the request has no credentials of this kind.</summary>
    ValueTask<AuthenticationResult?> AuthenticateAsync(HttpContext http);

    /// <summary>May respond to an unauthenticated request, for example by redirecting to the sign-in page. Returns
    /// whether it did.</summary>
    bool TryRedirectToSignIn(HttpContext http) => false;
}
