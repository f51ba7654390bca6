using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;

namespace Dcron.Contracts.Client;

/// <summary>Writes small request bodies directly, to avoid the serializer's startup cost.</summary>
internal static class RequestBody
{
    /// <summary>A JSON object without the null members and empty collections. Null if nothing remains.</summary>
    public static StringContent? FromMembers(params (string Name, object? Value)[] members)
    {
        var given = Array.FindAll(members, member =>
            member.Value is not (null or System.Collections.ICollection { Count: 0 })
        );
        if (given.Length == 0)
            return null;
        var buffer = new ArrayBufferWriter<byte>();
        var options = new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
        using (var json = new Utf8JsonWriter(buffer, options))
        {
            json.WriteStartObject();
            foreach (var (name, value) in given)
                WriteMember(json, name, value);
            json.WriteEndObject();
        }

        return FromJson(Encoding.UTF8.GetString(buffer.WrittenSpan));
    }

    public static StringContent FromJson(string text) => new(text, Encoding.UTF8, "application/json");

    private static void WriteMember(Utf8JsonWriter json, string name, object? value)
    {
        switch (value)
        {
            case bool flag:
                json.WriteBoolean(name, flag);
                break;
            case int number:
                json.WriteNumber(name, number);
                break;
            case IEnumerable<string> items:
                json.WriteStartArray(name);
                foreach (var item in items)
                    json.WriteStringValue(item);
                json.WriteEndArray();
                break;
            case IEnumerable<KeyValuePair<string, string>> pairs:
                json.WriteStartObject(name);
                foreach (var pair in pairs)
                    json.WriteString(pair.Key, pair.Value);
                json.WriteEndObject();
                break;
            default:
                json.WriteString(name, (string?)value);
                break;
        }
    }
}
