using System.Text.Json;

namespace Dcron.Core.Documents;

/// <summary>Writes one member of a document, unless it equals its default.</summary>
internal static class JobDocumentWriter
{
    public static void WriteText(Utf8JsonWriter writer, string name, string? value, string? defaultValue = null)
    {
        if (value is not null && value != defaultValue)
            writer.WriteString(name, value);
    }

    public static void WriteTexts(Utf8JsonWriter writer, string name, IEnumerable<string> values)
    {
        if (!values.Any())
            return;
        writer.WriteStartArray(name);
        foreach (var value in values)
            writer.WriteStringValue(value);
        writer.WriteEndArray();
    }

    public static void WriteDuration(Utf8JsonWriter writer, string name, TimeSpan value, TimeSpan defaultValue)
    {
        if (value != defaultValue)
            writer.WriteString(name, DurationText.Format(value));
    }

    public static void WriteMap(Utf8JsonWriter writer, string name, ImmutableSortedDictionary<string, string> map)
    {
        if (map.IsEmpty)
            return;
        writer.WriteStartObject(name);
        foreach (var (key, value) in map)
            writer.WriteString(key, value);
        writer.WriteEndObject();
    }
}
