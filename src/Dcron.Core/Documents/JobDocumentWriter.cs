using System.Collections.Immutable;
using System.Text.Json;

namespace Dcron.Core.Documents;

/// <summary>Writes one member of a document, unless it equals its default.</summary>
internal static class JobDocumentWriter
{
    public static void Text(Utf8JsonWriter writer, string name, string? value, string? plain = null)
    {
        if (value is not null && value != plain) writer.WriteString(name, value);
    }

    public static void Texts(Utf8JsonWriter writer, string name, IEnumerable<string> values)
    {
        if (!values.Any()) return;
        writer.WriteStartArray(name);
        foreach (var value in values) writer.WriteStringValue(value);
        writer.WriteEndArray();
    }

    public static void Duration(Utf8JsonWriter writer, string name, TimeSpan value, TimeSpan plain)
    {
        if (value != plain) writer.WriteString(name, DurationText.Format(value));
    }

    public static void Map(Utf8JsonWriter writer, string name, ImmutableSortedDictionary<string, string> map)
    {
        if (map.IsEmpty) return;
        writer.WriteStartObject(name);
        foreach (var (key, value) in map) writer.WriteString(key, value);
        writer.WriteEndObject();
    }
}
