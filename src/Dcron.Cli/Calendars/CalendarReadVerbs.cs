using Dcron.Cli.Commands;
using Dcron.Cli.Output;

namespace Dcron.Cli.Calendars;

internal static class CalendarReadVerbs
{
    public static Verb BuildListVerb(GlobalOptions options) =>
        new("list", "Lists all calendars.", "dcron calendar list", options, async (_, session, cancel) =>
        {
            var calendars = await session.Api.ListCalendarsAsync(cancel);
            await session.PrintListAsync(
                calendars.ToAsyncEnumerable(),
                calendar => calendar.Name,
                () =>
                {
                    var grid = new Grid("Name", "Kind", "Zone", "Weekly", "Dates", "Yearly", "Windows", "Description")
                    {
                        Fit = new("Description", "Zone") { Shortened = ["Weekly"] },
                    };
                    foreach (var c in calendars.Select(calendar => calendar.Value))
                    {
                        var kind = c.Blackout ? "blackout" : "named";
                        var weekly = string.Join(',', c.Weekly);
                        grid.AddRow(c.Name, kind, c.Timezone, weekly, c.Dates, c.Yearly, c.Windows, c.Description);
                    }
                    grid.Print(session.Terminal);
                    return Task.CompletedTask;
                }
            );
        });

    public static Verb BuildShowVerb(GlobalOptions options)
    {
        var name = CalendarName.CreateArgument(options);
        return new Verb(
            "show",
            "Prints a calendar's document, ready to be edited and applied.",
            "dcron calendar show holidays > holidays.json",
            options,
            async (parsed, session, cancel) =>
            {
                var validName = CalendarName.Validate(parsed.GetRequiredValue(name));
                var calendar = await session.Api.GetCalendarAsync(validName, cancel);
                session.Print(calendar, value => [value.Name], _ => JsonOutput.Print(session.Terminal, calendar.Json));
            }
        )
        {
            name,
        };
    }

    public static Verb BuildPreviewVerb(GlobalOptions options)
    {
        var name = CalendarName.CreateArgument(options);
        var from = new Option<string?>("--from")
        {
            Description = "Start of the period. Default: today.",
            HelpName = "TIME",
        };
        var to = new Option<string?>("--to")
        {
            Description = "End of the period. Default: one year after the start.",
            HelpName = "TIME",
        };
        var zone = new Option<string?>("--timezone")
        {
            Description = "Time zone to use if the calendar has none. Default: UTC.",
            HelpName = "ZONE",
        };
        return new Verb(
            "preview",
            "Lists the days and windows that a calendar excludes.",
            "dcron calendar preview holidays --from 2027-01-01T00:00:00Z",
            options,
            async (parsed, session, cancel) =>
            {
                var begin = TimeText.ReadOptionAsRfc3339(parsed, from, session.Terminal);
                var end = TimeText.ReadOptionAsRfc3339(parsed, to, session.Terminal);
                var calendar = CalendarName.Validate(parsed.GetRequiredValue(name));
                var answer = await session.Api.PreviewCalendarAsync(
                    calendar,
                    begin,
                    end,
                    parsed.GetValue(zone),
                    cancel
                );
                session.Print(
                    answer,
                    preview => preview.Days.Select(day => day.Day.ToDisplayText()),
                    preview => PrintPreview(session.Terminal, preview)
                );
            }
        )
        {
            name,
            from,
            to,
            zone,
        };
    }

    private static void PrintPreview(Terminal terminal, CalendarPreviewResponse preview)
    {
        foreach (var day in preview.Days)
            terminal.Out.WriteLine($"{day.Day.ToDisplayText()}  {day.Reason}");
        foreach (var window in preview.Windows)
            terminal.Out.WriteLine($"{window.Start.ToDisplayText()} to {window.End.ToDisplayText()}");
        if (preview is { Days: [], Windows: [] })
            terminal.PrintNote("Nothing is excluded in that period.");
        else if (preview.Days.Count > 0)
            terminal.PrintNote($"Dates are in time zone {preview.Timezone}.");
    }
}
