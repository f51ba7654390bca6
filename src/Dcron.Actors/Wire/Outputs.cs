using Dcron.Actors.Protocol;
using Dcron.Core.Executions;

namespace Dcron.Actors.Wire;

/// <summary>What an attempt writes, from its node to whoever reads it.</summary>
internal static class Outputs
{
    public static Proto.AskOutput ToProto(this AskOutput asked) => new() { Attempt = asked.Attempt.ToProto(), Offset = asked.Offset, Wait = asked.Wait };

    public static AskOutput ToCore(this Proto.AskOutput asked) => new(asked.Attempt.ToCore(), asked.Offset, asked.Wait);

    public static Proto.OutputRead ToProto(this OutputRead read) => new()
    {
        Here = read.Here,
        Ended = read.Ended,
        Written = read.Written,
        Part = read.Part is { } part ? new Proto.OutputPart { Offset = part.Offset, Text = part.Text, Next = part.Next, Skipped = part.Skipped } : null,
    };

    public static OutputRead ToCore(this Proto.OutputRead read) =>
        new(read.Here, read.Ended, read.Written, read.Part is { } part ? new OutputPart(part.Offset, part.Text, part.Next, part.Skipped) : null);
}
