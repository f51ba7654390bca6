using Dcron.Application.Errors;
using Dcron.Core.Files;

namespace Dcron.Application.Calendars;

/// <summary>The days to import from an iCalendar file, from 1 January of this year until a number of years from
/// today.</summary>
public sealed record CalendarImport(IcalDates ParsedDates, DateOnly From, DateOnly To)
{
    public const int MaxBytes = 1024 * 1024;
    public const int DefaultYears = 5;
    public const int MaxYears = 10;

    /// <exception cref="RefusalException">The file is unreadable, or has no days in that period.</exception>
    public static CalendarImport Read(byte[] file, int years, TimeProvider clock)
    {
        var today = DateOnly.FromDateTime(clock.GetUtcNow().UtcDateTime);
        var from = new DateOnly(today.Year, 1, 1);
        var to = today.AddYears(years);
        try
        {
            var days = IcalDates.Read(FileText.Decode(file), from, to, out var problem)
                ?? throw RefusalException.ValidationFailed(problem!);
            if (!days.Dates.IsEmpty)
                return new CalendarImport(days, from, to);
            var message =
                $"has no all-day events on or after {from:yyyy-MM-dd} and before {to:yyyy-MM-dd}, so the calendar was "
                + $"not changed (timed events: {days.TimedEventCount}, cancelled: {days.CancelledEventCount})";
            throw RefusalException.ValidationFailed(new Problem("", message));
        }
        catch (UnreadableTextException e)
        {
            throw new RefusalException(ProblemKind.InvalidDocument, $"The file {e.Message}.");
        }
    }
}
