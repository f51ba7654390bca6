using Dcron.Actors.Protocol;
using Google.Protobuf;

namespace Dcron.Actors.Wire;

/// <summary>Serializes the local planner's files.</summary>
internal static class LocalFileSerializer
{
    public static byte[] Encode(LocalState state) => state.ToProto().ToByteArray();

    public static byte[] Encode(LocalResults results) => results.ToProto().ToByteArray();

    public static int SizeOf(LocalResults results) => results.ToProto().CalculateSize();

    public static LocalState DecodeState(byte[] bytes) => Proto.LocalState.Parser.ParseFrom(bytes).ToCore();

    public static LocalResults DecodeResults(byte[] bytes) => Proto.LocalResults.Parser.ParseFrom(bytes).ToCore();
}
