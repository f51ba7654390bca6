using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.Calendars;

namespace Dcron.Cli.Calendars;

internal static class CalendarWriteVerbs
{
    public static Verb BuildApplyVerb(GlobalOptions options)
    {
        var file = new Option<string>("--file", "-f")
        {
            Description = "JSON or YAML file with one or more calendars, or '-' for standard input.",
            HelpName = "FILE",
            Required = true,
        };
        return new Verb(
            "apply",
            "Creates the calendars in a file, or replaces those of the same name. Applying a file twice changes nothing.",
            "dcron calendar apply -f calendars.yaml",
            options,
            (parsed, session, cancel) => ApplyFileAsync(parsed.GetRequiredValue(file), session, cancel)
        )
        {
            file,
        };
    }

    public static Verb BuildImportVerb(GlobalOptions options)
    {
        var name = CalendarName.CreateArgument(options);
        var file = new Argument<string>("FILE") { Description = "iCalendar (.ics) file, or '-' for standard input." };
        var years = new Option<int>("--years")
        {
            Description = "Years of recurring events to import.",
            HelpName = "N",
            DefaultValueFactory = _ => 5,
        };
        return new Verb(
            "import",
            "Replaces a calendar's dates with the all-day events in an iCalendar file. Creates the calendar if it does not exist.",
            "dcron calendar import holidays bank-holidays.ics",
            options,
            async (parsed, session, cancel) =>
            {
                var calendar = CalendarName.Validate(parsed.GetRequiredValue(name));
                var text = InputFile.ReadText(parsed.GetRequiredValue(file), session.Terminal);
                var answer = await session.Api.ImportCalendarAsync(calendar, text, parsed.GetValue(years), cancel);
                session.Print(answer, _ => [calendar], value => PrintImportResult(session.Terminal, calendar, value));
                UnreachedNodeWarning.PrintIfAny(session.Terminal, answer.Value.Unreached);
            }
        )
        {
            name,
            file,
            years,
        };
    }

    public static Verb BuildDeleteVerb(GlobalOptions options)
    {
        var name = CalendarName.CreateArgument(options);
        var consent = new Confirmation();
        return new Verb(
            "delete",
            "Deletes a calendar that no job uses.",
            "dcron calendar delete holidays",
            options,
            async (parsed, session, cancel) =>
            {
                var calendar = CalendarName.Validate(parsed.GetRequiredValue(name));
                consent.Confirm(parsed, session.Terminal, $"Delete calendar {calendar}?");
                var answer = await session.Api.DeleteCalendarAsync(calendar, cancel);
                session.PrintMessage(answer, calendar, $"deleted {calendar}");
                UnreachedNodeWarning.PrintIfAny(session.Terminal, answer.Value.Unreached);
            }
        )
        {
            name,
            consent.Option,
        };
    }

    // Apply sequentially: each calendar reaches every partition before the next is accepted.
    private static async Task ApplyFileAsync(string file, Session session, CancellationToken cancel)
    {
        var text = InputFile.ReadText(file, session.Terminal);
        var documents = JobFile.Parse(text, InputFile.GetDisplayName(file), "calendar document");
        var answers = new List<Response<CalendarResponse>>();
        foreach (var (name, json) in ToNamedDocuments(documents))
        {
            var answer = await session.Api.PutCalendarAsync(name, json, cancel);
            answers.Add(answer);
            if (session.IsHumanReadable)
                session.Terminal.Out.WriteLine(
                    $"{ValueText.FormatChangeKind(answer.Value.Change)} {answer.Value.Name}"
                );
            UnreachedNodeWarning.PrintIfAny(session.Terminal, answer.Value.Unreached);
        }

        session.PrintArray(answers, answers.Select(answer => answer.Value.Name), _ => { });
    }

    /// <summary>Throws before anything is sent if a name is missing, invalid or duplicated.</summary>
    private static List<(string Name, string Json)> ToNamedDocuments(IReadOnlyList<JobFile.Document> documents)
    {
        var puts = new List<(string, string)>();
        var problems = new List<string>();
        var places = new Dictionary<CalendarId, string>();
        foreach (var (place, json) in documents)
        {
            if (json.ValueKind != JsonValueKind.Object)
                problems.Add($"{place}: a calendar document must be an object with a 'name' field");
            else if (json.FindMember(nameof(CalendarResponse.Name)) is not { } member)
                problems.Add($"{place}: 'name' is required");
            else if (!CalendarId.TryParse(member.GetStringOrNull(), out var name))
                problems.Add(
                    $"{place}: name {member.GetRawText()} is not a valid calendar name: it must be {CalendarId.DescribeNameError(member.GetStringOrNull() ?? "")}"
                );
            else if (!places.TryAdd(name, place))
                problems.Add($"{place}: calendar '{name}' is already defined in {places[name]}");
            else
                puts.Add((name.Value, json.GetRawText()));
        }

        return problems.Count == 0 ? puts : throw Failure.CreateUsageError("nothing was applied", problems);
    }

    private static void PrintImportResult(Terminal terminal, string name, CalendarResponse answer)
    {
        var imported = answer.Imported;
        terminal.Out.WriteLine(
            $"{ValueText.FormatChangeKind(answer.Change)} {name}: {imported?.Dates} dates "
                + $"from {imported?.From.ToDisplayText()} and before {imported?.Before.ToDisplayText()}"
        );
        if (imported is { TimedLeftOut: > 0 and var timed })
            terminal.PrintNote(
                $"Skipped {timed} events that are not all-day events. Use 'windows' in the calendar document to exclude parts of a day."
            );
        if (imported is { CancelledLeftOut: > 0 and var cancelled })
            terminal.PrintNote($"Skipped {cancelled} cancelled events.");
    }
}
