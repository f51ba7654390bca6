using System.Collections;
using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Dcron.Contracts.Responses;

/// <summary>The <see cref="JsonSerializer"/> configuration for writing responses.</summary>
public static class ApiJson
{
    internal static readonly JsonSerializerOptions WriteOptions = CreateWriteOptions();

    /// <summary>Returns the type metadata for serializing a response in the server's format.</summary>
    public static JsonTypeInfo<T> Writer<T>() => (JsonTypeInfo<T>)WriteOptions.GetTypeInfo(typeof(T));

    private static JsonSerializerOptions CreateWriteOptions()
    {
        var options = new JsonSerializerOptions
        {
            TypeInfoResolver = ResponseContext.Default.WithAddedModifier(OmitEmptyMembers),
            PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
            // The relaxed encoder keeps shell commands readable. It is safe because responses are never embedded in
            // HTML.
            Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
            Converters = { new TimeConverter() },
        };
        options.MakeReadOnly();
        return options;
    }

    private static void OmitEmptyMembers(JsonTypeInfo type)
    {
        foreach (var member in type.Properties)
        {
            if (member.FindAttribute<OmitEmptyAttribute>() is not { } omit)
                continue;
            if (
                type.Properties.FirstOrDefault(other =>
                    other.Name.Equals(omit.WrittenWithMember, StringComparison.OrdinalIgnoreCase)
                ) is
                { } decisive
            )
                member.ShouldSerialize = (response, _) => decisive.Get!(response) is not null;
            else if (member.IsGetNullable)
                member.ShouldSerialize = (_, value) => value is not null;
            else
                member.ShouldSerialize = (_, value) => value is not (null or false or "" or ICollection { Count: 0 });
        }
    }

    /// <summary>Writes UTC, with milliseconds only if they are non-zero.</summary>
    private sealed class TimeConverter : JsonConverter<DateTimeOffset>
    {
        public override DateTimeOffset Read(
            ref Utf8JsonReader reader,
            Type typeToConvert,
            JsonSerializerOptions options
        ) => reader.GetDateTimeOffset();

        public override void Write(Utf8JsonWriter writer, DateTimeOffset value, JsonSerializerOptions options)
        {
            Span<byte> text = stackalloc byte[32];
            // Truncating the round-trip format is faster than using a custom format.
            value.UtcDateTime.TryFormat(text, out _, "O", CultureInfo.InvariantCulture);
            var end = value.Millisecond == 0 ? "yyyy-MM-ddTHH:mm:ss".Length : "yyyy-MM-ddTHH:mm:ss.fff".Length;
            text[end] = (byte)'Z';
            writer.WriteStringValue(text[..(end + 1)]);
        }
    }
}
