using System.CommandLine;
using System.Text.Json;
using Dcron.Cli.Api;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Calendars;

/// <summary>The commands that only look.</summary>
internal static class CalendarViews
{
    public static Verb List(GlobalOptions options) => new(
        "list",
        "Lists all calendars.",
        "dcron calendar list",
        options,
        (_, session, cancel) =>
            session.PrintListAsync(session.Api.ListAsync("api/calendars", null, cancel, paged: false), "name", calendars => PrintAsync(session.Terminal, calendars)));

    private static async Task PrintAsync(Terminal terminal, IAsyncEnumerable<JsonElement> calendars)
    {
        var grid = new Grid("Name", "Kind", "Zone", "Weekly", "Dates", "Yearly", "Windows", "Description");
        await foreach (var c in calendars)
        {
            grid.Add(
                c.Text("name"), c.Text("blackout") == "True" ? "blackout" : "named", c.Text("timezone"), string.Join(',', c.Items("weekly").Select(day => day.ToString())),
                c.Text("dates"), c.Text("yearly"), c.Text("windows"), c.Text("description"));
        }

        grid.Print(terminal);
    }

    public static Verb Show(GlobalOptions options)
    {
        var name = CalendarName.Argument(options);
        return new Verb(
            "show",
            "Prints a calendar's document, ready to be edited and applied.",
            "dcron calendar show holidays > holidays.json",
            options,
            async (parsed, session, cancel) =>
            {
                var calendar = await session.Api.GetAsync(CalendarName.Path(parsed.GetRequiredValue(name)), cancel);
                session.Print(calendar, [calendar.Text("name")], () => JsonOutput.Print(session.Terminal, calendar));
            })
        { name };
    }

    public static Verb Preview(GlobalOptions options)
    {
        var name = CalendarName.Argument(options);
        var from = new Option<string?>("--from") { Description = "The first day; today when left out.", HelpName = "TIME" };
        var to = new Option<string?>("--to") { Description = "The last one; a year later when left out.", HelpName = "TIME" };
        var zone = new Option<string?>("--timezone") { Description = "Whose days, for a calendar without a zone of its own; UTC when left out.", HelpName = "ZONE" };
        return new Verb(
            "preview",
            "Lists the days and windows that a calendar excludes.",
            "dcron calendar preview holidays --from 2027-01-01T00:00:00Z",
            options,
            async (parsed, session, cancel) =>
            {
                var (begin, end) = (TimeText.Of(parsed, from, session.Terminal), TimeText.Of(parsed, to, session.Terminal));
                var query = Query.Of(("from", begin), ("to", end), ("timezone", parsed.GetValue(zone)));
                var preview = await session.Api.GetAsync(CalendarName.Path(parsed.GetRequiredValue(name)) + "/preview" + query, cancel);
                session.Print(preview, preview.Items("days").Select(day => day.Text("day")), () => Print(session.Terminal, preview));
            })
        { name, from, to, zone };
    }

    private static void Print(Terminal terminal, JsonElement preview)
    {
        foreach (var day in preview.Items("days")) terminal.Out.WriteLine($"{day.Text("day")}  {day.Text("reason")}");
        foreach (var window in preview.Items("windows")) terminal.Out.WriteLine($"{window.Text("start")} to {window.Text("end")}");
        if (!preview.Items("days").Any() && !preview.Items("windows").Any()) terminal.Note("Nothing is excluded in that time.");
        else if (preview.Items("days").Any()) terminal.Note($"Days are those of {preview.Text("timezone")}.");
    }
}
