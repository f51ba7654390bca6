using Dcron.Cli.Api;
using Dcron.Cli.Commands;
using Dcron.Cli.Executions;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Jobs;

/// <summary>Starts a manual run: <c>dcron run</c>, and its older form <c>dcron job run</c>.</summary>
internal static class JobRun
{
    private const string ArgumentsHint = "Arguments for the job go after '--'.";

    private static readonly TimeSpan FailoverTimeout = TimeSpan.FromMinutes(1);

    public static Verb Build(GlobalOptions options)
    {
        var name = JobName.CreateArgument(options, "JOB");
        var shared = new RunOptions();
        var wait = new Option<bool>("--wait")
        {
            Description = "Wait until the execution finishes, including retries. Exits with 1 unless it succeeds.",
        };
        var nodes = new Option<string[]>("--node")
        {
            Description = "Run only on this node of the job's target. Repeatable.",
            HelpName = "NAME",
        };
        var dryRun = new Option<bool>("--dry-run")
        {
            Description = "Check the inputs and overlap policy and show what would run, without running it.",
        };
        var verb = new Verb(
            "run",
            "Runs a job now and prints the execution ID.",
            "dcron run nightly-backup --wait --env LEVEL=debug -- --full",
            options,
            async (parsed, session, cancel) =>
            {
                UsageErrors.RequireDoubleDashBeforeValues(parsed, shared.ExtraArguments, ArgumentsHint);
                var typed = JobName.ValidateReference(parsed.GetRequiredValue(name));
                var run = shared.Read(parsed, session.Terminal);
                run = run with { Nodes = parsed.GetValue(nodes) };
                var job = await JobName.ResolveAsync(
                    typed,
                    session,
                    cancel,
                    parsed.GetValue(nodes) is [var only] ? only : null
                );
                var follow = parsed.GetValue(shared.FollowOutputOption);
                if (parsed.GetValue(dryRun))
                    await RunPreview.PrintAsync(session, job, run, cancel);
                else if (follow || parsed.GetValue(wait))
                    await WaitForExecutionAsync(
                        session,
                        await StartWithRetriesAsync(session, job, run, cancel),
                        follow,
                        cancel
                    );
                else
                    PrintExecutionId(session, await session.Api.RunJobAsync(job, run, cancel));
            }
        )
        {
            name,
            wait,
            nodes,
            dryRun,
        };
        return shared.AddTo(verb);
    }

    /// <summary><c>dcron job run</c> passes unknown options to the job; existing scripts may rely on that.</summary>
    public static Verb BuildLegacyJobRunVerb(GlobalOptions options)
    {
        var name = JobName.CreateArgument(options);
        var shared = new RunOptions();
        var verb = new Verb(
            "run",
            "Runs a job now and passes unknown options to it. Prefer 'dcron run', which rejects them and has --wait and --dry-run.",
            "dcron job run nightly-backup --env LEVEL=debug -- --full",
            options,
            async (parsed, session, cancel) =>
            {
                var early = UsageErrors.GetValuesBeforeDoubleDash(parsed, shared.ExtraArguments);
                if (early.FirstOrDefault(text => text is ['-', not (>= '0' and <= '9'), ..]) is { } unknown)
                {
                    session.Terminal.PrintNote(
                        $"Warning: 'dcron job run' has no option '{unknown}' and passes it to the job. "
                            + $"Use 'dcron run', which has --wait and --dry-run and rejects unknown options. {ArgumentsHint}"
                    );
                }

                var run = shared.Read(parsed, session.Terminal);
                var job = await JobName.ResolveAsync(parsed.GetRequiredValue(name), session, cancel);
                var started = await session.Api.RunJobAsync(job, run, cancel);
                if (parsed.GetValue(shared.FollowOutputOption))
                    await WaitForExecutionAsync(session, started.Value.ExecutionId, follow: true, cancel);
                else
                    PrintExecutionId(session, started);
            }
        )
        {
            name,
        };
        verb.TreatUnmatchedTokensAsErrors = false;
        return shared.AddTo(verb);
    }

    private static void PrintExecutionId(Session session, Response<RunStartedResponse> started) =>
        session.PrintMessage(started, started.Value.ExecutionId, started.Value.ExecutionId);

    // The idempotency key makes it safe to repeat the request during a failover. A server that has never answered is
    // not retried.
    private static async Task<string> StartWithRetriesAsync(
        Session session,
        string job,
        RunRequest run,
        CancellationToken cancel
    )
    {
        run = run with { IdempotencyKey = run.IdempotencyKey ?? Guid.NewGuid().ToString() };
        var clock = session.Terminal.Clock;
        var began = clock.GetTimestamp();
        var backoff = RetryWhileUnavailable.CreateBackoff();
        for (var first = true; ; first = false)
        {
            try
            {
                return (await session.Api.RunJobAsync(job, run, cancel)).Value.ExecutionId;
            }
            catch (Failure failure)
                when (failure.ExitCode == ExitCode.Unreachable && (!first || failure.HttpStatus is not null))
            {
                if (clock.GetElapsedTime(began) >= FailoverTimeout)
                {
                    var hint =
                        $"The job may have started. To retry without running it twice, repeat the command with --key {run.IdempotencyKey}.";
                    throw new Failure(failure.ExitCode, failure.Message, [.. failure.Details, hint]);
                }

                if (first)
                    session.Terminal.PrintNote(
                        $"{failure.Message.TrimEnd('.')}. Retrying for up to {FailoverTimeout.TotalSeconds:0} s."
                    );
            }

            await backoff.WaitAsync(clock, cancel);
        }
    }

    // When following, standard output carries only the job's output.
    private static async Task WaitForExecutionAsync(Session session, string id, bool follow, CancellationToken cancel)
    {
        (follow || !session.IsHumanReadable ? session.Terminal.Error : session.Terminal.Out).WriteLine(id);
        session.Terminal.Out.Flush();
        var follower = new ExecutionFollower(session, id) { PrintsOutput = follow, IsKnownToExist = true };
        var execution = await follower.FollowUntilFinishedAsync(cancel);
        session.Print(execution, _ => [id], _ => { });
        if (execution.Value is { Outcome: not "Succeeded" } failed)
        {
            // Do not repeat a reason that was already printed for an attempt.
            var isNewReason =
                failed.Reason.Length > 0 && failed.Attempts.All(attempt => attempt.Reason != failed.Reason);
            var hasRun = failed.Attempts.Any(attempt =>
                attempt.StartedAt is not null && !StoredReason.IsNotStarted(attempt.Reason)
            );
            List<string> hints = follow || !hasRun ? [] : [$"Run 'dcron logs {id}' to see its output."];
            if (failed.Summary is not null)
                hints.Add(ExecutionCommands.FormatRerunHint(failed));
            throw Failure.CreateRefused(
                $"{id}: {failed.Outcome}{(isNewReason ? $" ({StoredReason.ToDisplayText(failed.Reason)})" : "")}",
                hints
            );
        }
    }
}
