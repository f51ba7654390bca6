using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.History;

namespace Dcron.Cli.Jobs;

/// <summary><c>dcron why</c>: explains why a job did or did not run, and what currently blocks it.</summary>
internal static class JobWhyVerb
{
    public static Verb Build(GlobalOptions options)
    {
        var name = JobName.CreateArgument(options);
        var time = new Argument<string?>("TIME")
        {
            Description =
                "A time, such as 2026-11-24T03:00:00Z. Shows the nearest due times in detail, and why the job was not due then.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var from = new Option<string?>("--from") { Description = "Start of the time range.", HelpName = "TIME" };
        var to = new Option<string?>("--to")
        {
            Description = "End of the time range. Defaults to now.",
            HelpName = "TIME",
        };
        return new Verb(
            "why",
            "Explains why a job did or did not run. Covers the last 20 due times unless you specify a time or range.",
            "dcron why nightly-backup 2026-11-24T03:00:00Z",
            options,
            async (parsed, session, cancel) =>
            {
                var at = TimeText.ToRfc3339("TIME", parsed.GetValue(time), session.Terminal);
                var begin = TimeText.ReadOptionAsRfc3339(parsed, from, session.Terminal);
                var end = TimeText.ReadOptionAsRfc3339(parsed, to, session.Terminal);
                if (at is not null && (begin ?? end) is not null)
                    throw Failure.CreateUsageError("TIME cannot be combined with --from or --to.");
                var job = await JobName.ResolveAsync(parsed.GetRequiredValue(name), session, cancel);
                var answer = await session.Api.ExplainJobAsync(job, at, begin, end, cancel);
                session.Print(answer, why => why.Items.Select(entry => entry.Due.ToDisplayText()), PrintExplanation);

                void PrintExplanation(WhyResponse why)
                {
                    if (why.At is null)
                        PrintDueTimeTable(session.Terminal, why, hasRange: (begin ?? end) is not null);
                    else
                        PrintDueTimeDetails(session.Terminal, why);
                }
            }
        )
        {
            name,
            time,
            from,
            to,
        };
    }

    private static void PrintDueTimeTable(Terminal terminal, WhyResponse answer, bool hasRange)
    {
        PrintCurrentState(terminal, answer);
        var grid = new Grid("Due", "Outcome", "Node", "Late", "Candidates", "Why")
        {
            Fit = new("Candidates", "Late") { Shortened = ["Node"] },
            HasReasonColumn = true,
        };
        foreach (var due in answer.Items)
        {
            var candidates = FormatCandidateNodes(due, maxNames: 3);
            grid.AddRow(
                FormatDueTime(due),
                due.Outcome,
                FormatNodes(terminal, due),
                FormatLateness(due),
                candidates,
                FormatReason(terminal, due)
            );
        }
        if (grid.RowCount == 0)
        {
            terminal.PrintNote(
                hasRange
                    ? "The job was not due in this range. Run 'dcron why NAME TIME' to see why it was not due at a specific time."
                    : $"The job has no recent due times. Run 'dcron job history {answer.Job}' to list its executions, including manual runs."
            );
            return;
        }

        terminal.Out.WriteLine();
        grid.Print(terminal);
    }

    private static void PrintCurrentState(Terminal terminal, WhyResponse answer)
    {
        var reasons = answer.NotNow;
        // A paused job may still have due times after the pause.
        var next =
            answer.Next is { } due ? $"next due {due.ToDisplayText()}"
            : reasons.Count > 0 ? "no run is planned"
            : "no upcoming due time";
        terminal.Out.WriteLine($"{answer.Job}: {answer.Schedule} ({answer.Timezone}), {next}");
        if (reasons.Count > 0)
            terminal.Out.WriteLine("Currently blocked by:");
        else if (answer.Finding is { } doubt && doubt.Code == MissReason.MayHaveRun.ToCode())
            terminal.Out.WriteLine(
                "A store rollback lost the job's latest state. "
                    + "A due time that is listed as succeeded or failed did run, and others may have. "
                    + $"{doubt.Remedy}".ReplaceControlCharacters()
            );
        else if (answer.Finding is { } found)
            terminal.Out.WriteLine(
                $"The job is failing: {found.Cause.TrimEnd('.')}. {WhyExplainer.OmitAdviceToAskWhy(found.Remedy)}"
                    .TrimEnd()
                    .ReplaceControlCharacters()
            );
        else
            terminal.Out.WriteLine("Nothing is blocking this job.");
        foreach (var reason in reasons)
            terminal.Out.WriteLine("  " + reason.ReplaceControlCharacters());
    }

    private static void PrintDueTimeDetails(Terminal terminal, WhyResponse answer)
    {
        var reasons = answer.NothingDue;
        if (reasons.Count > 0)
            terminal.Out.WriteLine($"{answer.Job} was not due at {answer.At?.ToDisplayText()}:");
        foreach (var reason in reasons)
            terminal.Out.WriteLine("  " + reason.ReplaceControlCharacters());
        var entries = answer.Items;
        if (reasons.Count > 0 && entries.Count > 0)
            terminal.Out.WriteLine("Nearest due times:");
        foreach (var entry in entries)
        {
            if (reasons.Count > 0 || entry.Due != entries[0].Due)
                terminal.Out.WriteLine();
            PrintEntry(terminal, entry);
        }

        // Print the job's current state only if a due time is unfinished or pending, because it cannot explain the
        // others.
        if (entries.Any(entry => entry.Outcome is "Open" or "Pending"))
        {
            terminal.Out.WriteLine();
            PrintCurrentState(terminal, answer);
        }
    }

    private static void PrintEntry(Terminal terminal, AccountingEntryResponse entry)
    {
        var facts = new KeyValueList();
        facts.Add("due", FormatDueTime(entry));
        facts.Add("outcome", piped: "became", entry.Outcome);
        facts.Add("reason", piped: "why", StoredReason.ToDisplayText(entry.Reason ?? ""));
        facts.Add("execution", entry.ExecutionId);
        facts.Add("node", FormatNodes(terminal, entry));
        facts.Add("summary", entry.Summary?.Text);
        if (entry.StartedAt is { } started)
            facts.Add("started", $"{started.ToDisplayText()}, {FormatLateness(entry)} late");
        facts.Add("decided", entry.DecidedAt);
        facts.Add("candidates", FormatCandidateNodes(entry, maxNames: 10));
        if (entry.Candidates is { } candidates)
            facts.Add("ineligible nodes", piped: "no candidates", string.Join('\n', FormatIneligibleNodes(candidates)));
        facts.Print(terminal);
        if (entry.ExecutionId is { Length: > 0 } id)
            terminal.PrintNote($"Run 'dcron execution output {id}' to see its output.");
    }

    private static string? FormatNodes(Terminal terminal, AccountingEntryResponse entry) =>
        terminal.OutIsTerminal && entry.Summary is { } summary ? $"{summary.NodeCount} nodes" : entry.Node;

    // Piped output keeps a stored reason, because scripts read it.
    private static string FormatReason(Terminal terminal, AccountingEntryResponse entry) =>
        entry.Summary is { } summary
        && (terminal.OutIsTerminal || (entry.Reason.Length == 0 && summary.Groups.Count > 1))
            ? summary.Text
            : entry.Reason;

    // The suffix distinguishes a run that a manual upstream run triggered from a scheduled run with the same due time.
    private static string FormatDueTime(AccountingEntryResponse entry) =>
        $"{entry.Due.ToDisplayText()} {entry.Suffix}".TrimEnd();

    // Delays of 10 s or more are truncated to whole seconds.
    private static string FormatLateness(AccountingEntryResponse entry)
    {
        if (!DurationText.TryParse(entry.Late, out var late) || late < TimeSpan.FromSeconds(10))
            return entry.Late ?? "";
        return DurationText.Format(TimeSpan.FromSeconds(Math.Floor(late.TotalSeconds)));
    }

    private static IEnumerable<string> FormatIneligibleNodes(CandidatesResponse candidates)
    {
        var others = candidates.Others.Select(other => $"{other.Node}: {other.Reason}").ToList();
        return candidates.OtherCount > others.Count
            ? others.Append($"and {candidates.OtherCount - others.Count} more")
            : others;
    }

    private static string FormatCandidateNodes(AccountingEntryResponse entry, int maxNames)
    {
        if (entry.Candidates is not { } candidates)
            return "";
        var nodes = candidates.Nodes.Take(maxNames).ToList();
        if (nodes.Count == 0)
            return "none";
        return string.Join(",", nodes)
            + (candidates.Count > nodes.Count ? $" and {candidates.Count - nodes.Count} more" : "");
    }
}
