using Dcron.Contracts.Responses;

namespace Dcron.Cli.Executions;

/// <summary>How an attempt is put in words.</summary>
internal static class AttemptText
{
    /// <summary>How it ended; while it has not, where it stands.</summary>
    public static string Outcome(AttemptResponse attempt) => attempt.Outcome is { Length: > 0 } outcome ? outcome : attempt.State;

    /// <summary>Without what is below a second, which a table has no room for.</summary>
    public static string Started(AttemptResponse attempt) => attempt.StartedAt is { } time ? Instants.Text(time) : "";

    public static string Who(AttemptResponse attempt) => $"{attempt.Node}, attempt {attempt.Number}";

    public static string Cpu(AttemptResponse attempt) => attempt.CpuMs is { } millis ? $"{millis / 1000.0:0.###}s" : "";

    public static string Memory(AttemptResponse attempt) => attempt.PeakMemoryBytes is { } bytes ? $"{(double)bytes / (1 << 20):0.#}MiB" : "";

    /// <summary>From start to end, as <c>1.25 s</c>; empty while that is not known.</summary>
    public static string Took(AttemptResponse attempt) =>
        attempt.StartedAt is { } started && attempt.FinishedAt is { } finished ? $"{Math.Max(0, (finished - started).TotalSeconds):0.###}s" : "";
}
