using Dcron.Core.Identity;

namespace Dcron.Api.Authentication;

/// <summary>What has come of something that a request showed: a caller, or why it does not count.</summary>
public sealed record AuthenticationResult(Caller? Caller, string? Refusal)
{
    public static AuthenticationResult Of(Caller caller) => new(caller, null);

    public static AuthenticationResult Refused(string why) => new(null, why);
}

/// <summary>A way to show who one is, beside a token in a header. They are asked in the order in which they were added to the services.</summary>
public interface IAuthenticator
{
    /// <summary>Null: the request shows nothing of this kind.</summary>
    ValueTask<AuthenticationResult?> AuthenticateAsync(HttpContext http);

    /// <summary>May answer a request without a caller, as by sending a browser to the sign-in. False: it has not.</summary>
    bool Challenge(HttpContext http) => false;
}
