using Dcron.Contracts.Errors;

namespace Dcron.Application.Access;

/// <summary>The caller may not do that, and nothing was done. The message says why.</summary>
public sealed class AccessDeniedException(ProblemKind kind, string message) : Exception(message)
{
    public ProblemKind Kind => kind;

    /// <summary>It is not known who asks, or not any more.</summary>
    public bool SignedOut => kind != ProblemKind.Forbidden;
}
