using System.CommandLine;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Client;
using Dcron.Contracts.Responses;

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
            var filter = new AuditFilter(
                parsed.GetValue(who), parsed.GetValue(action), parsed.GetValue(outcome), TimeText.Of(parsed, from, session.Terminal),
                TimeText.Of(parsed, to, session.Terminal), name is null ? parsed.GetValue(thing) : $"job/{name}");
            if (format is not null) return ExportAsync(session, filter, format, cancel);
            var entries = name?.Trim('.') is { Length: > 0 } && filter == new AuditFilter(Thing: filter.Thing)
                ? session.Api.ListJobAuditAsync(name, most ?? DefaultLimit, cancel)
                : session.Api.ListAuditAsync(filter, most ?? DefaultLimit, cancel);
            return session.PrintListAsync(entries, entry => entry.Id, () => PrintAsync(session.Terminal, entries));
        }
    }

    private static Option<string?> Text(string name, string help, string description) => new(name) { Description = description, HelpName = help };

    private static async Task ExportAsync(Session session, AuditFilter filter, string format, CancellationToken cancel)
    {
        await foreach (var line in session.Api.ExportAuditAsync(filter, format, cancel)) session.Terminal.Out.WriteLine(line);
    }

    private static async Task PrintAsync(Terminal terminal, IAsyncEnumerable<Response<AuditEntryResponse>> entries)
    {
        var grid = new Grid("At", "Who", "From", "Door", "Action", "Thing", "Outcome", "Detail");
        await foreach (var entry in entries.Select(item => item.Value))
        {
            var times = entry.Count == 1 ? "" : $" ({entry.Count} times)";
            var at = Instants.Text(new DateTimeOffset(entry.At));
            grid.Add(at, entry.Who, entry.Address, entry.Door, entry.Action, entry.Thing, entry.Outcome + times, entry.Detail);
        }

        grid.Print(terminal);
    }
}
