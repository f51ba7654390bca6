using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Executions;

/// <summary><c>dcron execution list</c>: lists the executions of all jobs.</summary>
internal static class ExecutionList
{
    public static Verb Build(GlobalOptions options)
    {
        var job = Text("--job", "NAME", "Filter by job.");
        var node = Text("--node", "NAME", "Only executions with an attempt on this node.");
        var state = Text("--state", "open|ended", "Filter by state: open (armed, running or waiting) or ended.");
        var outcome = new Option<string[]>("--outcome")
        {
            Description = "Filter by outcome, such as Failed. Repeatable.",
            HelpName = "OUTCOME",
        };
        var trigger = Text("--trigger", "TRIGGER", "Filter by trigger: schedule, catch-up, manual, after or backfill.");
        var from = Text(
            "--from",
            "TIME",
            "Only executions due at or after this time, or in the last 2h, 1d and so on."
        );
        var to = Text("--to", "TIME", "Only executions due up to this time.");
        var limit = new Option<int>("--limit", "-n")
        {
            Description = "Maximum number of executions.",
            HelpName = "N",
            DefaultValueFactory = _ => 50,
        };
        return new Verb(
            "list",
            "Lists executions of all jobs: unfinished ones first, then finished ones, each by newest due time.",
            "dcron execution list --outcome Failed --outcome Lost --from 2026-11-23T18:00:00Z",
            options,
            async (parsed, session, cancel) =>
            {
                var most = parsed.GetValue(limit);
                if (most < 1)
                    throw Failure.CreateUsageError($"--limit must be at least 1, not {most}.");
                var name = await JobName.ResolveFilterAsync(parsed.GetValue(job), session, cancel);
                var filter = new ExecutionFilter(
                    name,
                    parsed.GetValue(node),
                    parsed.GetValue(state),
                    parsed.GetValue(trigger),
                    TimeText.ReadOptionAsRfc3339(parsed, from, session.Terminal),
                    TimeText.ReadOptionAsRfc3339(parsed, to, session.Terminal),
                    parsed.GetValue(outcome)
                );
                var isEmpty = true;
                var executions = session.Api.ListExecutionsAsync(filter, most, cancel);
                if (SummaryList.IsWanted(session))
                    executions = session
                        .Api.ListExecutionsAsync(filter with { Summary = true }, most, cancel)
                        .WithFallbackAsync(executions);
                executions = executions.Select(execution =>
                {
                    isEmpty = false;
                    return execution;
                });
                if (filter with { Outcomes = null } != new ExecutionFilter() || filter.Outcomes is { Count: > 0 })
                    executions = session.PrintNoteIfEmpty(executions, "No executions match the filters.");
                await session.PrintListAsync(executions, one => one.Id, () => PrintAsync(session.Terminal, executions));
                if (filter is { Node: null, State: null, Outcomes: null or [] })
                    await MissedDueTimes.PrintAsync(session, name, cancel);
                // Check that the job exists only after the list turns out to be empty, because a deleted job keeps its
                // history.
                if (isEmpty && JobId.TryParse(name, out var named))
                    await JobName.WarnIfMissingAsync(named.Value, session, cancel);
            }
        )
        {
            job,
            node,
            state,
            outcome,
            trigger,
            from,
            to,
            limit,
        };
    }

    private static Option<string?> Text(string name, string help, string description) =>
        new(name) { Description = description, HelpName = help };

    private static async Task PrintAsync(Terminal terminal, IAsyncEnumerable<Response<ExecutionResponse>> executions)
    {
        var grid = new Grid("Execution", "Outcome", "Nodes", "Attempts", "Started", "Took", "Reason")
        {
            RelativeTimeColumn = "Started",
            Fit = new("Attempts", "Started", "Took", "Nodes") { Shortened = ["Nodes"] },
            HasReasonColumn = true,
        };
        await foreach (var item in executions)
        {
            var execution = item.Value;
            if (terminal.OutIsTerminal && execution.Summary is { } summary)
            {
                var row = SummaryList.ToRow(execution, summary);
                grid.AddRow(
                    execution.Id,
                    AttemptText.FormatOutcomeOrState(row),
                    row.Node,
                    summary.AttemptCount,
                    AttemptText.FormatStartTime(row),
                    AttemptText.FormatDuration(row),
                    row.Reason
                );
                continue;
            }

            if (execution.Attempts is not [.., var last] attempts)
            {
                grid.AddRow(execution.Id, execution.Outcome, "", 0, "", "", execution.Reason);
                continue;
            }

            // In a group, the last attempt may be that of a node that was skipped.
            var timed = attempts.LastOrDefault(attempt => attempt.Outcome != nameof(Outcome.Skipped)) ?? last;
            grid.AddRow(
                execution.Id,
                execution.Outcome ?? AttemptText.FormatOutcomeOrState(last),
                string.Join(',', attempts.Select(attempt => attempt.Node).Distinct()),
                attempts.Count,
                AttemptText.FormatStartTime(timed),
                AttemptText.FormatDuration(timed),
                FormatReason(execution, last)
            );
        }

        grid.Print(terminal);
    }

    // A kill sets the execution's reason immediately, but an attempt awaiting its node's restart keeps running until
    // then.
    private static string? FormatReason(ExecutionResponse execution, AttemptResponse last)
    {
        var awaited = execution.Attempts.FirstOrDefault(attempt => attempt.AwaitedUntil is not null);
        if (execution.Reason.Length == 0)
            return (awaited ?? (last.Reason.Length == 0 ? FindSkipped(execution) : null) ?? last).Reason;
        return awaited is null ? execution.Reason : $"{execution.Reason} (pending: {awaited.Reason})";
    }

    // In a group, any node may be the one that did not run.
    private static AttemptResponse? FindSkipped(ExecutionResponse execution) =>
        execution.Attempts.LastOrDefault(attempt => attempt.Outcome == nameof(Outcome.Skipped));
}
