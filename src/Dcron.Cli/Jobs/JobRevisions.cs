using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Jobs;

internal static class JobRevisions
{
    public static Verb Build(GlobalOptions options)
    {
        var name = JobName.CreateArgument(options);
        var number = new Argument<long?>("revision")
        {
            Description = "Print this revision's job document, which 'dcron job apply' accepts.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        return new Verb(
            "revisions",
            "Lists the earlier revisions of a job, newest first.",
            "dcron job revisions nightly-backup 3 > nightly-backup.json",
            options,
            async (parsed, session, cancel) =>
            {
                var job = parsed.GetRequiredValue(name);
                var resolved = await JobName.ResolveAsync(job, session, cancel);
                var earlier = await session.Api.ListRevisionsAsync(resolved, cancel);
                if (parsed.GetValue(number) is { } wanted)
                    PrintDefinition(session, GetRevisionDocument(job, [.. earlier.Select(one => one.Value)], wanted));
                else
                    session.PrintArray(earlier, earlier.Select(one => $"{one.Value.Revision}"), all =>
                        PrintRevisions(session.Terminal, all)
                    );
            }
        )
        {
            name,
            number,
        };
    }

    private static JsonElement GetRevisionDocument(string job, List<EarlierDefinitionResponse> earlier, long wanted)
    {
        var kept =
            earlier.Count == 0
                ? "The job has no earlier revisions."
                : $"Available revisions: {string.Join(", ", earlier.Select(one => one.Revision))}.";
        return earlier.Find(one => one.Revision == wanted)?.Definition
            ?? throw Failure.CreateRefused($"Revision {wanted} of '{job}' not found. {kept}", []);
    }

    private static void PrintDefinition(Session session, JsonElement definition) =>
        session.Print(definition, [new JobOutline(definition).Name], () =>
            JsonOutput.Print(session.Terminal, definition)
        );

    private static void PrintRevisions(Terminal terminal, List<EarlierDefinitionResponse> earlier)
    {
        var grid = new Grid("Revision", "Until", "Schedule", "Zone");
        foreach (var one in earlier)
        {
            var job = new JobOutline(one.Definition);
            grid.AddRow(one.Revision, one.Until, JobList.FormatSchedule(job), job.Timezone);
        }

        grid.Print(terminal);
        if (earlier.Count == 0)
            terminal.PrintNote("No earlier revisions are recorded.");
    }
}
