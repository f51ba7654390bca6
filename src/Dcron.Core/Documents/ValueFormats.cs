namespace Dcron.Core.Documents;

/// <summary>How a field's value is read, validated and written. For a value type, use its nullable form.</summary>
/// <param name="Read">Reads the named member. Returns null if it is absent or invalid.</param>
/// <param name="Write">Writes a value that is not null, without the member's name.</param>
/// <param name="IsEmpty">For collections, which are omitted when empty.</param>
internal sealed record ValueFormat<T>(
    Func<JsonObjectReader, string, T?> Read,
    Action<Utf8JsonWriter, T> Write,
    Func<T, bool>? IsEmpty = null
);

/// <summary>The common formats for <see cref="DocumentFields{T}"/>.</summary>
internal static class ValueFormats
{
    public static readonly TimeSpan OneSecond = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan OneDay = TimeSpan.FromDays(1);

    public static readonly ValueFormat<bool?> Flag = new(
        (json, name) => json.ReadBoolean(name),
        (writer, flag) => writer.WriteBooleanValue(flag!.Value)
    );

    public static readonly ValueFormat<DateTimeOffset?> Instant = FormattedAsString(
        (json, name) => json.ReadInstant(name),
        time => Instants.FormatWithFullPrecision(time)
    );

    public static ValueFormat<int?> Integer(int min, int max, int example) =>
        new(
            (json, name) => json.ReadInteger(name, min, max, example),
            (writer, n) => writer.WriteNumberValue(n!.Value)
        );

    public static ValueFormat<double?> Number(double min, double max, string example) =>
        new((json, name) => json.ReadNumber(name, min, max, example), (writer, n) => writer.WriteNumberValue(n!.Value));

    public static ValueFormat<TimeSpan?> Duration(TimeSpan min, TimeSpan max, string example) =>
        FormattedAsString((json, name) => json.ReadDuration(name, min, max, example), DurationText.Format);

    public static ValueFormat<T?> OneOf<T>(JobDocumentWords<T> words)
        where T : struct, Enum => FormattedAsString((json, name) => json.ReadEnum(name, words), words.Format);

    /// <param name="whyInvalid">A further validation, which returns its error or null.</param>
    public static ValueFormat<string> Text(TextRule rule, Func<string, string?>? whyInvalid = null) =>
        Text(
            (json, name) =>
            {
                var text = json.ReadString(name, rule);
                if (text is not null && whyInvalid?.Invoke(text) is { } error)
                    json.AddProblem(name, error, rule.Example);
                return text;
            }
        );

    public static ValueFormat<string> Text(Func<JsonObjectReader, string, string?> read) =>
        new(read, (writer, text) => writer.WriteStringValue(text));

    /// <summary>A value that is written as a string.</summary>
    public static ValueFormat<T?> FormattedAsString<T>(Func<JsonObjectReader, string, T?> read, Func<T, string> format)
        where T : struct => new(read, (writer, value) => writer.WriteStringValue(format(value!.Value)));

    public static ValueFormat<ImmutableArray<string>?> Strings(int maxCount, TextRule rule, string example) =>
        ArrayOf((json, name) => json.ReadStrings(name, maxCount, rule, example), Text(rule).Write);

    public static ValueFormat<ImmutableArray<T>?> ArrayOf<T>(
        Func<JsonObjectReader, string, ImmutableArray<T>?> read,
        Action<Utf8JsonWriter, T> writeItem
    ) =>
        new(
            read,
            (writer, items) =>
            {
                writer.WriteStartArray();
                foreach (var item in items!.Value)
                    writeItem(writer, item);
                writer.WriteEndArray();
            },
            items => items!.Value.IsDefaultOrEmpty
        );

    public static ValueFormat<ImmutableSortedDictionary<string, string>> Map(
        int maxCount,
        TextRule rule,
        string example,
        Func<string, string?> whyInvalidKey
    ) =>
        new(
            (json, name) => json.ReadMap(name, maxCount, rule, example, whyInvalidKey),
            (writer, map) =>
            {
                writer.WriteStartObject();
                foreach (var (key, value) in map)
                    writer.WriteString(key, value);
                writer.WriteEndObject();
            },
            map => map.IsEmpty
        );
}
