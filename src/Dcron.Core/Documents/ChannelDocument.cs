using Dcron.Core.Channels;

namespace Dcron.Core.Documents;

/// <summary>Reads and writes managed channels as JSON. Only the shape is validated here, and problems never quote a
/// value.</summary>
public static class ChannelDocument
{
    private const string Example = """{"type": "slack", "url": "https://hooks.slack.com/services/SECRET"}""";
    private const string SmtpPrefix = "smtp.";
    private const int MaxListItems = 100;

    private static readonly TextRule SingleLineRule = new(ChannelRules.MaxBytesPerChannel, AllowsEmpty: true),
        MultilineRule = SingleLineRule with { AllowsLineBreaks = true };

    /// <summary>The values by <see cref="ChannelField.Name"/>. An empty string or array gives an empty value.</summary>
    public static ImmutableSortedDictionary<string, string> Read(
        JsonElement json,
        out IReadOnlyList<Problem> problems
    ) => JsonObjectReader.ReadDocument(json, Example, ReadValues, out problems) ?? ChannelField.EmptyValues;

    private static ImmutableSortedDictionary<string, string> ReadValues(JsonObjectReader root)
    {
        var values = ChannelField.EmptyValues;
        var smtp = root.ReadObject("smtp", """{"host": "smtp.example.org", "from": "dcron@example.org"}""");
        foreach (var field in ChannelField.All)
            if ((IsSmtpField(field) ? smtp : root) is { } parent && ReadValue(parent, field) is { } value)
                values = values.Add(field.Name, value);
        smtp?.ReportUnknownMembers();
        root.ReportUnknownMembers();
        return values;
    }

    /// <summary>A value that does not fit its field's type is written as a string, which <see cref="Read"/>
    /// rejects.</summary>
    public static JsonElement Write(ImmutableSortedDictionary<string, string> values)
    {
        var buffer = new ArrayBufferWriter<byte>();
        var fields = ChannelField.All.Where(field => values.ContainsKey(field.Name)).ToLookup(IsSmtpField);
        using (var json = new Utf8JsonWriter(buffer))
        {
            json.WriteStartObject();
            foreach (var field in fields[false])
                Write(json, field, values[field.Name]);
            if (fields.Contains(true))
            {
                json.WriteStartObject("smtp");
                foreach (var field in fields[true])
                    Write(json, field, values[field.Name]);
                json.WriteEndObject();
            }

            json.WriteEndObject();
        }

        return JsonElement.Parse(buffer.WrittenSpan);
    }

    private static bool IsSmtpField(ChannelField field) => field.Name.StartsWith(SmtpPrefix, StringComparison.Ordinal);

    private static string GetMemberName(ChannelField field) =>
        IsSmtpField(field) ? field.Name[SmtpPrefix.Length..] : field.Name;

    private static string? ReadValue(JsonObjectReader parent, ChannelField field)
    {
        var name = GetMemberName(field);
        return field.Kind switch
        {
            ChannelFieldKind.Flag => parent.ReadBoolean(name) is { } flag ? (flag ? "on" : "off") : null,
            ChannelFieldKind.Number => parent
                .ReadInteger(name, 0, int.MaxValue, 60)
                ?.ToString(CultureInfo.InvariantCulture),
            ChannelFieldKind.List when parent.HasEmptyArray(name) => "",
            ChannelFieldKind.List => parent.ReadStrings(name, MaxListItems, SingleLineRule, """["a", "b"]""")
                is { } items
                ? string.Join('\n', items.SelectMany(item => ChannelField.SplitItems(item)))
                : null,
            _ => parent.ReadString(name, field.Kind == ChannelFieldKind.Text ? SingleLineRule : MultilineRule),
        };
    }

    private static void Write(Utf8JsonWriter json, ChannelField field, string value)
    {
        json.WritePropertyName(GetMemberName(field));
        switch (field.Kind)
        {
            case ChannelFieldKind.List:
                json.WriteStartArray();
                foreach (var item in ChannelField.SplitItems(value))
                    json.WriteStringValue(item);
                json.WriteEndArray();
                break;
            case ChannelFieldKind.Flag or ChannelFieldKind.Number when value.Length == 0:
                json.WriteNullValue();
                break;
            case ChannelFieldKind.Flag when value is "on" or "true" or "off" or "false":
                json.WriteBooleanValue(value is "on" or "true");
                break;
            case ChannelFieldKind.Number when int.TryParse(value, CultureInfo.InvariantCulture, out var number):
                json.WriteNumberValue(number);
                break;
            default:
                json.WriteStringValue(value);
                break;
        }
    }
}
