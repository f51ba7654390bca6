using Dcron.Api.Http;

namespace Dcron.Api.Authentication;

internal static class AccessDenials
{
    /// <summary>Also sets the WWW-Authenticate or Retry-After header.</summary>
    public static ApiProblem ToProblem(this RefusalException refusal, HttpResponse response)
    {
        // Never offer Basic: a browser would prompt for the token, and then send it with any request that a page
        // triggers.
        if (refusal.Kind == ProblemKind.Unauthenticated)
            response.Headers.WWWAuthenticate = "Bearer realm=\"dcron\"";
        if (refusal.Kind == ProblemKind.TooManyAttempts)
            response.Headers.RetryAfter = $"{AuthenticationFailures.FailureWindow.TotalSeconds:0}";
        return new ApiProblem(
            refusal.Kind,
            refusal.Message + (refusal.CanBeForced ? " To override this check, add ?force=true." : ""),
            refusal.FieldErrors
        )
        {
            Code = refusal.CanBeForced ? ProblemCodes.NeedsForce : null,
        };
    }
}
