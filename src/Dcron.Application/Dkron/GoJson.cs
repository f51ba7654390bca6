using System.Buffers;
using System.Text.Unicode;

namespace Dcron.Application.Dkron;

/// <summary>Reads JSON as leniently as Go's decoder, which Dkron clients rely on: data after the first value is
/// ignored, invalid UTF-8 becomes U+FFFD, and no content type is required.</summary>
public static class GoJson
{
    public const int MaxBytes = 1024 * 1024;

    private const int MaxDepth = 64;

    /// <exception cref="GoJsonException">The body is not JSON, or is too large.</exception>
    public static async Task<JsonDocument> ReadAsync(Stream body, int maxBytes, CancellationToken cancel)
    {
        var bytes = await ReadAllAsync(body, maxBytes, cancel);
        if (!Utf8.IsValid(bytes))
            bytes = Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(bytes));
        return Parse(bytes);
    }

    /// <exception cref="GoJsonException">The text is not JSON.</exception>
    public static JsonDocument Parse(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Trim(" \t\r\n"u8).IsEmpty)
            throw new GoJsonException("EOF");
        var reader = new Utf8JsonReader(bytes, new JsonReaderOptions { MaxDepth = MaxDepth });
        try
        {
            return JsonDocument.ParseValue(ref reader);
        }
        catch (JsonException e)
        {
            throw new GoJsonException(JsonText.DescribeParseError(e).TrimEnd('.'));
        }
    }

    /// <exception cref="GoJsonException">The string contains an unpaired surrogate.</exception>
    public static string GetString(JsonElement element, string field) =>
        JsonText.DecodeString(element) ?? throw new GoJsonException($"the text of field {field} is not valid Unicode");

    /// <exception cref="GoJsonException">The name contains an unpaired surrogate.</exception>
    public static string GetPropertyName(JsonProperty member) =>
        JsonText.DecodeName(member) ?? throw new GoJsonException("the name of a field is not valid Unicode");

    public static GoJsonException CreateTypeMismatchError(JsonElement element, string field, string goType)
    {
        var kind = element.ValueKind switch
        {
            JsonValueKind.String => "string",
            JsonValueKind.Number => "number" + (goType is "int" or "uint" ? " " + element.GetRawText() : ""),
            JsonValueKind.True or JsonValueKind.False => "bool",
            JsonValueKind.Array => "array",
            _ => "object",
        };
        var target = field.Length == 0 ? "value" : $"struct field Job.{field}";
        return new($"json: cannot unmarshal {kind} into Go {target} of type {goType}");
    }

    private static async Task<byte[]> ReadAllAsync(Stream body, int maxBytes, CancellationToken cancel)
    {
        var buffer = new ArrayBufferWriter<byte>(4096);
        while (await body.ReadAsync(buffer.GetMemory(4096), cancel) is var count and > 0)
        {
            buffer.Advance(count);
            if (buffer.WrittenCount > maxBytes)
                throw new GoJsonException($"the body is larger than {maxBytes} bytes");
        }

        return buffer.WrittenSpan.ToArray();
    }
}

/// <summary>Invalid JSON. The message matches that of Dkron's decoder.</summary>
public sealed class GoJsonException(string message) : Exception(message);
