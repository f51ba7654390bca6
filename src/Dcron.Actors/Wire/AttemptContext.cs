using Dcron.Core.Executions;
using Dcron.Core.Work;
using Google.Protobuf;

namespace Dcron.Actors.Wire;

/// <summary>An attempt as a shim keeps it for the node's next process, which may be of another release.</summary>
internal static class AttemptContext
{
    /// <summary>Without the command, its input and its variables, since it is never started again.</summary>
    public static byte[] Encode(ArmedAttempt attempt) =>
        (attempt with { Work = new ShellWork { Command = "", User = (attempt.Work as ShellWork)?.User } }).ToProto().ToByteArray();

    public static ArmedAttempt Decode(ReadOnlyMemory<byte> context) => WireMapper.ToCore(Proto.ArmedAttempt.Parser.ParseFrom(context.Span));
}
