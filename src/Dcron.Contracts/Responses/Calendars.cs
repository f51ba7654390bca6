using System.ComponentModel;
using System.ComponentModel.DataAnnotations;

namespace Dcron.Contracts.Responses;

[Schema("CalendarDocument"), Description("A calendar's document and, after a change, what the change was.")]
public sealed record CalendarResponse(
    [OmitEmpty, AllowedValues("none", "created", "updated")] string? Change,
    [OmitEmpty, Schema("Unreached")] IReadOnlyList<string> Unreached,
    [OmitEmpty, Description("What an import took: days from `from` and before `before`.")] ImportedDates? Imported) : DocumentResponse;

public sealed record ImportedDates(
    int Dates, DateOnly From, DateOnly Before, [Description("Events with a time of day.")] int TimedLeftOut, int CancelledLeftOut);

public sealed record CalendarSummaryResponse(
    string Name,
    string Description,
    string? Timezone,
    int Dates,
    [Description("Days of every year.")] int Yearly,
    IReadOnlyList<string> Weekly,
    int Windows,
    bool Blackout);

public sealed record CalendarPreviewResponse(string Timezone, IReadOnlyList<PreviewDay> Days, IReadOnlyList<PreviewWindow> Windows);

public sealed record PreviewDay(DateOnly Day, string Reason);

public sealed record PreviewWindow(DateTimeOffset Start, DateTimeOffset End);
