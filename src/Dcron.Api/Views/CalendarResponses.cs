using Dcron.Core.Rules;

namespace Dcron.Api.Views;

internal static class CalendarResponses
{
    public static CalendarResponse ToResponse(this CalendarDefinition calendar) =>
        new(Change: null, Unreached: [], Imported: null)
        {
            WriteDocument = json => CalendarDocument.Write(json, calendar),
        };

    public static CalendarSummaryResponse ToResponse(this CalendarSummary calendar) =>
        new(
            calendar.Name.Value,
            calendar.Description,
            calendar.TimeZone,
            calendar.Dates,
            calendar.Yearly,
            [.. CalendarDocument.FormatWeekdays(calendar.Weekly)],
            calendar.Windows,
            calendar.Blackout
        );

    public static CalendarPreviewResponse ToResponse(this CalendarPreview preview) =>
        new(
            preview.TimeZone,
            [.. preview.ExcludedDays.Select(day => new PreviewDay(day.Day, day.Reason))],
            [.. preview.ExcludedWindows.Select(window => new PreviewWindow(window.Start, window.End))]
        );
}
