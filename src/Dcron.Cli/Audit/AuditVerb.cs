using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Audit;

/// <summary><c>dcron audit</c>: lists or exports the audit log.</summary>
internal static class AuditVerb
{
    private const int DefaultLimit = 50;

    public static Verb Build(GlobalOptions options)
    {
        var job = Text(
            "--job",
            "NAME",
            "Filter by job. Used alone, it needs only read access to the job; other queries need an administrator."
        );
        var thing = Text(
            "--thing",
            "THING",
            "Filter by resource, such as node/host2, or job/backup for a deleted job."
        );
        var who = Text("--who", "NAME", "Filter by caller name or token ID.");
        var action = Text("--action", "ACTION", "Filter by action, such as job.put. 'job' matches all job actions.");
        var outcome = Text("--outcome", "OUTCOME", "Filter by outcome: Done, Unchanged, Failed, Denied or Unknown.");
        var from = Text("--from", "TIME", "Only entries at or after this time.");
        var to = Text("--to", "TIME", "Only entries before this time.");
        var export = Text("--export", "jsonl|csv", "Export all matching entries with their documents, one per line.");
        export.AcceptOnlyFromAmong("jsonl", "csv");
        var limit = new Option<int?>("--limit", "-n")
        {
            Description = $"Maximum number of entries. Default: {DefaultLimit}.",
            HelpName = "N",
        };
        const string description = "Lists audit log entries, newest first.";
        return new Verb("audit", description, "dcron audit --who deploy --from 24h", options, RunAsync)
        {
            job,
            thing,
            who,
            action,
            outcome,
            from,
            to,
            export,
            limit,
        };

        async Task RunAsync(ParseResult parsed, Session session, CancellationToken cancel)
        {
            var most = parsed.GetValue(limit);
            var format = parsed.GetValue(export);
            var name = parsed.GetValue(job);
            if (most < 1)
                throw Failure.CreateUsageError($"--limit must be at least 1, not {most}.");
            if (format is not null && (most is not null || !session.IsHumanReadable))
                throw Failure.CreateUsageError("--export cannot be used with --limit or --output.");
            if (name is not null && parsed.GetValue(thing) is not null)
                throw Failure.CreateUsageError("Specify --job or --thing, not both.");
            name = await JobName.ResolveFilterAsync(name, session, cancel);
            var filter = new AuditFilter(
                parsed.GetValue(who),
                parsed.GetValue(action),
                parsed.GetValue(outcome),
                TimeText.ReadOptionAsRfc3339(parsed, from, session.Terminal),
                TimeText.ReadOptionAsRfc3339(parsed, to, session.Terminal),
                name is null ? parsed.GetValue(thing) : $"job/{name}"
            );
            var entries =
                name?.Trim('.') is { Length: > 0 } && filter == new AuditFilter(Thing: filter.Thing)
                    ? session.Api.ListJobAuditAsync(name, most ?? DefaultLimit, cancel)
                    : session.Api.ListAuditAsync(filter, most ?? DefaultLimit, cancel);
            if (format is not null)
                await ExportAsync(session, filter, format, cancel);
            else
                await session.PrintListAsync(entries, entry => entry.Id, () => PrintAsync(session.Terminal, entries));
        }
    }

    private static Option<string?> Text(string name, string help, string description) =>
        new(name) { Description = description, HelpName = help };

    private static async Task ExportAsync(Session session, AuditFilter filter, string format, CancellationToken cancel)
    {
        await foreach (var line in session.Api.ExportAuditAsync(filter, format, cancel))
            session.Terminal.Out.WriteLine(line);
    }

    private static async Task PrintAsync(Terminal terminal, IAsyncEnumerable<Response<AuditEntryResponse>> entries)
    {
        var grid = new Grid("At", "Who", "From", "Door", "Action", "Thing", "Outcome", "Detail")
        {
            Fit = new("Door", "From", "Detail"),
        };
        await foreach (var entry in entries.Select(item => item.Value))
        {
            var outcome = entry.Outcome + (entry.Count == 1 ? "" : $" ({entry.Count} times)");
            var at = Instants.Format(new DateTimeOffset(entry.At));
            grid.AddRow(at, entry.Who, entry.Address, entry.Door, entry.Action, entry.Thing, outcome, entry.Detail);
        }

        grid.Print(terminal);
    }
}
