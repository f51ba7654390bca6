using Dcron.Core.Calendars;

namespace Dcron.Core.Documents;

/// <summary>Reads and writes calendars as JSON, as strictly as job documents.</summary>
public static class CalendarDocument
{
    /// <summary>
    /// Reads a document and reports all of its problems at once. After the first 100, they are only counted.
    /// </summary>
    /// <param name="nameFromUrl">The calendar's name from the request URL. If null, the document must contain a
    /// name.</param>
    /// <returns>True if the document is valid.</returns>
    public static bool TryRead(
        JsonElement root,
        CalendarId? nameFromUrl,
        [NotNullWhen(true)] out CalendarDefinition? definition,
        out IReadOnlyList<Problem> problems
    )
    {
        const string example = """{"dates": ["2026-12-25", "01-01"], "weekly": ["sat", "sun"]}""";
        var read = JsonObjectReader.ReadDocument(root, example, ReadCalendar, out problems);
        definition = problems.Count == 0 ? read : null;
        return definition is not null;

        CalendarDefinition? ReadCalendar(JsonObjectReader json) => CalendarDocumentReader.Read(json, nameFromUrl);
    }

    /// <summary>
    /// Writes the document's members into the open object of <paramref name="writer"/>, omitting default values.
    /// </summary>
    public static void Write(Utf8JsonWriter writer, CalendarDefinition calendar)
    {
        writer.WriteString("name", calendar.Name.Value);
        if (calendar.Description.Length > 0)
            writer.WriteString("description", calendar.Description);
        if (calendar.TimeZone is { } zone)
            writer.WriteString("timezone", zone);
        var dates = calendar.Dates.Select(CalendarDocumentReader.FormatDate);
        WriteArray(writer, "dates", [.. calendar.Yearly.Select(y => y.ToString()), .. dates]);
        WriteArray(writer, "weekly", [.. FormatWeekdays(calendar.Weekly)]);
        WriteWindows(writer, calendar);
        if (calendar.Blackout is not { } blackout)
            return;
        writer.WriteBoolean("blackout", true);
        if (blackout.Labels.IsEmpty)
            return;
        writer.WriteStartObject("appliesTo");
        writer.WriteStartObject("labels");
        foreach (var (name, value) in blackout.Labels)
            writer.WriteString(name, value);
        writer.WriteEndObject();
        writer.WriteEndObject();
    }

    /// <summary>The weekday names as used in documents, Monday first.</summary>
    public static IEnumerable<string> FormatWeekdays(IEnumerable<DayOfWeek> days) =>
        days.OrderBy(day => ((int)day + 6) % 7).Select(CalendarDocumentReader.WeekdayNames.Format);

    /// <summary>The whole document, on one line.</summary>
    public static string ToJson(CalendarDefinition calendar)
    {
        var buffer = new ArrayBufferWriter<byte>(512);
        using (var writer = new Utf8JsonWriter(buffer, JobDocument.WriterOptions))
        {
            writer.WriteStartObject();
            Write(writer, calendar);
            writer.WriteEndObject();
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    private static void WriteWindows(Utf8JsonWriter writer, CalendarDefinition calendar)
    {
        if (calendar.Windows.IsEmpty)
            return;
        writer.WriteStartArray("windows");
        foreach (var window in calendar.Windows)
        {
            writer.WriteStartObject();
            writer.WriteString("start", window.Start.Text);
            writer.WriteString("duration", DurationText.Format(window.Duration));
            if (window.Start.TimeZone != calendar.TimeZone)
                writer.WriteString("timezone", window.Start.TimeZone ?? "UTC");
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
    }

    private static void WriteArray(Utf8JsonWriter writer, string name, IReadOnlyList<string> texts)
    {
        if (texts.Count == 0)
            return;
        writer.WriteStartArray(name);
        foreach (var text in texts)
            writer.WriteStringValue(text);
        writer.WriteEndArray();
    }
}
