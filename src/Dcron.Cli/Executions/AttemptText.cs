namespace Dcron.Cli.Executions;

/// <summary>Formats the fields of an attempt for display.</summary>
internal static class AttemptText
{
    public static string FormatOutcomeOrState(AttemptResponse attempt) =>
        attempt.Outcome is { Length: > 0 } outcome ? outcome : attempt.State;

    /// <summary>The start time, truncated to seconds to fit in a table.</summary>
    public static string FormatStartTime(AttemptResponse attempt) =>
        attempt.StartedAt is { } time ? Instants.Format(time) : "";

    public static string FormatNodeAndNumber(AttemptResponse attempt) =>
        attempt.Node.Length == 0 ? $"attempt {attempt.Number}" : $"{attempt.Node}, attempt {attempt.Number}";

    public static string FormatCpuTime(AttemptResponse attempt) =>
        attempt.CpuMs is { } millis ? $"{millis / 1000.0:0.###}s" : "";

    public static string FormatPeakMemory(AttemptResponse attempt) =>
        attempt.PeakMemoryBytes is { } bytes ? $"{(double)bytes / (1 << 20):0.#}MiB" : "";

    /// <summary>The duration, such as <c>1.25s</c>. Empty until the attempt has finished.</summary>
    public static string FormatDuration(AttemptResponse attempt) =>
        attempt.StartedAt is { } started && attempt.FinishedAt is { } finished
            ? $"{Math.Max(0, (finished - started).TotalSeconds):0.###}s"
            : "";
}
