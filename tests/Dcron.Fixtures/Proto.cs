using Google.Protobuf;

namespace Dcron.Fixtures;

/// <summary>Reads a Protocol Buffers message by field number, without a schema.</summary>
internal sealed class Proto(byte[] bytes)
{
    public IEnumerable<Proto> GetMessages(int field) =>
        Values(field).Cast<ByteString>().Select(value => new Proto(value.ToByteArray()));

    public Proto GetMessage(int field) => GetMessages(field).SingleOrDefault() ?? new Proto([]);

    public string GetString(int field) => Values(field).Cast<ByteString>().SingleOrDefault()?.ToStringUtf8() ?? "";

    public string GetHex(int field) =>
        Convert.ToHexStringLower((Values(field).Cast<ByteString>().SingleOrDefault() ?? ByteString.Empty).Span);

    public ulong GetNumber(int field) => Values(field).Cast<ulong>().SingleOrDefault();

    private IEnumerable<object> Values(int field)
    {
        using var input = new CodedInputStream(bytes);
        while (input.ReadTag() is not 0 and var tag)
        {
            if (WireFormat.GetTagFieldNumber(tag) != field)
                input.SkipLastField();
            else if (WireFormat.GetTagWireType(tag) == WireFormat.WireType.LengthDelimited)
                yield return input.ReadBytes();
            else
                yield return WireFormat.GetTagWireType(tag) == WireFormat.WireType.Fixed64
                    ? input.ReadFixed64()
                    : input.ReadUInt64();
        }
    }
}
