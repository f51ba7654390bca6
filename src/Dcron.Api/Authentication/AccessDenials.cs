using Dcron.Api.Http;
using Dcron.Application.Access;
using Dcron.Contracts.Errors;

namespace Dcron.Api.Authentication;

internal static class AccessDenials
{
    /// <summary>Also sets the response headers that belong to the denial.</summary>
    public static ApiProblem Answer(this AccessDeniedException denied, HttpResponse response)
    {
        // Never Basic: a browser would ask for the token, and then send it with whatever a page makes it request.
        if (denied.Kind == ProblemKind.Unauthenticated) response.Headers.WWWAuthenticate = "Bearer realm=\"dcron\"";
        if (denied.Kind == ProblemKind.TooManyAttempts) response.Headers.RetryAfter = $"{FailedAttempts.Window.TotalSeconds:0}";
        return new ApiProblem(denied.Kind, denied.Message);
    }
}
