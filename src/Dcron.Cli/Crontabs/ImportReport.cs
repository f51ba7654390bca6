using Dcron.Cli.Commands;
using Dcron.Cli.Jobs;
using Dcron.Cli.Output;
using Dcron.Core.Work;

namespace Dcron.Cli.Crontabs;

/// <summary>Prints the plan or the results of a crontab import.</summary>
internal static class ImportReport
{
    private const int MaxListedNames = 20;

    /// <param name="orphans">The jobs that would be pruned; null without <c>--prune</c>.</param>
    public static void PrintPlan(Session session, CrontabSet crontabs, IReadOnlyList<JobId>? orphans)
    {
        var now = session.Terminal.Clock.GetUtcNow();
        session.Print(
            json => WritePlan(json, crontabs, orphans, now),
            crontabs.Lines.Select(line => line.PutRequest.Name.Value),
            () =>
            {
                PrintPlan(session.Terminal, crontabs, now);
                foreach (var orphan in orphans ?? [])
                    session.Terminal.Out.WriteLine($"would delete {orphan}");
            }
        );
    }

    /// <param name="deleted">Null without <c>--prune</c>.</param>
    public static void PrintResults(
        Session session,
        CrontabSet crontabs,
        IReadOnlyList<JobPutSender.Result> results,
        IReadOnlyList<JobId> orphans,
        IReadOnlyList<JobId>? deleted
    )
    {
        string[] changes = ["created", "updated", "unchanged"];
        var counts = changes
            .Select(change => (Change: change, Count: results.Count(result => result.ChangeKind == change)))
            .ToList();
        if (deleted is not null)
            counts.Add(("deleted", deleted.Count));
        session.Print(
            json =>
            {
                json.WriteStartObject();
                foreach (var (change, count) in counts)
                    json.WriteNumber(change, count);
                WriteChanges(json, results, deleted ?? []);
                WriteDiagnosticsAndOrphans(json, crontabs, orphans);
                json.WriteEndObject();
            },
            results.Where(result => result.Rejection is null).Select(result => result.PutRequest.Name.Value),
            () =>
            {
                foreach (var name in deleted ?? [])
                    session.Terminal.Out.WriteLine($"deleted {name}");
                session.Terminal.Out.WriteLine(string.Join(", ", counts.Select(each => $"{each.Count} {each.Change}")));
            }
        );
    }

    /// <summary>Lists the imported jobs that a later <c>--prune</c> of this crontab would not delete.</summary>
    public static void WarnOfUnownedJobs(Terminal terminal, IReadOnlyDictionary<JobId, string?> sources)
    {
        foreach (var group in sources.OrderBy(job => job.Key).GroupBy(job => job.Value, job => job.Key))
        {
            terminal.PrintNote(
                group.Key is null
                    ? $"These jobs have no recorded source, so --prune never deletes them: {FormatNames([.. group])}. Use --adopt to record this crontab."
                    : $"These jobs are shared with {group.Key}, which created them and can prune them: {FormatNames([.. group])}. "
                        + "Use --prefix for separate jobs, or --adopt to take them over."
            );
        }
    }

    public static string FormatNames<T>(IReadOnlyList<T> names) =>
        NameList.Summarize([.. names.Select(name => $"{name}")], MaxListedNames);

    /// <summary>Writes the JSON property <c>notes</c>.</summary>
    public static void WriteNotes(Utf8JsonWriter json, IEnumerable<CrontabNote> notes) =>
        WriteNotes(json, notes.Select(note => ((string?)null, note)));

    private static void PrintPlan(Terminal terminal, CrontabSet crontabs, DateTimeOffset now)
    {
        string[] headings = ["File", "Line", "Name", "Schedule", "Zone", "Next due", "User", "Command"];
        var first = crontabs.IsMultiFile ? 0 : 1;
        var grid = new Grid(headings[first..]);
        foreach (var (file, parsed, job, _) in crontabs.Lines)
        {
            var work = job.Work as ShellWork;
            object?[] cells =
            [
                file.Name,
                parsed.LineNumber,
                job.Name.Value,
                job.Schedule.Text,
                job.Schedule.TimeZone ?? "UTC",
                FormatNextDue(job, now),
                work?.User,
                work?.Command,
            ];
            grid.AddRow(cells[first..]);
        }

        grid.Print(terminal);
    }

    private static string? FormatNextDue(JobDefinition job, DateTimeOffset now) =>
        job.NextDue(now) is { } next ? Instants.Format(next) : null;

    private static void WritePlan(
        Utf8JsonWriter json,
        CrontabSet crontabs,
        IReadOnlyList<JobId>? orphans,
        DateTimeOffset now
    )
    {
        json.WriteStartObject();
        json.WriteStartArray("jobs");
        foreach (var (file, parsed, job, _) in crontabs.Lines)
        {
            json.WriteStartObject();
            json.WriteString("file", file.Name);
            json.WriteNumber("line", parsed.LineNumber);
            json.WriteString("nextDue", FormatNextDue(job, now));
            json.WriteStartObject("job");
            JobDocument.Write(json, job);
            json.WriteEndObject();
            json.WriteEndObject();
        }

        json.WriteEndArray();
        WriteDiagnosticsAndOrphans(json, crontabs, orphans);
        json.WriteEndObject();
    }

    private static void WriteChanges(
        Utf8JsonWriter json,
        IReadOnlyList<JobPutSender.Result> results,
        IReadOnlyList<JobId> deleted
    )
    {
        var changes = results.Select(result =>
            (result.PutRequest.Name, Change: result.Rejection is null ? result.ChangeKind : "refused")
        );
        json.WriteStartArray("jobs");
        foreach (var (name, change) in changes.Concat(deleted.Select(job => (Name: job, Change: "deleted"))))
        {
            json.WriteStartObject();
            json.WriteString("name", name.Value);
            json.WriteString("change", change);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static void WriteDiagnosticsAndOrphans(
        Utf8JsonWriter json,
        CrontabSet crontabs,
        IReadOnlyList<JobId>? orphans
    )
    {
        WriteNotes(json, crontabs.Files.SelectMany(file => file.Notes.Select(note => ((string?)file.Name, note))));
        json.WriteStartArray("skipped");
        foreach (var (file, reason) in crontabs.SkippedFiles)
        {
            json.WriteStartObject();
            json.WriteString("file", file);
            json.WriteString("reason", reason);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        WriteStringArray(json, "unreadable", crontabs.ReadErrors);
        if (orphans is not null)
            WriteStringArray(json, "orphans", orphans.Select(name => name.Value));
    }

    private static void WriteStringArray(Utf8JsonWriter json, string member, IEnumerable<string> texts)
    {
        json.WriteStartArray(member);
        foreach (var text in texts)
            json.WriteStringValue(text);
        json.WriteEndArray();
    }

    private static void WriteNotes(Utf8JsonWriter json, IEnumerable<(string? File, CrontabNote Note)> notes)
    {
        json.WriteStartArray("notes");
        foreach (var (file, note) in notes)
        {
            json.WriteStartObject();
            if (file is not null)
                json.WriteString("file", file);
            json.WriteNumber("line", note.LineNumber);
            json.WriteString("severity", note.Severity == CrontabSeverity.Error ? "error" : "warning");
            json.WriteString("message", note.Message);
            json.WriteString("text", note.SourceText);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
