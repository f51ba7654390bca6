namespace Dcron.Contracts.Client;

public enum ApiError
{
    /// <summary>The server rejected the request.</summary>
    Refused,

    /// <summary>The server requires authentication, and the client has no credentials.</summary>
    NoCredentials,

    /// <summary>No connection could be made, or it broke.</summary>
    ConnectionFailed,

    /// <summary>No response came in time. The request may have been carried out.</summary>
    Timeout,

    /// <summary>There is no active scheduler, or the server is not trusted or is not a Dcron node.</summary>
    Unavailable,
}

/// <summary>A failed API request. The message is human-readable.</summary>
public sealed class DcronApiException(ApiError error, string message) : Exception(message)
{
    public ApiError Error { get; } = error;

    /// <summary>The HTTP status of the error response, or null if there was none.</summary>
    public int? Status { get; init; }

    /// <summary>The <see cref="Errors.ProblemKind.Type"/> of the error response, or null if it has none.</summary>
    public string? ProblemType { get; init; }

    /// <summary>One of <see cref="Errors.ProblemCodes"/>, or null.</summary>
    public string? ProblemCode { get; init; }

    /// <summary>Validation errors by field or parameter, such as <c>schedule: is missing</c>.</summary>
    public IReadOnlyList<string> Details { get; init; } = [];
}
