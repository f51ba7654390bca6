using System.Buffers;
using System.Buffers.Text;
using System.Text;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Nodes;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Executor.Starts;

/// <summary>Gathers the lines that <see cref="StartLines"/> reads. It makes no strings: thousands that are due together wait for their lines.</summary>
internal sealed class StartWriter
{
    private const int MaxDigits = 20;

    private readonly ArrayBufferWriter<byte> bytes = new();

    // An attempt's id but for its job's name, which stands first: those that are due together have it in common.
    private (AttemptId Of, byte[] Text) idTail = (default, []);

    public ReadOnlySpan<byte> Written => bytes.WrittenSpan;

    public void Clear() => bytes.ResetWrittenCount();

    /// <summary>A process begins to write.</summary>
    public void Process(Incarnation process, string boot) => Add($"N\t{process}\t{boot}\n");

    /// <summary>What follows starts at this time.</summary>
    public void Time(DateTimeOffset at) => Add("T"u8).Field(at.ToUnixTimeMilliseconds()).Add("\n"u8);

    /// <summary>The work of an attempt is about to start.</summary>
    public void Start(AttemptId id, Trigger trigger, long revision, HistoryPolicy keep) =>
        Add("S\t"u8).Add(id).Field((int)trigger).Field(revision).Field(keep.Keep).Field((long?)keep.MaxAge?.TotalMilliseconds).Add("\n"u8);

    public void Work(AttemptId id, ProcessIdentity process) => Add("P\t"u8).Add(id).Field(process.Pid).Field(process.Started).Add("\n"u8);

    public void End(AttemptId id, AttemptResult result) => Add("E\t"u8).Add(id)
        .Field((int)result.Outcome).Field(result.ExitCode).Field(result.FinishedAt.ToUnixTimeMilliseconds())
        .Add("\t"u8).Add(Uri.EscapeDataString(result.Reason)).Add("\n"u8);

    /// <summary>Everybody knows how it ended.</summary>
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
