using Google.Protobuf;

namespace Dcron.Actors.Wire;

/// <summary>
/// Serializes an attempt for a shim, which keeps it for the node's next process. That process may be of another
/// release.
/// </summary>
internal static class AttemptContext
{
    /// <summary>Omits the command, its input and its variables, since it is never started again.</summary>
    public static byte[] Encode(ArmedAttempt attempt) => (
            attempt with
            {
                Work = new ShellWork { Command = "", User = (attempt.Work as ShellWork)?.User },
            }
        ).ToProto().ToByteArray();

    public static ArmedAttempt Decode(ReadOnlyMemory<byte> context) =>
        WireMapper.ToCore(Proto.ArmedAttempt.Parser.ParseFrom(context.Span));
}
