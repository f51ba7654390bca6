using Dcron.Contracts.Errors;

namespace Dcron.Cli.Primitives;

/// <summary>The exit codes of <c>dcron</c>. Scripts depend on them, so never renumber them.</summary>
internal static class ExitCode
{
    /// <summary>The server rejected the request, or the operation failed.</summary>
    public const int Refused = 1;

    /// <summary>The arguments or an input file are invalid. No further request was sent.</summary>
    public const int UsageError = 2;

    /// <summary>The server is unreachable, timed out or has no active scheduler.</summary>
    public const int Unreachable = 3;

    /// <summary>A bug in this program.</summary>
    public const int InternalError = 70;

    /// <summary>Interrupted by Ctrl+C. The number follows the shell convention.</summary>
    public const int Interrupted = 130;
}

/// <summary>A command failure with a one-line message, optional detail lines and an exit code.</summary>
internal sealed class Failure(int exitCode, string message, IReadOnlyList<string> details) : Exception(message)
{
    public int ExitCode { get; } = exitCode;

    public IReadOnlyList<string> Details { get; } = details;

    /// <summary>Null if the failure did not come from a server response.</summary>
    public int? HttpStatus { get; init; }

    /// <summary>The line number of a syntax error in a file.</summary>
    public int? LineNumber { get; init; }

    private DcronApiException? ApiException { get; init; }

    public bool IsKind(ProblemKind kind) => ApiException?.ProblemType == kind.Type;

    /// <param name="releasedText">Identifies the error on a server before 0.5.0, which sends no code.</param>
    public bool HasCode(string code, string releasedText) =>
        ApiException?.ProblemCode is { } sent ? sent == code : Message.Contains(releasedText, StringComparison.Ordinal);

    public static Failure CreateRefused(string message, IReadOnlyList<string> details) =>
        new(Dcron.Cli.Primitives.ExitCode.Refused, message, details);

    public static Failure CreateUsageError(string message, params IReadOnlyList<string> details) =>
        new(Dcron.Cli.Primitives.ExitCode.UsageError, message, details);

    public static Failure CreateUnreachable(string message) =>
        new(Dcron.Cli.Primitives.ExitCode.Unreachable, message, []);

    /// <summary>Converts an API client error, adding advice for CLI users.</summary>
    public static Failure FromApiException(DcronApiException e)
    {
        const string tokenHint = "Set DCRON_TOKEN, or use a context that has a token.";
        return e.Error switch
        {
            ApiError.ConnectionFailed => CreateUnreachable(
                e.Message.Replace("https:// and a token", "https:// and DCRON_TOKEN", StringComparison.Ordinal)
                    + " Is dcrond running there? Use --endpoint or DCRON_ENDPOINT to set another address."
            ),
            ApiError.Timeout => CreateUnreachable(e.Message + " Use --timeout to wait longer."),
            ApiError.Unavailable => WithStatus(Primitives.ExitCode.Unreachable, e.Details),
            ApiError.NoCredentials => WithStatus(Primitives.ExitCode.Refused, [.. e.Details, tokenHint]),
            _ => WithStatus(Primitives.ExitCode.Refused, e.Details),
        };

        Failure WithStatus(int code, IReadOnlyList<string> lines) =>
            new(code, e.Message, lines) { HttpStatus = e.Status, ApiException = e };
    }
}
