using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Jobs;

internal static class JobList
{
    public static Verb Build(GlobalOptions options)
    {
        var search = Text("--search", "TEXT", "Filter by text in the name, description, labels or command.");
        var label = Text("--label", "NAME=VALUE", "Filter by label.");
        var state = Text("--state", "STATE", "Filter by state, such as paused or running.");
        var outcome = Text("--outcome", "OUTCOME", "Filter by the outcome of the last execution, such as Failed.");
        var node = Text("--node", "NAME", "Only jobs with an attempt armed or running on this node.");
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
                var filter = new JobFilter(
                    parsed.GetValue(search),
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
                return watching.RunAsync(parsed, session, on => PrintAsync(on, filter, notesNoMatch, cancel), cancel);
            }
        )
        {
            search,
            label,
            state,
            outcome,
            node,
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
        bool notesNoMatch,
        CancellationToken cancel
    )
    {
        var jobs = session.Api.ListJobsAsync(filter, cancel: cancel);
        if (notesNoMatch)
            jobs = session.PrintNoteIfEmpty(jobs, "No jobs match the filters.");
        await session.PrintListAsync(
            jobs,
            job => job.Json,
            job => new JobOutline(job.Json).Name,
            () => PrintTableAsync(session, filter, jobs, cancel)
        );
        return false;
    }

    // Only a terminal gets a partial list, because a script would act on it. The command still fails with the cause.
    private static async Task PrintTableAsync(
        Session session,
        JobFilter filter,
        IAsyncEnumerable<Response<JobResponse>> jobs,
        CancellationToken cancel
    )
    {
        try
        {
            await PrintAsync(session.Terminal, jobs);
        }
        catch (Failure e) when (e.HttpStatus == 503 && session.Terminal.OutIsTerminal)
        {
            if (await ReadPartialListAsync(session, filter, cancel) is { Count: > 0 } available)
                await PrintAsync(session.Terminal, available.ToAsyncEnumerable());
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

    private static async Task PrintAsync(Terminal terminal, IAsyncEnumerable<Response<JobResponse>> jobs)
    {
        var rows = new List<string[]>();
        var isStale = false;
        await foreach (var job in jobs)
        {
            rows.Add(ToRow(job.Value, new JobOutline(job.Json), terminal.OutIsTerminal));
            isStale |= job.IsStale;
        }

        string[] headings = ["Name", "Schedule", "Zone", "State", "Next due", "Last outcome", "Warning", "Source"];
        // Optional columns are dropped only from the end, so that each keeps its position.
        var columns = headings.Length;
        if (!rows.Exists(row => row[^1].Length > 0))
            columns -= rows.Exists(row => row[^2].Length > 0) ? 1 : 2;
        var grid = new Grid(headings[..columns]);
        foreach (var row in rows)
            grid.AddRow(row[..columns]);
        grid.Print(terminal);
        if (isStale)
            terminal.PrintNote(
                "This list is outdated, and jobs may not be running: the scheduler or its journal is unavailable. Run 'dcron doctor'."
            );
    }

    // Warnings are truncated on a terminal, or every row would wrap. 'dcron job show' has the full text.
    private static string[] ToRow(JobResponse job, JobOutline outline, bool isShort)
    {
        var nextDue = job.Next is [var next, ..] ? next.ToDisplayText() : "";
        var lastOutcome = job.Last switch
        {
            [{ Marked: true }, ..] => "Marked",
            [var last, ..] => last.Outcome,
            _ => "",
        };
        var warnings = Excerpt.TakeAndAppendEllipsis(string.Join("; ", job.Warnings), isShort ? 32 : int.MaxValue);
        var schedule = FormatSchedule(outline);
        var source = FormatCrontabSource(outline);
        return [outline.Name, schedule, outline.Timezone, FormatState(job), nextDue, lastOutcome, warnings, source];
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
}
