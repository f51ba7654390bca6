namespace Dcron.Contracts.Responses;

[Schema("CalendarDocument"), Description("A calendar document. After a change, it also describes the change.")]
public sealed record CalendarResponse(
    [OmitEmpty, AllowedValues("none", "created", "updated")] string? Change,
    [OmitEmpty, Schema("Unreached")] IReadOnlyList<string> Unreached,
    [OmitEmpty, Description("The result of an import, covering `from` (inclusive) to `before` (exclusive).")]
        ImportedDates? Imported
) : DocumentResponse;

public sealed record ImportedDates(
    int Dates,
    DateOnly From,
    DateOnly Before,
    [Description("Skipped events that have a time of day.")] int TimedLeftOut,
    int CancelledLeftOut
);

public sealed record CalendarSummaryResponse(
    string Name,
    string Description,
    string? Timezone,
    int Dates,
    [Description("The number of days that recur every year.")] int Yearly,
    IReadOnlyList<string> Weekly,
    int Windows,
    bool Blackout
);

public sealed record CalendarPreviewResponse(
    string Timezone,
    IReadOnlyList<PreviewDay> Days,
    IReadOnlyList<PreviewWindow> Windows
);

public sealed record PreviewDay(DateOnly Day, string Reason);

public sealed record PreviewWindow(DateTimeOffset Start, DateTimeOffset End);
