using Dcron.Node.Api.Http;

namespace Dcron.Node.Access;

/// <summary>The caller may not do that, and nothing was done. The message says why.</summary>
internal sealed class AccessDeniedException(ProblemKind kind, string message) : Exception(message)
{
    /// <summary>It is not known who asks, or not any more.</summary>
    public bool SignedOut => kind != ProblemKind.Forbidden;

    /// <summary>Sets the headers that belong to it.</summary>
    public ApiProblem Answer(HttpResponse response)
    {
        // Never Basic: a browser would ask for the token, and then send it with whatever a page makes it request.
        if (kind == ProblemKind.Unauthenticated) response.Headers.WWWAuthenticate = "Bearer realm=\"dcron\"";
        if (kind == ProblemKind.TooManyAttempts) response.Headers.RetryAfter = $"{FailedAttempts.Window.TotalSeconds:0}";
        return new ApiProblem(kind, Message);
    }
}
