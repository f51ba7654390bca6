using Dcron.Core.Calendars;

namespace Dcron.Ui.Calendars;

/// <summary>The raw form values of a calendar being edited, validated with the server's rules.</summary>
public sealed class CalendarDraft
{
    /// <summary>The calendar's JSON when editing began, used to detect concurrent changes.</summary>
    public string BegunAs { get; set; } = "";

    public string Description { get; set; } = "";

    public string Zone { get; set; } = "";

    public ISet<DateOnly> Dates { get; set; } = new HashSet<DateOnly>();

    /// <summary>Comma-separated days that recur every year.</summary>
    public string Yearly { get; set; } = "";

    public ISet<DayOfWeek> Weekly { get; init; } = new HashSet<DayOfWeek>();

    public IList<WindowDraft> Windows { get; init; } = [];

    public bool IsBlackout { get; set; }

    /// <summary>The labels of the jobs that a blackout applies to, one per line.</summary>
    public string Labels { get; set; } = "";

    public static CalendarDraft From(CalendarDefinition calendar) =>
        new()
        {
            BegunAs = CalendarDocument.ToJson(calendar),
            Description = calendar.Description,
            Zone = calendar.TimeZone ?? "",
            Dates = calendar.Dates.ToHashSet(),
            Yearly = string.Join(", ", calendar.Yearly),
            Weekly = calendar.Weekly.ToHashSet(),
            Windows =
            [
                .. calendar.Windows.Select(window => new WindowDraft
                {
                    Start = window.Start.Text,
                    Duration = DurationText.Format(window.Duration),
                    Zone = window.Start.TimeZone == calendar.TimeZone ? "" : window.Start.TimeZone ?? "UTC",
                }),
            ],
            IsBlackout = calendar.Blackout is not null,
            Labels = string.Join(
                '\n',
                calendar.Blackout?.Labels.Select(label => new JobLabel(label.Key, label.Value)) ?? []
            ),
        };

    public void ToggleDate(DateOnly day) => _ = Dates.Remove(day) || Dates.Add(day);

    public void ToggleWeekday(DayOfWeek day) => _ = Weekly.Remove(day) || Weekly.Add(day);

    /// <summary>Returns null if validation fails.</summary>
    public CalendarDefinition? ToDefinition(CalendarId name, out IReadOnlyList<Problem> problems)
    {
        var labels = new JsonObject();
        var wrong = new List<Problem>();
        foreach (var line in SplitAndTrim(IsBlackout ? Labels : "", '\n'))
        {
            if (!JobLabel.TryParse(line, out var label))
                wrong.Add(new Problem("appliesTo", $"'{line}' is not a valid label", "team=billing"));
            else if (!labels.TryAdd(label.Name, label.Value))
                wrong.Add(new Problem("appliesTo", $"label '{label.Name}' is repeated; keep only one line"));
        }

        var document = new JsonObject
        {
            ["description"] = Description,
            ["timezone"] = TrimToNull(Zone),
            ["dates"] = ToArrayOrNull([.. SplitAndTrim(Yearly, ',', ' '), .. Dates.Select(day => $"{day:O}")]),
            ["weekly"] = ToArrayOrNull([.. CalendarDocument.FormatWeekdays(Weekly)]),
            ["windows"] = ToArrayOrNull([.. Windows.Select(ToJson)]),
            ["blackout"] = IsBlackout,
            ["appliesTo"] = labels.Count == 0 ? null : new JsonObject { ["labels"] = labels },
        };
        CalendarDocument.TryRead(JsonElement.Parse(document.ToJsonString()), name, out var calendar, out problems);
        problems = [.. problems, .. wrong];
        return problems.Count == 0 ? calendar : null;
    }

    private static JsonObject ToJson(WindowDraft window) =>
        new()
        {
            ["start"] = TrimToNull(window.Start),
            ["duration"] = TrimToNull(window.Duration),
            ["timezone"] = TrimToNull(window.Zone),
        };

    private static string? TrimToNull(string text) => text.Trim() is { Length: > 0 } said ? said : null;

    private static JsonArray? ToArrayOrNull(JsonNode?[] items) => items.Length == 0 ? null : new JsonArray(items);

    private static string[] SplitAndTrim(string text, params char[] at) =>
        text.Split(at, StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}

/// <summary>The raw form values of a <see cref="CalendarWindow"/>.</summary>
public sealed class WindowDraft
{
    public string Start { get; set; } = "";

    public string Duration { get; set; } = "";

    public string Zone { get; set; } = "";
}
