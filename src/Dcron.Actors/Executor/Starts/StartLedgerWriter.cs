using System.Buffers.Text;

namespace Dcron.Actors.Executor.Starts;

/// <summary>Buffers the lines that <see cref="StartLedgerParser"/> parses. It avoids string allocations, because
/// thousands of due attempts may be waiting for it.</summary>
internal sealed class StartLedgerWriter
{
    private const int MaxDigits = 20;

    private readonly ArrayBufferWriter<byte> buffer = new();

    // The encoded part of the attempt id after the job name. Attempts due together share it.
    private (AttemptId Of, byte[] Text) cachedIdSuffix = (default, []);

    public ReadOnlySpan<byte> WrittenBytes => buffer.WrittenSpan;

    public void Clear() => buffer.ResetWrittenCount();

    /// <summary>Writes the header with which a process begins its entries.</summary>
    public void WriteProcessHeader(Incarnation process, string boot) => Add($"N\t{process}\t{boot}\n");

    /// <summary>Writes the start time of the attempts that follow.</summary>
    public void WriteStartTime(DateTimeOffset at) => Add("T"u8).AddField(at.ToUnixTimeMilliseconds()).Add("\n"u8);

    /// <summary>Writes that an attempt is about to start.</summary>
    public void WriteStart(AttemptId id, Trigger trigger, long revision, HistoryPolicy keep) =>
        Add("S\t"u8)
            .Add(id)
            .AddField((int)trigger)
            .AddField(revision)
            .AddField(keep.Keep)
            .AddField((long?)keep.MaxAge?.TotalMilliseconds)
            .Add("\n"u8);

    public void WriteProcessId(AttemptId id, ProcessIdentity process) =>
        Add("P\t"u8).Add(id).AddField(process.Pid).AddField(process.StartTicks).Add("\n"u8);

    public void WriteResult(AttemptId id, AttemptResult result) =>
        Add("E\t"u8)
            .Add(id)
            .AddField((int)result.Outcome)
            .AddField(result.ExitCode)
            .AddField(result.FinishedAt.ToUnixTimeMilliseconds())
            .Add("\t"u8)
            .Add(Uri.EscapeDataString(result.Reason))
            .Add("\n"u8);

    /// <summary>Writes that the scheduler and the history have acknowledged an attempt.</summary>
    public void WriteSettled(AttemptId id) => Add("A\t"u8).Add(id).Add("\n"u8);

    private StartLedgerWriter Add(AttemptId id)
    {
        var nameless = id with { Execution = id.Execution with { Job = default } };
        if (nameless != cachedIdSuffix.Of)
            cachedIdSuffix = (nameless, Encoding.UTF8.GetBytes(nameless.ToString()));
        return Add(id.Execution.Job.Value).Add(cachedIdSuffix.Text);
    }

    private StartLedgerWriter AddField(long? number)
    {
        if (number is null)
            return Add("\t"u8).Add(StartLedgerParser.NullField);
        var room = buffer.GetSpan(1 + MaxDigits);
        room[0] = (byte)'\t';
        Utf8Formatter.TryFormat(number.Value, room[1..], out var digits);
        buffer.Advance(1 + digits);
        return this;
    }

    private StartLedgerWriter Add(string text)
    {
        buffer.Advance(Encoding.UTF8.GetBytes(text, buffer.GetSpan(3 * text.Length)));
        return this;
    }

    private StartLedgerWriter Add(ReadOnlySpan<byte> text)
    {
        text.CopyTo(buffer.GetSpan(text.Length));
        buffer.Advance(text.Length);
        return this;
    }
}
