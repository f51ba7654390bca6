using System.Globalization;

namespace Dcron.Chaos.Workload;

/// <summary>
/// A line that an attempt wrote independently of Dcron, with wall-clock times. This is the ground truth for what ran.
/// </summary>
/// <param name="IsStart">True for the attempt's start line, false for its end line.</param>
/// <param name="Edition">The edition of the job definition that the command was launched with.</param>
/// <param name="ProcessCreatedAt">When the kernel created the attempt's process.</param>
/// <param name="At">When the attempt wrote the line.</param>
internal sealed record LedgerLine(
    string Execution,
    string Node,
    int Attempt,
    int Edition,
    int ProcessId,
    bool IsStart,
    DateTimeOffset ProcessCreatedAt,
    DateTimeOffset At
)
{
    public string Job => ExecutionName.GetJob(Execution);

    public DateTimeOffset Due => ExecutionName.GetDueTime(Execution);

    /// <summary>Whether a schedule triggered the run, directly or through an upstream job. False for a manual
    /// run.</summary>
    public bool IsScheduled => ExecutionName.IsScheduled(Execution);

    public override string ToString() =>
        $"{At:HH:mm:ss.fff} {Execution} {Node} attempt {Attempt} edition {Edition} pid {ProcessId} {(IsStart ? "start" : "end")} (process made {ProcessCreatedAt:HH:mm:ss.fff})";

    /// <exception cref="FormatException">The line is not in the format that the command of a <see cref="ChaosJob"/>
    /// writes.</exception>
    public static LedgerLine Parse(string line, DateTimeOffset boot)
    {
        var parts = line.Split(' ');
        if (parts.Length != 8 || parts[5] is not ("start" or "end"))
            throw new FormatException($"The ledger has a broken line: '{line}'.");
        return new LedgerLine(
            parts[0],
            parts[1],
            int.Parse(parts[2]),
            int.Parse(parts[3]),
            int.Parse(parts[4]),
            parts[5] == "start",
            boot.AddMilliseconds(10 * long.Parse(parts[6])),
            boot.AddSeconds(double.Parse(parts[7], CultureInfo.InvariantCulture))
        );
    }
}

/// <summary>Formats and parses execution IDs such as <c>job.20261124T070000Z</c>. A manual run has a suffix as a third
/// part.</summary>
internal static class ExecutionName
{
    public static string Format(string job, DateTimeOffset due) => $"{job}.{due.UtcDateTime:yyyyMMdd'T'HHmmss'Z'}";

    public static string GetJob(string execution) => execution[..execution.IndexOf('.', StringComparison.Ordinal)];

    /// <summary>The due time and any suffix. A dependent job's execution inherits both from its upstream
    /// execution.</summary>
    public static string GetDueAndSuffix(string execution) =>
        execution[(execution.IndexOf('.', StringComparison.Ordinal) + 1)..];

    public static bool IsScheduled(string execution) => execution.Count(c => c == '.') == 1;

    /// <summary>The third part, or empty if there is none.</summary>
    public static string GetSuffix(string execution) => execution.Split('.') is [_, _, var suffix] ? suffix : "";

    public static DateTimeOffset GetDueTime(string execution) =>
        DateTimeOffset.ParseExact(
            execution.Split('.')[1],
            "yyyyMMdd'T'HHmmss'Z'",
            CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal
        );
}
