using System.Buffers;
using System.Buffers.Text;
using System.Text;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Nodes;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Executor.Starts;

/// <summary>Buffers the lines that <see cref="StartLines"/> parses. It avoids string allocations, because thousands of due attempts may be waiting for it.</summary>
internal sealed class StartWriter
{
    private const int MaxDigits = 20;

    private readonly ArrayBufferWriter<byte> bytes = new();

    // Caches the encoded attempt id after the job name, which attempts that are due together share.
    private (AttemptId Of, byte[] Text) idTail = (default, []);

    public ReadOnlySpan<byte> Written => bytes.WrittenSpan;

    public void Clear() => bytes.ResetWrittenCount();

    /// <summary>Writes the header with which a process begins its entries.</summary>
    public void Process(Incarnation process, string boot) => Add($"N\t{process}\t{boot}\n");

    /// <summary>Writes the start time of the attempts that follow.</summary>
    public void Time(DateTimeOffset at) => Add("T"u8).Field(at.ToUnixTimeMilliseconds()).Add("\n"u8);

    /// <summary>Writes that an attempt is about to start.</summary>
    public void Start(AttemptId id, Trigger trigger, long revision, HistoryPolicy keep) =>
        Add("S\t"u8).Add(id).Field((int)trigger).Field(revision).Field(keep.Keep).Field((long?)keep.MaxAge?.TotalMilliseconds).Add("\n"u8);

    public void Work(AttemptId id, ProcessIdentity process) => Add("P\t"u8).Add(id).Field(process.Pid).Field(process.Started).Add("\n"u8);

    public void End(AttemptId id, AttemptResult result) => Add("E\t"u8).Add(id)
        .Field((int)result.Outcome).Field(result.ExitCode).Field(result.FinishedAt.ToUnixTimeMilliseconds())
        .Add("\t"u8).Add(Uri.EscapeDataString(result.Reason)).Add("\n"u8);

    /// <summary>Writes that the scheduler and the history have acknowledged an attempt.</summary>
    public void Settled(AttemptId id) => Add("A\t"u8).Add(id).Add("\n"u8);

    private StartWriter Add(AttemptId id)
    {
        var nameless = id with { Execution = id.Execution with { Job = default } };
        if (nameless != idTail.Of) idTail = (nameless, Encoding.UTF8.GetBytes(nameless.ToString()));
        return Add(id.Execution.Job.Value).Add(idTail.Text);
    }

    private StartWriter Field(long? number)
    {
        if (number is null) return Add("\t"u8).Add(StartLines.None);
        var room = bytes.GetSpan(1 + MaxDigits);
        room[0] = (byte)'\t';
        Utf8Formatter.TryFormat(number.Value, room[1..], out var digits);
        bytes.Advance(1 + digits);
        return this;
    }

    private StartWriter Add(string text)
    {
        bytes.Advance(Encoding.UTF8.GetBytes(text, bytes.GetSpan(3 * text.Length)));
        return this;
    }

    private StartWriter Add(ReadOnlySpan<byte> text)
    {
        text.CopyTo(bytes.GetSpan(text.Length));
        bytes.Advance(text.Length);
        return this;
    }
}
