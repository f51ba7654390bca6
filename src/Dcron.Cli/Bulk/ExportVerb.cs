using System.CommandLine;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Dcron.Cli.Api;
using Dcron.Cli.Commands;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Bulk;

/// <summary>Writes the documents of all jobs, as <see cref="ImportVerb"/> and <c>job apply</c> read them.</summary>
internal static class ExportVerb
{
    public static Verb Build(GlobalOptions options)
    {
        var owner = new Option<string?>("--owner") { Description = "Only jobs with the label owner=NAME.", HelpName = "NAME" };
        var full = new Option<bool>("--full") { Description = "Also the calendars, and which jobs are paused. An earlier release cannot import that." };
        return new Verb(
            "export",
            "Writes the documents of all jobs, one a line, in order of name; with --output yaml for people to edit.",
            "dcron export > jobs.ndjson",
            options,
            async (parsed, session, cancel) =>
            {
                var count = 0;
                var terminal = session.Terminal;
                // Whoever sees the jobs themselves needs no count.
                var counts = terminal is { ErrorIsTerminal: true, OutIsTerminal: false };
                var jobs = ReadAsync(session, Query.Of(("owner", parsed.GetValue(owner)), ("full", parsed.GetValue(full) ? "true" : null)), job => ShowCount(job ? ++count : count), cancel);
                await session.PrintListAsync(jobs, "name", async documents =>
                {
                    await foreach (var document in documents) terminal.Out.WriteLine(document.GetRawText());
                });
                terminal.Note((counts ? "\r" : "") + (count == 1 ? "1 job" : $"{count} jobs"));

                void ShowCount(int sofar)
                {
                    if (counts && sofar % 1000 == 0) terminal.Error.Write($"\r{sofar} jobs");
                }
            })
        { owner, full };
    }

    private static async IAsyncEnumerable<JsonElement> ReadAsync(Session session, string query, Action<bool> onEach, [EnumeratorCancellation] CancellationToken cancel)
    {
        using var response = await session.Api.OpenAsync("api/jobs:export" + query, cancel);
        if (response.Headers.TryGetValues("X-Dcron-Note", out var notes))
            foreach (var note in notes) session.Terminal.Note(note);
        using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(cancel));
        while (await LineAsync(lines, cancel) is { } line)
        {
            if (line.Length == 0) continue;
            var document = JsonElement.Parse(line);
            onEach(document.Member("calendar") is null);
            yield return document;
        }
    }

    private static async Task<string?> LineAsync(StreamReader lines, CancellationToken cancel)
    {
        try
        {
            return await lines.ReadLineAsync(cancel);
        }
        catch (Exception e) when (e is IOException or HttpRequestException)
        {
            throw Failure.Unreachable("The connection broke before the last job came: what was written is not complete.");
        }
    }
}
