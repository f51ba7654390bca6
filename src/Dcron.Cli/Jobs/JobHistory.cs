using Dcron.Cli.Commands;
using Dcron.Cli.Executions;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Jobs;

internal static class JobHistory
{
    public static Verb Build(GlobalOptions options)
    {
        var name = JobName.CreateArgument(options);
        var limit = new Option<int>("--limit", "-n")
        {
            Description = "Maximum number of executions.",
            HelpName = "N",
            DefaultValueFactory = _ => 20,
        };
        var since = new Option<string?>("--since")
        {
            Description = "Only executions due since this time, or in the last 2h, 1d and so on.",
            HelpName = "TIME",
        };
        return new Verb(
            "history",
            "Lists a job's running and past executions, newest due time first, with one line per attempt. "
                + "On a terminal, an execution on several nodes is one line.",
            "dcron job history nightly-backup --limit 5",
            options,
            async (parsed, session, cancel) =>
            {
                var wanted = parsed.GetValue(limit);
                if (wanted < 1)
                    throw Failure.CreateUsageError($"--limit must be at least 1, not {wanted}.");
                var job = await JobName.ResolveAsync(parsed.GetRequiredValue(name), session, cancel);
                var executions = session.Api.ListJobExecutionsAsync(job, wanted, IsPastArmedState, cancel);
                if (SummaryList.IsWanted(session))
                    executions = session
                        .Api.ListJobExecutionSummariesAsync(job, wanted, IsPastArmedState, cancel)
                        .WithFallbackAsync(executions);
                if (TimeText.ReadOptionAsInstant(parsed, since, session.Terminal) is { } from)
                    executions = session.PrintNoteIfEmpty(
                        executions.TakeWhile(item => item.Value.Due >= from),
                        "No executions were due since that time."
                    );
                await session.PrintListAsync(executions, one => one.Id, () => PrintAsync(session.Terminal, executions));
                await MissedDueTimes.PrintAsync(session, job, cancel);
            }
        )
        {
            name,
            limit,
            since,
        };
    }

    // The history omits executions that are only armed, because they would push past executions off the list. 'job
    // show' lists the armed ones.
    private static bool IsPastArmedState(ExecutionResponse execution) =>
        execution.Attempts.Count == 0 || execution.Attempts.Any(attempt => attempt.State != "armed");

    private static async Task PrintAsync(Terminal terminal, IAsyncEnumerable<Response<ExecutionResponse>> executions)
    {
        var grid = new Grid("Execution", "Outcome", "Node", "Attempt", "Started", "Took", "Exit", "Reason")
        {
            RelativeTimeColumn = "Started",
            Fit = new("Exit", "Started", "Took", "Attempt", "Node"),
            HasReasonColumn = true,
        };
        await foreach (var item in executions)
        {
            var execution = item.Value;
            var attempts =
                terminal.OutIsTerminal && execution.Summary is { } summary
                    ? [SummaryList.ToRow(execution, summary)]
                    : execution.Attempts;
            if (attempts.Count == 0)
                grid.AddRow(execution.Id, execution.Outcome, "", "", "", "", "", execution.Reason);
            foreach (var attempt in attempts)
            {
                var ended = AttemptText.FormatOutcomeOrState(attempt);
                var reason = attempt is { Reason.Length: > 0 } or { Outcome: "Succeeded" }
                    ? attempt.Reason
                    : execution.Reason;
                var started = AttemptText.FormatStartTime(attempt);
                var took = AttemptText.FormatDuration(attempt);
                grid.AddRow(execution.Id, ended, attempt.Node, attempt.Number, started, took, attempt.ExitCode, reason);
            }
        }

        grid.Print(terminal);
    }
}
