using System.Globalization;
using System.Numerics;
using Dcron.Core.Connectors;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using static Google.Protobuf.WireFormat;
using FieldType = Google.Protobuf.Reflection.FieldType;

namespace Dcron.Connectors.Protobuf;

/// <summary>Encodes JSON as Protobuf using only a descriptor; Google.Protobuf requires generated types. Errors give the
/// path but not the value, because users who can read a failure reason may not be allowed to read the body.</summary>
internal sealed class JsonToProtobuf(TypeRegistry typeRegistry)
{
    /// <exception cref="ConnectorException"/>
    public byte[] Encode(MessageDescriptor type, JsonElement json, string path)
    {
        // Scalar wrappers are encoded here, because the library parses their unquoted numbers as doubles, which rounds
        // 64-bit integers.
        if (WellKnownTypeRegistry.FindDescriptor(type) is { } known)
            return WellKnownTypeRegistry.IsScalarWrapper(known)
                ? WriteToArray(output => WriteField(output, known.Fields[1], json, path))
                : EncodeWellKnownType(known, json, path);
        if (json.ValueKind != JsonValueKind.Object)
            throw CreateInvalidFieldError(path, "must be an object");
        return type.FullName == WellKnownTypeRegistry.AnyTypeName
            ? EncodeAny(json, path)
            : EncodeFields(type, json.EnumerateObject(), path);
    }

    /// <summary>Accepts the standard and URL-safe alphabets, with optional padding. Null if invalid.</summary>
    public static byte[]? FromBase64(string text)
    {
        var padded = text.Replace('-', '+').Replace('_', '/').PadRight((text.Length + 3) / 4 * 4, '=');
        return Base64Text.Decode(padded);
    }

    private static byte[] EncodeWellKnownType(MessageDescriptor type, JsonElement json, string path)
    {
        try
        {
            return JsonParser.Default.Parse(json.GetRawText(), type).ToByteArray();
        }
        catch (Exception fault) when (fault is InvalidProtocolBufferException or InvalidJsonException)
        {
            throw CreateInvalidFieldError(path, $"must be a {type.FullName}");
        }
    }

    private byte[] EncodeAny(JsonElement json, string path)
    {
        if (json.GetPropertyCount() == 0)
            return [];
        if (
            !json.TryGetProperty(WellKnownTypeRegistry.TypeUrlJsonProperty, out var url)
            || typeRegistry.Find(Any.GetTypeName(url.ToString())) is not { } type
        )
            throw CreateInvalidFieldError(
                $"{path}.{WellKnownTypeRegistry.TypeUrlJsonProperty}",
                "must name a type that the server knows, as type.googleapis.com/package.Message"
            );
        byte[] bytes;
        if (!WellKnownTypeRegistry.UsesValuePropertyInAny(type))
            bytes = EncodeFields(
                type,
                json.EnumerateObject().Where(one => one.Name != WellKnownTypeRegistry.TypeUrlJsonProperty),
                path
            );
        else if (json.TryGetProperty("value", out var value))
            bytes = Encode(type, value, $"{path}.value");
        else
            throw CreateInvalidFieldError($"{path}.value", "is missing");
        return new Any { TypeUrl = url.ToString(), Value = ByteString.CopyFrom(bytes) }.ToByteArray();
    }

    private byte[] EncodeFields(MessageDescriptor type, IEnumerable<JsonProperty> members, string path) =>
        WriteToArray(output =>
        {
            var fields = type.Fields.InDeclarationOrder();
            var given = new Dictionary<IDescriptor, string>();
            foreach (var member in members)
            {
                var at = $"{path}.{member.Name}";
                var field = fields.FirstOrDefault(one => one.JsonName == member.Name || one.Name == member.Name)
                    ?? throw CreateInvalidFieldError(
                        at,
                        $"is no field of {type.FullName}, which has: {string.Join(", ", fields.Select(one => one.JsonName))}"
                    );
                if (member.Value.ValueKind == JsonValueKind.Null && (field.IsRepeated || !AcceptsNull(field)))
                    continue;
                var place = (IDescriptor?)field.ContainingOneof ?? field;
                if (!given.TryAdd(place, member.Name))
                    throw CreateInvalidFieldError(at, $"is given beside {given[place]}; keep one of them");
                if (field.IsMap)
                    WriteMap(output, field, member.Value, at);
                else if (field.IsRepeated)
                    WriteRepeatedField(output, field, member.Value, at);
                else
                    WriteField(output, field, member.Value, at);
            }
        });

    private void WriteMap(CodedOutputStream output, FieldDescriptor field, JsonElement json, string path)
    {
        if (json.ValueKind != JsonValueKind.Object)
            throw CreateInvalidFieldError(path, "must be an object");
        foreach (var member in json.EnumerateObject())
        {
            output.WriteTag(field.FieldNumber, WireType.LengthDelimited);
            var bytes = WriteToArray(entry =>
            {
                var key = JsonSerializer.SerializeToElement(member.Name);
                WriteField(entry, field.MessageType.Fields[1], key, $"each key of {path}");
                WriteField(entry, field.MessageType.Fields[2], member.Value, $"{path}.{member.Name}");
            });
            output.WriteBytes(ByteString.CopyFrom(bytes));
        }
    }

    // Never uses packed encoding: every parser must accept unpacked fields too.
    private void WriteRepeatedField(CodedOutputStream output, FieldDescriptor field, JsonElement json, string path)
    {
        if (json.ValueKind != JsonValueKind.Array)
            throw CreateInvalidFieldError(path, "must be an array");
        foreach (var (index, item) in json.EnumerateArray().Index())
            WriteField(output, field, item, $"{path}[{index}]");
    }

    private void WriteField(CodedOutputStream output, FieldDescriptor field, JsonElement json, string path)
    {
        // Protobuf JSON allows quoted numbers, so numbers are parsed from the value's text.
        var text = json.ToString();
        var isText = json.ValueKind == JsonValueKind.String;
        output.WriteTag(field.FieldNumber, ProtobufToJson.GetWireType(field));
        switch (field.FieldType)
        {
            case FieldType.Message:
                output.WriteBytes(ByteString.CopyFrom(Encode(field.MessageType, json, path)));
                break;
            case FieldType.String:
                output.WriteString(isText ? text : throw CreateInvalidFieldError(path, "must be text"));
                break;
            case FieldType.Bytes:
                var bytes = isText ? FromBase64(text) : null;
                output.WriteBytes(ByteString.CopyFrom(bytes ?? throw CreateInvalidFieldError(path, "must be base64")));
                break;
            case FieldType.Bool:
                if (!bool.TryParse(text, out var flag))
                    throw CreateInvalidFieldError(path, "must be true or false");
                output.WriteBool(flag);
                break;
            case FieldType.Enum:
                var isNull = json.ValueKind == JsonValueKind.Null && AcceptsNull(field);
                output.WriteEnum(isNull ? 0 : ParseEnum(field.EnumType, text, path));
                break;
            case FieldType.Double:
                output.WriteDouble(ParseFloatingPoint<double>(text, path));
                break;
            case FieldType.Float:
                output.WriteFloat(ParseFloatingPoint<float>(text, path));
                break;
            case FieldType.Int32:
                output.WriteInt32(ParseInteger<int>(text, path));
                break;
            case FieldType.Int64:
                output.WriteInt64(ParseInteger<long>(text, path));
                break;
            case FieldType.UInt32:
                output.WriteUInt32(ParseInteger<uint>(text, path));
                break;
            case FieldType.UInt64:
                output.WriteUInt64(ParseInteger<ulong>(text, path));
                break;
            case FieldType.SInt32:
                output.WriteSInt32(ParseInteger<int>(text, path));
                break;
            case FieldType.SInt64:
                output.WriteSInt64(ParseInteger<long>(text, path));
                break;
            case FieldType.Fixed32:
                output.WriteFixed32(ParseInteger<uint>(text, path));
                break;
            case FieldType.Fixed64:
                output.WriteFixed64(ParseInteger<ulong>(text, path));
                break;
            case FieldType.SFixed32:
                output.WriteSFixed32(ParseInteger<int>(text, path));
                break;
            case FieldType.SFixed64:
                output.WriteSFixed64(ParseInteger<long>(text, path));
                break;
            case FieldType.Group:
                WriteGroup(output, field, Encode(field.MessageType, json, path));
                break;
            default:
                throw CreateInvalidFieldError(path, $"has the type {field.FieldType}, which the node cannot encode");
        }
    }

    // A proto2 group or an editions delimited field has an end tag instead of a length.
    private static void WriteGroup(CodedOutputStream output, FieldDescriptor field, byte[] content)
    {
        // WriteRawTag is the library's only public method that writes bytes without a length prefix.
        foreach (var one in content)
            output.WriteRawTag(one);
        output.WriteTag(field.FieldNumber, WireType.EndGroup);
    }

    private static bool AcceptsNull(FieldDescriptor field) =>
        field.FieldType is FieldType.Message or FieldType.Group
            ? field.MessageType.FullName == Value.Descriptor.FullName
            : WellKnownTypeRegistry.IsNullValueEnum(field);

    private static int ParseEnum(EnumDescriptor type, string text, string path)
    {
        if (type.FindValueByName(text) is { } named)
            return named.Number;
        if (int.TryParse(text, out var number))
            return number;
        throw CreateInvalidFieldError(path, $"must be one of {string.Join(", ", type.Values.Select(one => one.Name))}");
    }

    private static T ParseInteger<T>(string text, string path)
        where T : struct, IBinaryInteger<T>, IMinMaxValue<T> =>
        T.TryParse(text, NumberStyles.Float, null, out var number)
            ? number
            : throw CreateInvalidFieldError(path, $"must be a whole number from {T.MinValue} to {T.MaxValue}");

    // An out-of-range value parses as infinity, so infinity is accepted only if spelled out.
    private static T ParseFloatingPoint<T>(string text, string path)
        where T : struct, IFloatingPoint<T>, IMinMaxValue<T> =>
        T.TryParse(text, NumberStyles.Float, null, out var number)
        && (T.IsFinite(number) || text is "NaN" or "Infinity" or "-Infinity")
            ? number
            : throw CreateInvalidFieldError(path, $"must be a number from {T.MinValue} to {T.MaxValue}");

    private static byte[] WriteToArray(Action<CodedOutputStream> write)
    {
        using var bytes = new MemoryStream();
        using (var output = new CodedOutputStream(bytes, bufferSize: 64))
            write(output);
        return bytes.ToArray();
    }

    private static ConnectorException CreateInvalidFieldError(string path, string problem) =>
        new($"not sent: {path} {problem}");
}
