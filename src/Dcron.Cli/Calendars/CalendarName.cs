using Dcron.Cli.Commands;
using Dcron.Cli.Primitives;
using Dcron.Core.Calendars;

namespace Dcron.Cli.Calendars;

internal static class CalendarName
{
    public static Argument<string> CreateArgument(GlobalOptions options) =>
        new Argument<string>("NAME") { Description = "The calendar's name." }.WithSuggestions(
            options,
            async (api, _, cancel) => (await api.ListCalendarsAsync(cancel)).Select(calendar => calendar.Value.Name)
        );

    /// <exception cref="Failure">The name is invalid. Sent unchecked, it could even address a different
    /// URL.</exception>
    public static string Validate(string name) =>
        CalendarId.TryParse(name, out var calendar)
            ? calendar.Value
            : throw Failure.CreateUsageError(
                $"'{name}' is not a valid calendar name: it must be {CalendarId.DescribeNameError(name)}."
            );
}
