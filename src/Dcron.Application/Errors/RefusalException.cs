namespace Dcron.Application.Errors;

/// <summary>A use case rejected the request. The message gives the reason, and each interface renders it in its own
/// format.</summary>
public class RefusalException(ProblemKind kind, string message) : Exception(message)
{
    public ProblemKind Kind => kind;

    /// <summary>Empty if the error is not about a field.</summary>
    public IReadOnlyList<Problem> FieldErrors { get; init; } = [];

    /// <summary>Whether the error is a failed safety check, which the caller may override.</summary>
    public bool CanBeForced { get; init; }

    /// <summary>Whether the caller's credentials are missing or no longer valid.</summary>
    public bool IsUnauthenticated => kind == ProblemKind.Unauthenticated || kind == ProblemKind.TooManyAttempts;

    /// <summary>Authentication or authorization failed.</summary>
    public bool IsAccessDenied => IsUnauthenticated || kind == ProblemKind.Forbidden;

    public static RefusalException ValidationFailed(params IReadOnlyList<Problem> fields) =>
        new(ProblemKind.InvalidDocument, Problem.Summarize(fields)) { FieldErrors = fields };

    public static RefusalException JobNotFound(JobId job) =>
        new(ProblemKind.JobNotFound, $"Job '{job}' does not exist.");

    /// <exception cref="InvalidOperationException">The reply is not a rejection of an unconditional
    /// command.</exception>
    public static RefusalException FromReply(JobReply reply) =>
        reply switch
        {
            JobReply.NotFound missing => JobNotFound(missing.Job),
            JobReply.Refused refused => new(ProblemKind.Refused, StoredReason.ToDisplayText(refused.Reason)),
            _ => throw new InvalidOperationException($"Unexpected reply {reply.GetType().Name} to this command."),
        };

    public static void ThrowIfAny(IEnumerable<Problem> problems)
    {
        if (problems.ToList() is { Count: > 0 } found)
            throw ValidationFailed(found);
    }
}
