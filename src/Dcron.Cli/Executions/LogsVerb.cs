using Dcron.Cli.Api;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Executions;

/// <summary>Prints a job's output without the need to look up an execution ID.</summary>
internal static class LogsVerb
{
    // History is sorted by due time, so the latest rerun or backfill may be far from the top.
    private const int MaxExecutionsToScan = 100;

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    public static Verb Build(GlobalOptions options)
    {
        var target = JobName.CreateArgument(options, "JOB");
        target.Description = "Job name, or an execution ID.";
        var follow = new Option<bool>("--follow", "-f")
        {
            Description =
                "Stream the output until the execution finishes. If the job has not run yet, wait for its first run.",
        };
        var since = new Option<string?>("--since")
        {
            Description = "Print every execution due since this time, or in the last 2h, 1d and so on, oldest first.",
            HelpName = "TIME",
        };
        var tail = new Option<int?>("--tail", "-n")
        {
            Description = "Print only the last N lines of each attempt.",
            HelpName = "N",
        };
        var node = new Option<string?>("--node")
        {
            Description = "Print only the output of this node.",
            HelpName = "NAME",
        };
        return new Verb(
            "logs",
            "Prints the output of a job's running or most recent execution.",
            "dcron logs nightly-backup --follow",
            options,
            async (parsed, session, cancel) =>
            {
                var wanted = parsed.GetRequiredValue(target);
                var follows = parsed.GetValue(follow);
                var from = TimeText.ReadOptionAsInstant(parsed, since, session.Terminal);
                var lines = parsed.GetValue(tail);
                var on = parsed.GetValue(node);
                if (lines < 0)
                    throw Failure.CreateUsageError("--tail requires a number of lines, 0 or more.");
                if (wanted.Contains('.', StringComparison.Ordinal) && JobName.SplitLineAndNode(wanted) is null)
                {
                    if (from is not null)
                        throw Failure.CreateUsageError("--since requires a job name, not an execution ID.");
                    var id = ExecutionCommands.ValidateId(wanted);
                    await ExecutionOutput.PrintAsync(session, id, follows, lines, on, cancel);
                    return;
                }

                var job = await JobName.ResolveAsync(wanted, session, cancel, on);
                var (found, waiting) = await FindExecutionsToPrintAsync(session, job, from, on, cancel);
                if (found.Count == 0 && waiting is not null)
                    session.Terminal.PrintNote(
                        $"{waiting.Id} has not started yet. "
                            + (follows ? "Waiting for it." : $"Run 'dcron why {job}' to see what it is waiting for.")
                    );
                else if (found.Count == 0)
                    session.Terminal.PrintNote(
                        $"Job '{job}' has no recorded runs{(on is null ? "" : $" on node '{on}'")}{(from is null ? "" : " since that time")}. "
                            + (follows ? "Waiting for the next one." : $"Run 'dcron why {job}' to see why.")
                    );
                while (follows && found.Count == 0)
                {
                    await Task.Delay(PollInterval, session.Terminal.Clock, cancel);
                    (found, _) = await RetryWhileUnavailable.RunAsync(
                        session.Terminal,
                        () => FindExecutionsToPrintAsync(session, job, from, on, cancel),
                        cancel
                    );
                }

                foreach (var execution in found)
                {
                    session.Terminal.Out.Flush();
                    session.Terminal.PrintNote($"==> {execution.Id} ({execution.Outcome ?? "running"}) <==");
                    var streams = follows && execution.Outcome is null;
                    await ExecutionOutput.PrintAsync(session, execution.Id, streams, lines, on, cancel);
                }
            }
        )
        {
            target,
            follow,
            since,
            tail,
            node,
        };
    }

    /// <returns>The executions that ran, oldest first (at most one without <paramref name="since"/>), and the oldest
    /// one that is waiting to start.</returns>
    private static async Task<(List<ExecutionResponse> Runs, ExecutionResponse? Waiting)> FindExecutionsToPrintAsync(
        Session session,
        string job,
        DateTimeOffset? since,
        string? node,
        CancellationToken cancel
    )
    {
        var filter = new ExecutionFilter(job, node);
        var listed = node is null
            ? session
                .Api.ListJobExecutionSummariesAsync(job, cancel: cancel)
                .WithFallbackAsync(session.Api.ListJobExecutionsAsync(job, cancel: cancel))
            : session
                .Api.ListExecutionsAsync(filter with { Summary = true }, cancel: cancel)
                .WithFallbackAsync(session.Api.ListExecutionsAsync(filter, cancel: cancel));

        // The list of a node begins with its unfinished executions, however old they are.
        var history = listed.Select(item => item.Value).Where(one => one.Outcome is not null || !(one.Due < since));
        var runs = new List<ExecutionResponse>();
        var waiting = (ExecutionResponse?)null;
        await foreach (var execution in history.TakeWhile(one => since is null || one.Due >= since))
        {
            if (HasRun(execution))
                runs.Add(execution);
            else if (execution.Attempts.Any(attempt => attempt.State is "queued" or "unplaced" or "waiting"))
                waiting = execution;
            if (since is null && runs.Count == MaxExecutionsToScan)
                break;
        }

        var shown = since is null
            ? runs.OrderByDescending(one => one.Outcome is null).ThenByDescending(GetLatestStartTime).Take(1)
            : Enumerable.Reverse(runs);
        return ([.. shown], waiting);
    }

    private static bool HasRun(ExecutionResponse execution) =>
        execution.Attempts.Any(attempt =>
            attempt.StartedAt is not null || attempt.State == "running" || attempt.Outcome is "Failed" or "Lost"
        );

    private static DateTimeOffset GetLatestStartTime(ExecutionResponse execution) =>
        execution.Attempts.Max(attempt => attempt.StartedAt ?? attempt.FinishedAt) ?? execution.Due;
}
