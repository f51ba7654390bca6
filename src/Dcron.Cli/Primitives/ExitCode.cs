using Dcron.Contracts.Client;

namespace Dcron.Cli.Primitives;

/// <summary>What a script learns from the end of <c>dcron</c>. A contract: never renumbered.</summary>
internal static class ExitCode
{
    /// <summary>The server answered, and refused.</summary>
    public const int Refused = 1;

    /// <summary>The call, or a file it names, is wrong; nothing was sent, or nothing more.</summary>
    public const int WrongCall = 2;

    /// <summary>No Dcron answered, or not in time, or it has no scheduler just now.</summary>
    public const int Unreachable = 3;

    /// <summary>A fault in this program.</summary>
    public const int Fault = 70;

    /// <summary>Stopped by Ctrl+C, as shells number it.</summary>
    public const int Interrupted = 130;
}

/// <summary>An end other than success: one line for people, more lines where there is more than one thing to say, and the exit code.</summary>
internal sealed class Failure(int exitCode, string message, IReadOnlyList<string> details) : Exception(message)
{
    public int ExitCode { get; } = exitCode;

    public IReadOnlyList<string> Details { get; } = details;

    /// <summary>Of the server's answer; null: it gave none, or it was not that.</summary>
    public int? Status { get; init; }

    /// <summary>Of a syntax error in a file.</summary>
    public int? Line { get; init; }

    public static Failure Refused(string message, IReadOnlyList<string> details) => new(Dcron.Cli.Primitives.ExitCode.Refused, message, details);

    public static Failure WrongCall(string message, params IReadOnlyList<string> details) => new(Dcron.Cli.Primitives.ExitCode.WrongCall, message, details);

    public static Failure Unreachable(string message) => new(Dcron.Cli.Primitives.ExitCode.Unreachable, message, []);

    /// <summary>An error of the API client, with what a user of the command line can do about it.</summary>
    public static Failure Of(DcronApiException e) => e.Error switch
    {
        ApiError.ConnectionFailed => Unreachable(e.Message.Replace("https:// and a token", "https:// and DCRON_TOKEN", StringComparison.Ordinal)
            + " Is dcrond running there? Use --endpoint or DCRON_ENDPOINT to set another address."),
        ApiError.Timeout => Unreachable(e.Message + " Use --timeout to wait longer."),
        ApiError.Unavailable => new(Primitives.ExitCode.Unreachable, e.Message, e.Details) { Status = e.Status },
        ApiError.NoCredentials =>
            new(Primitives.ExitCode.Refused, e.Message, [.. e.Details, "Set DCRON_TOKEN, or use a context that has a token."]) { Status = e.Status },
        _ => new(Primitives.ExitCode.Refused, e.Message, e.Details) { Status = e.Status },
    };
}
