using Dcron.Cli.Commands;
using Dcron.Cli.Doctor;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Jobs;

internal static class JobList
{
    public static Verb Build(GlobalOptions options)
    {
        var search = Text("--search", "TEXT", "Filter by text in the name, description, labels or command.");
        var label = Text("--label", "NAME=VALUE", "Filter by label.");
        var state = Text("--state", "STATE", "Filter by state, such as failing, paused or running.");
        var outcome = Text("--outcome", "OUTCOME", "Filter by the outcome of the last execution, such as Failed.");
        var node = Text("--node", "NAME", "Only jobs with an attempt armed or running on this node.");
        var crontabNode = Text("--crontab-node", "NAME", "Only the lines of this node's watched crontabs.");
        var blocked = new Option<bool>("--blocked")
        {
            Description = "Only enabled jobs that cannot run, or whose node does not report their runs.",
        };
        var sort = Text(
            "--sort",
            "ORDER",
            "Sort by name, next, last or state. Prefix with - to reverse: --sort=-next."
        );
        var deleted = new Option<bool>("--deleted")
        {
            Description = "List all deleted jobs that can be restored. Filters do not apply.",
        };
        var watching = new WatchOption();
        return new Verb(
            "list",
            "Lists jobs with their next due time and last outcome.",
            "dcron job list --label team=payroll --outcome Failed",
            options,
            (parsed, session, cancel) =>
            {
                var holder = parsed.GetValue(crontabNode);
                var filter = new JobFilter(
                    holder is null ? parsed.GetValue(search) : $"{parsed.GetValue(search)} {holder}".TrimStart(),
                    parsed.GetValue(label),
                    parsed.GetValue(state),
                    parsed.GetValue(outcome),
                    parsed.GetValue(node),
                    parsed.GetValue(sort)
                )
                {
                    Blocked = parsed.GetValue(blocked),
                };
                if (parsed.GetValue(deleted))
                {
                    if (filter != new JobFilter())
                        session.Terminal.PrintNote("--deleted lists all deleted jobs. Filters and --sort are ignored.");
                    return JobRestore.PrintDeletedJobsAsync(session, cancel);
                }

                // Print the "no jobs match" note only without --watch, which would repeat it on every refresh.
                var notesNoMatch = !parsed.GetValue(watching.Option) && filter with { Sort = null } != new JobFilter();
                return watching.RunAsync(
                    parsed,
                    session,
                    on => PrintAsync(on, filter, holder, notesNoMatch, cancel),
                    cancel
                );
            }
        )
        {
            search,
            label,
            state,
            outcome,
            node,
            crontabNode,
            blocked,
            sort,
            deleted,
            watching.Option,
        };
    }

    private static Option<string?> Text(string name, string help, string description) =>
        new(name) { Description = description, HelpName = help };

    private static async Task<bool> PrintAsync(
        Session session,
        JobFilter filter,
        string? crontabNode,
        bool notesNoMatch,
        CancellationToken cancel
    )
    {
        var jobs = session.Api.ListJobsAsync(filter, cancel: cancel).Where(job => IsLineOf(crontabNode, job));
        if (notesNoMatch)
            jobs = session.PrintNoteIfEmpty(jobs, "No jobs match the filters.");
        await session.PrintListAsync(
            jobs,
            job => job.Json,
            job => new JobOutline(job.Json).Name,
            () => PrintTableAsync(session, filter, crontabNode, jobs, cancel)
        );
        return false;
    }

    // The server's search also matches longer node names and other fields.
    private static bool IsLineOf(string? node, Response<JobResponse> job) =>
        node is null || new JobOutline(job.Json).Crontab?.Nodes.Contains(node) == true;

    // Only a terminal gets a partial list, because a script would act on it. The command still fails with the cause.
    private static async Task PrintTableAsync(
        Session session,
        JobFilter filter,
        string? crontabNode,
        IAsyncEnumerable<Response<JobResponse>> jobs,
        CancellationToken cancel
    )
    {
        try
        {
            var causes = filter.State == "failing" ? await FailureCauses.ReadForTerminalAsync(session, cancel) : [];
            await PrintAsync(session.Terminal, jobs, causes);
        }
        catch (Failure e) when (e.HttpStatus == 503 && session.Terminal.OutIsTerminal)
        {
            if (await ReadPartialListAsync(session, filter, cancel) is { Count: > 0 } available)
                await PrintAsync(
                    session.Terminal,
                    available.Where(job => IsLineOf(crontabNode, job)).ToAsyncEnumerable(),
                    causes: []
                );
            throw;
        }
    }

    private static async Task<List<Response<JobResponse>>> ReadPartialListAsync(
        Session session,
        JobFilter filter,
        CancellationToken cancel
    )
    {
        try
        {
            return await session.Api.ListJobsAsync(filter with { Partial = true }, cancel: cancel).ToListAsync(cancel);
        }
        catch (Failure)
        {
            // An earlier release rejects the parameter, and that error must not replace the original one.
            return [];
        }
    }

    private static async Task PrintAsync(
        Terminal terminal,
        IAsyncEnumerable<Response<JobResponse>> jobs,
        IReadOnlyList<CauseResponse> causes
    )
    {
        var causesByJob = causes
            .SelectMany(cause => cause.Jobs, (cause, job) => (job, cause.Cause))
            .ToLookup(one => one.job, one => one.Cause);
        var listed = new List<Row>();
        var isStale = false;
        await foreach (var job in jobs)
        {
            var outline = new JobOutline(job.Json);
            listed.Add(ToRow(job.Value, outline, causesByJob[outline.Name], terminal.OutIsTerminal));
            isStale |= job.IsStale;
        }

        var rows = (terminal.OutIsTerminal ? MergeEqualLines(listed) : listed).Select(row => row.ToCells()).ToList();
        string[] headings = ["Name", "Schedule", "Zone", "State", "Next due", "Last outcome", "Warning", "Source"];
        // Optional columns are dropped only from the end, so that each keeps its position.
        var columns = headings.Length;
        if (!rows.Exists(row => row[^1].Length > 0))
            columns -= rows.Exists(row => row[^2].Length > 0) ? 1 : 2;
        var grid = new Grid(headings[..columns])
        {
            RelativeTimeColumn = "Next due",
            Fit = new("Source", "Zone", "Schedule", "Next due") { Shortened = ["Schedule", "Warning"] },
        };
        foreach (var row in rows)
            grid.AddRow(row[..columns]);
        grid.Print(terminal);
        if (rows.Count < listed.Count)
            terminal.PrintNote(
                "Equal crontab lines share a row. Use NAME@NODE in commands, and --crontab-node to list one node's lines."
            );
        if (isStale)
            terminal.PrintNote(
                "This list is outdated, and jobs may not be running: the scheduler or its journal is unavailable. Run 'dcron doctor'."
            );
    }

    // Warnings are truncated on a terminal, or every row would wrap. 'dcron job show' has the full text.
    private static Row ToRow(JobResponse job, JobOutline outline, IEnumerable<string> causes, bool isShort)
    {
        var nextDue = job.Next is [var next, ..] ? next.ToDisplayText() : "";
        var lastOutcome = job.Last switch
        {
            [{ Marked: true }, ..] => "Marked",
            [var last, ..] => isShort ? ValueText.FormatOutcome(last.Outcome, last.Reason) : last.Outcome,
            _ => "",
        };
        var warnings = Excerpt.TakeAndAppendEllipsis(
            string.Join("; ", causes.Union(job.Warnings)),
            isShort ? 32 : int.MaxValue
        );
        var schedule = FormatSchedule(outline);
        var source = FormatCrontabSource(outline);
        return new(outline.Name, schedule, outline.Timezone, FormatState(job), nextDue, lastOutcome, warnings, source)
        {
            Crontab = outline.Crontab,
        };
    }

    // Each group appears at the position of its first job.
    private static IEnumerable<Row> MergeEqualLines(List<Row> rows) =>
        rows.GroupBy(row =>
                row.Crontab?.PerNodeLineKey is { } key ? $"{key}/{WatchedNames.GetShortName(row.Name)}" : row.Name
            )
            .SelectMany(same => MergeAcrossNodes([.. same]));

    private static List<Row> MergeAcrossNodes(List<Row> rows)
    {
        var nodes = rows.SelectMany(row => row.Crontab?.Nodes ?? []).Distinct().Order(StringComparer.Ordinal).ToList();
        if (rows.Count == 1 || nodes.Count == 1)
            return rows;
        var merged = rows[0] with
        {
            Name = WatchedNames.GetShortName(rows[0].Name),
            State = CountValues(rows.Select(row => row.State)),
            NextDue = rows.Select(row => row.NextDue).Where(due => due.Length > 0).Min(StringComparer.Ordinal) ?? "",
            LastOutcome = CountValues(rows.Select(row => row.LastOutcome)),
            Warning = rows.Find(row => row.Warning.Length > 0)?.Warning ?? "",
            Source = $"{rows[0].Crontab!.Location} on {NameList.Summarize(nodes)}",
        };
        return [merged];
    }

    // The rarest value comes first, because it usually needs attention.
    private static string CountValues(IEnumerable<string> values)
    {
        var counts = values.CountBy(value => value).OrderBy(count => count.Value).ToList();
        return counts is [var only]
            ? only.Key
            : string.Join(
                ", ",
                counts.Where(count => count.Key.Length > 0).Select(count => $"{count.Value} {count.Key}")
            );
    }

    /// <summary>The watched crontab that defines the job, or empty if there is none.</summary>
    public static string FormatCrontabSource(JobOutline job) =>
        job.Crontab is { } crontab ? $"{crontab.Location} on {NameList.Summarize(crontab.Nodes)}" : "";

    public static string FormatState(JobResponse job)
    {
        if (job.Fault is { Length: > 0 })
            return "quarantined";
        if (job.Paused is not null)
            return "paused";
        if (job.State.Length > 0)
            return job.State;
        return job.Open.Count > 0 ? "running" : "";
    }

    // Dependencies use the server's format, such as "after a, b (failure, any)".
    public static string FormatSchedule(JobOutline job)
    {
        if (job.After is not { } after)
            return job.Schedule;
        var words = string.Join(", ", new[] { after.On, after.Join }.Where(word => word.Length > 0));
        return $"after {string.Join(", ", after.Jobs)}" + (words.Length > 0 ? $" ({words})" : "");
    }

    private sealed record Row(
        string Name,
        string Schedule,
        string Zone,
        string State,
        string NextDue,
        string LastOutcome,
        string Warning,
        string Source
    )
    {
        public JobCrontab? Crontab { get; init; }

        public string[] ToCells() => [Name, Schedule, Zone, State, NextDue, LastOutcome, Warning, Source];
    }
}
