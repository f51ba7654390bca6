using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;
using static Google.Protobuf.WireFormat;

namespace Dcron.Connectors.Protobuf;

/// <summary>Formats a response as Protobuf JSON, using only its descriptor.</summary>
internal sealed class ProtobufToJson(TypeRegistry typeRegistry)
{
    private const int MaxDepth = 30;

    private static readonly JsonSerializerOptions RelaxedEscapingOptions = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public static WireType GetWireType(FieldDescriptor field) =>
        field.FieldType switch
        {
            FieldType.Message or FieldType.String or FieldType.Bytes => WireType.LengthDelimited,
            FieldType.Double or FieldType.Fixed64 or FieldType.SFixed64 => WireType.Fixed64,
            FieldType.Float or FieldType.Fixed32 or FieldType.SFixed32 => WireType.Fixed32,
            FieldType.Group => WireType.StartGroup,
            _ => WireType.Varint,
        };

    /// <summary>An undecodable response does not fail the attempt: the server has done the work, and its status decides
    /// the outcome.</summary>
    public string Format(MessageDescriptor type, byte[] bytes)
    {
        try
        {
            return Decode(type, ByteString.CopyFrom(bytes), 0)?.ToJsonString(RelaxedEscapingOptions) ?? "null";
        }
        catch (Exception e)
            when (e is InvalidProtocolBufferException or InvalidOperationException or JsonException or ArgumentException
            )
        {
            return $"[{bytes.Length} bytes that cannot be shown as {type.FullName}: {e.Message}]";
        }
    }

    private JsonNode? Decode(MessageDescriptor type, ByteString bytes, int depth)
    {
        if (depth > MaxDepth)
            throw new InvalidOperationException($"It is nested more than {MaxDepth} deep.");
        if (WellKnownTypeRegistry.FindDescriptor(type) is { } known)
            return JsonNode.Parse(JsonFormatter.Default.Format(known.Parser.ParseFrom(bytes)));
        if (type.FullName == WellKnownTypeRegistry.AnyTypeName)
            return DecodeAny(Any.Parser.ParseFrom(bytes), depth);

        var json = new JsonObject();
        using var input = bytes.CreateCodedInput();
        while (input.ReadTag() is not 0 and var tag)
        {
            var field = type.FindFieldByNumber(GetTagFieldNumber(tag));
            var wire = GetTagWireType(tag);
            if (field is { FieldType: FieldType.Group } && wire == WireType.StartGroup)
            {
                var start = (int)input.Position;
                input.SkipLastField();
                var end = (int)input.Position - CodedOutputStream.ComputeTagSize(field.FieldNumber);
                var group = ByteString.CopyFrom(bytes.Span[start..end]);
                AddFieldValue(json, field, Decode(field.MessageType, group, depth + 1));
            }
            else if (field is not null && wire == GetWireType(field))
            {
                AddFieldValue(json, field, ReadFieldValue(input, field, depth));
            }
            else if (field is { IsRepeated: true } && wire == WireType.LengthDelimited)
            {
                using var packed = input.ReadBytes().CreateCodedInput();
                while (!packed.IsAtEnd)
                    AddFieldValue(json, field, ReadFieldValue(packed, field, depth));
            }
            else
            {
                input.SkipLastField();
            }
        }

        return json;
    }

    private JsonObject DecodeAny(Any any, int depth)
    {
        if (any.TypeUrl.Length == 0 && any.Value.IsEmpty)
            return [];
        var type = typeRegistry.Find(Any.GetTypeName(any.TypeUrl));
        var value = type is null ? any.Value.ToBase64() : Decode(type, any.Value, depth + 1);
        var json =
            type is null || WellKnownTypeRegistry.UsesValuePropertyInAny(type)
                ? new JsonObject { ["value"] = value }
                : value!.AsObject();
        json.Insert(0, WellKnownTypeRegistry.TypeUrlJsonProperty, any.TypeUrl);
        return json;
    }

    private void AddFieldValue(JsonObject json, FieldDescriptor field, JsonNode? value)
    {
        if (field.IsMap)
            (json[field.JsonName] ??= new JsonObject())[GetEntryField(1)!.ToString()] = GetEntryField(2);
        else if (field.IsRepeated)
            (json[field.JsonName] ??= new JsonArray()).AsArray().Add(value);
        else
            json[field.JsonName] = value;

        // Returns a map entry's key or value. The entry may omit one that has its default value, which is then obtained
        // by decoding bytes that are all zero.
        JsonNode? GetEntryField(int number)
        {
            var part = field.MessageType.Fields[number];
            return value!.AsObject().TryGetPropertyValue(part.JsonName, out var given)
                ? given?.DeepClone()
                : ReadFieldValue(new CodedInputStream(new byte[8]), part, 0);
        }
    }

    private JsonNode? ReadFieldValue(CodedInputStream input, FieldDescriptor field, int depth) =>
        field.FieldType switch
        {
            FieldType.Message => Decode(field.MessageType, input.ReadBytes(), depth + 1),
            FieldType.String => input.ReadString(),
            FieldType.Bytes => input.ReadBytes().ToBase64(),
            FieldType.Bool => input.ReadBool(),
            FieldType.Enum => EnumToJson(field, input.ReadEnum()),
            FieldType.Double => input.ReadDouble() is var number && double.IsFinite(number)
                ? (JsonNode)number
                : number.ToString(),
            FieldType.Float => input.ReadFloat() is var number && float.IsFinite(number)
                ? (JsonNode)number
                : number.ToString(),
            FieldType.Int32 => input.ReadInt32(),
            FieldType.UInt32 => input.ReadUInt32(),
            FieldType.SInt32 => input.ReadSInt32(),
            FieldType.Fixed32 => input.ReadFixed32(),
            FieldType.SFixed32 => input.ReadSFixed32(),
            FieldType.Int64 => input.ReadInt64().ToString(),
            FieldType.UInt64 => input.ReadUInt64().ToString(),
            FieldType.SInt64 => input.ReadSInt64().ToString(),
            FieldType.Fixed64 => input.ReadFixed64().ToString(),
            FieldType.SFixed64 => input.ReadSFixed64().ToString(),
            _ => throw new InvalidOperationException($"{field.Name} is a group, but was sent with a length."),
        };

    private static JsonNode? EnumToJson(FieldDescriptor field, int number)
    {
        if (WellKnownTypeRegistry.IsNullValueEnum(field))
            return null;
        if (field.EnumType.FindValueByNumber(number) is { } named)
            return named.Name;
        return number;
    }
}
