using Google.Protobuf;

namespace Dcron.Actors.Wire;

/// <summary>Serializes an attempt for its shim to hand to the node's next process, of any release.</summary>
internal static class AttemptContext
{
    /// <summary>Omits the command, input and variables, because an adopted attempt is never started again.</summary>
    public static byte[] Encode(ArmedAttempt attempt) => (
            attempt with
            {
                Work = new ShellWork { Command = "", User = (attempt.Work as ShellWork)?.User },
            }
        ).ToProto().ToByteArray();

    public static ArmedAttempt Decode(ReadOnlyMemory<byte> context) =>
        WireMapper.ToCore(Proto.ArmedAttempt.Parser.ParseFrom(context.Span));
}
