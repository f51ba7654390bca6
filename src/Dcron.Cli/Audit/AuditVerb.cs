using System.CommandLine;
using System.Text.Json;
using Dcron.Cli.Api;
using Dcron.Cli.Commands;
using Dcron.Cli.Executions;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Audit;

/// <summary>Who did what.</summary>
internal static class AuditVerb
{
    private const int DefaultLimit = 50;

    public static Verb Build(GlobalOptions options)
    {
        var job = Text("--job", "NAME", "Only of this job. By itself it is for all who see the job; all else takes an administrator.");
        var thing = Text("--thing", "THING", "Only of this thing, such as node/host2, or job/backup for a job that is deleted.");
        var who = Text("--who", "NAME", "Only by the caller of this name, or with the token of this id.");
        var action = Text("--action", "ACTION", "Only this, such as job.put; job is all that is done to jobs.");
        var outcome = Text("--outcome", "OUTCOME", "Only what ended as Done, Unchanged, Failed, Denied or Unknown.");
        var from = Text("--from", "TIME", "Only from this instant on.");
        var to = Text("--to", "TIME", "Only before this instant.");
        var export = Text("--export", "jsonl|csv", "Write all that match, one a line, with their documents.").AcceptOnlyFromAmong("jsonl", "csv");
        var limit = new Option<int?>("--limit", "-n") { Description = $"At most so many; {DefaultLimit} when left out.", HelpName = "N" };
        return new Verb("audit", "Lists who did or tried what, the newest first.", "dcron audit --who deploy --from 24h", options, RunAsync)
        {
            job, thing, who, action, outcome, from, to, export, limit,
        };

        Task RunAsync(ParseResult parsed, Session session, CancellationToken cancel)
        {
            var (most, format, name) = (parsed.GetValue(limit), parsed.GetValue(export), parsed.GetValue(job));
            if (most < 1) throw Failure.WrongCall($"--limit must be at least 1, not {most}.");
            if (format is not null && (most is not null || !session.ForPeople)) throw Failure.WrongCall("--export takes neither --limit nor --output.");
            if (name is not null && parsed.GetValue(thing) is not null) throw Failure.WrongCall("Give --job or --thing, not both.");
            (string, string? Value)[] filters =
            [
                ("who", parsed.GetValue(who)), ("action", parsed.GetValue(action)), ("outcome", parsed.GetValue(outcome)), ("format", format),
                ("from", TimeText.Of(parsed, from, session.Terminal)), ("to", TimeText.Of(parsed, to, session.Terminal)),
            ];
            var query = Query.Of([.. filters, ("thing", name is null ? parsed.GetValue(thing) : $"job/{name}")]);
            if (format is not null) return ExportAsync(session, query, cancel);
            var path = name is not null && filters.All(filter => filter.Value is null) ? $"api/jobs/{Uri.EscapeDataString(name)}/audit" : "api/audit" + query;
            return session.PrintListAsync(session.Api.ListAsync(path, most ?? DefaultLimit, cancel), "id", entries => PrintAsync(session.Terminal, entries));
        }
    }

    private static Option<string?> Text(string name, string help, string description) => new(name) { Description = description, HelpName = help };

    private static async Task ExportAsync(Session session, string query, CancellationToken cancel)
    {
        using var response = await session.Api.OpenAsync("api/audit:export" + query, cancel);
        using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(cancel));
        while (await NextAsync() is { } line) session.Terminal.Out.WriteLine(line);

        async Task<string?> NextAsync()
        {
            try
            {
                return await lines.ReadLineAsync(cancel);
            }
            catch (Exception e) when (e is IOException or HttpRequestException)
            {
                throw Failure.Unreachable("The connection broke before the last entry came: what was written is not complete.");
            }
        }
    }

    private static async Task PrintAsync(Terminal terminal, IAsyncEnumerable<JsonElement> entries)
    {
        var grid = new Grid("At", "Who", "From", "Door", "Action", "Thing", "Outcome", "Detail");
        await foreach (var entry in entries)
        {
            var times = entry.Text("count") is var count and not "1" ? $" ({count} times)" : "";
            grid.Add(
                AttemptText.Second(entry, "at"), entry.Text("who"), entry.Text("address"), entry.Text("door"), entry.Text("action"), entry.Text("thing"),
                entry.Text("outcome") + times, entry.Text("detail"));
        }

        grid.Print(terminal);
    }
}
