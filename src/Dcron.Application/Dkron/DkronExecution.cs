using System.Globalization;

namespace Dcron.Application.Dkron;

/// <summary>A Dkron execution, which corresponds to a Dcron attempt.</summary>
/// <param name="FinishedAt">Null while it runs.</param>
/// <param name="Output">Null if it has not been read.</param>
public sealed record DkronExecution(
    ExecutionId ExecutionId,
    string Node,
    int Attempt,
    DateTimeOffset StartedAt,
    DateTimeOffset? FinishedAt,
    bool Success,
    string? Output
)
{
    private const long TicksPerMillisecond = TimeSpan.TicksPerMillisecond;

    private bool IsTruncated { get; init; }

    /// <summary>Dkron's id format: the start time in Unix nanoseconds, and the node.</summary>
    public string Id => string.Create(CultureInfo.InvariantCulture, $"{ToUnixNanoseconds(StartedAt)}-{Node}");

    /// <summary>Shared by all attempts of one Dcron execution. Manual runs within the same second differ in the
    /// sub-second digits.</summary>
    private long GroupId =>
        ToUnixNanoseconds(ExecutionId.Due)
        + (
            string.IsNullOrEmpty(ExecutionId.Suffix)
                ? 0
                : (long)(StableHash.Compute(ExecutionId.Suffix) % 1_000_000_000)
        );

    /// <summary>Returns null for an attempt that is pending or was cancelled before it started. Dkron has no execution
    /// for those.</summary>
    public static DkronExecution? FromAttempt(AttemptView attempt)
    {
        var running = attempt is { State: AttemptState.Running, StartedAt: not null };
        var ended =
            attempt.Result is { Outcome: Outcome.Succeeded or Outcome.Failed or Outcome.TimedOut or Outcome.Lost }
            || attempt is { Result: not null, StartedAt: not null };
        if (!running && !ended)
            return null;

        var success = attempt.Result?.Outcome == Outcome.Succeeded;
        var output = attempt.Output is { } text ? HttpOutput.WithoutStatusLine(text, attempt.Result?.ExitCode) : null;
        if (output is not null && !success && attempt.Reason.Length > 0)
            output = AppendFailureReason(output, attempt.Reason);
        var started = MakeUniqueStartTime(attempt.Id, attempt.ActualOrPlannedStart);
        // The finish time must not precede the start time, which has extra sub-millisecond digits to make the id
        // unique.
        var finished =
            running ? null
            : attempt.Result?.FinishedAt < started ? started
            : attempt.Result?.FinishedAt;
        var id = attempt.Id;
        return new DkronExecution(id.Execution, id.Node, id.Number, started, finished, success, output);
    }

    /// <summary>Returns a copy with only the last bytes of the output.</summary>
    /// <param name="limit">The number of bytes to keep, or null for all.</param>
    public DkronExecution TruncateOutput(int? limit)
    {
        if (limit is not { } most || Output is null || Encoding.UTF8.GetByteCount(Output) <= most)
            return this;
        var bytes = Encoding.UTF8.GetBytes(Output);
        var start = bytes.Length - Math.Max(most, 0);
        // Skip to the start of a UTF-8 character.
        while (start < bytes.Length && (bytes[start] & 0xC0) == 0x80)
            start++;
        return this with { Output = Encoding.UTF8.GetString(bytes.AsSpan(start)), IsTruncated = true };
    }

    /// <param name="zone">The time zone for timestamps, or null for UTC. The zero time is never converted.</param>
    /// <param name="inList">Only list items report whether the output is truncated.</param>
    public void Write(Utf8JsonWriter json, ZoneClock? zone, bool inList)
    {
        json.WriteStartObject();
        json.WriteString("id"u8, Id);
        json.WriteString("job_name"u8, ExecutionId.Job.Value);
        json.WriteString("started_at"u8, GoTime.Format(StartedAt, zone));
        json.WriteString(
            "finished_at"u8,
            FinishedAt is { } finished ? GoTime.Format(finished, zone) : GoTime.ZeroTimeText
        );
        json.WriteBoolean("success"u8, Success);
        if (!string.IsNullOrEmpty(Output))
            json.WriteString("output"u8, Output);
        json.WriteString("node_name"u8, Node);
        json.WriteNumber("group"u8, GroupId);
        json.WriteNumber("attempt"u8, Attempt);
        if (inList)
            json.WriteBoolean("output_truncated"u8, Output is null ? FinishedAt is not null : IsTruncated);
        json.WriteEndObject();
    }

    // Start times have millisecond precision. Hashed sub-millisecond digits keep the ids of two attempts on one node
    // distinct.
    private static DateTimeOffset MakeUniqueStartTime(AttemptId attempt, DateTimeOffset start)
    {
        var salt = StableHash.Compute(attempt.ToString()) % TicksPerMillisecond;
        return new DateTimeOffset(start.UtcTicks - start.UtcTicks % TicksPerMillisecond + (long)salt, TimeSpan.Zero);
    }

    private static long ToUnixNanoseconds(DateTimeOffset time) =>
        (time.UtcTicks - DateTimeOffset.UnixEpoch.Ticks) * 100;

    private static string AppendFailureReason(string output, string reason) =>
        output.Length == 0 || output.EndsWith('\n') ? output + reason : output + "\n" + reason;
}
