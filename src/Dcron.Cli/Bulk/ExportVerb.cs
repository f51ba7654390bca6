using Dcron.Cli.Commands;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Bulk;

/// <summary>Exports all job documents in the format that <see cref="ImportVerb"/> and <c>job apply</c> read.</summary>
internal static class ExportVerb
{
    public static Verb Build(GlobalOptions options)
    {
        var owner = new Option<string?>("--owner")
        {
            Description = "Only jobs with the label owner=NAME.",
            HelpName = "NAME",
        };
        var full = new Option<bool>("--full")
        {
            Description = "Include calendars and job pauses. Earlier releases cannot import this format.",
        };
        return new Verb(
            "export",
            "Exports all job definitions as JSON, one per line, sorted by name. Use --output yaml for a format that is easier to edit.",
            "dcron export > jobs.ndjson",
            options,
            async (parsed, session, cancel) =>
            {
                var count = 0;
                var terminal = session.Terminal;
                // No progress count is needed if the jobs are printed to the terminal.
                var showProgress = terminal is { ErrorIsTerminal: true, OutIsTerminal: false };
                var documents = session
                    .Api.ExportJobsAsync(parsed.GetValue(owner), parsed.GetValue(full), terminal.PrintNote, cancel)
                    .Where(line => line.Length > 0)
                    .Select(Read);
                await session.PrintListAsync(
                    documents,
                    document => document,
                    document => new JobOutline(document).Name,
                    async () =>
                    {
                        await foreach (var document in documents)
                            terminal.Out.WriteLine(document.GetRawText());
                    }
                );
                terminal.PrintNote((showProgress ? "\r" : "") + DisplayText.Pluralize(count, "job"));

                JsonElement Read(string line)
                {
                    var document = JsonElement.Parse(line);
                    if (document.FindMember(nameof(AppliedJobResponse.Calendar)) is null)
                        count++;
                    if (showProgress && count % 1000 == 0)
                        terminal.Error.Write($"\r{count} jobs");
                    return document;
                }
            }
        )
        {
            owner,
            full,
        };
    }
}
