using System.Collections.Concurrent;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Errors;
using static Dcron.Core.Primitives.DisplayText;

namespace Dcron.Cli.Executions;

/// <summary>Kills an execution: stops its running attempts, and cancels pending attempts and retries.</summary>
internal static class ExecutionKill
{
    public static Verb Build(GlobalOptions options)
    {
        var id = ExecutionCommands.CreateIdArgument();
        id.Arity = ArgumentArity.ZeroOrOne;
        var job = new Option<string?>("--job")
        {
            Description = "Kill all unfinished executions of this job instead of one ID.",
            HelpName = "NAME",
        };
        var reason = new ReasonOptions();
        var consent = new Confirmation();
        var verb = new Verb(
            "kill",
            "Kills an execution and its processes on every node, and cancels its pending attempts and retries.",
            "dcron execution kill nightly-backup.20261124T030000Z --reason 'stuck on a lock'",
            options,
            async (parsed, session, cancel) =>
            {
                var why = reason.Read(parsed, session.Terminal);
                switch (parsed.GetValue(id), parsed.GetValue(job))
                {
                    case ({ } one, null):
                        var wanted = ExecutionCommands.ValidateId(one);
                        consent.Confirm(parsed, session.Terminal, $"Kill {one}?");
                        var answer = await session.Api.KillExecutionAsync(wanted, why, cancel);
                        session.PrintMessage(answer, answer.Value.ExecutionId, DescribeKill(answer.Value));
                        break;
                    case (null, { Length: > 0 } typed):
                        var name = await JobName.ResolveAsync(typed, session, cancel);
                        var open = await ListUnfinishedIdsAsync(session, name, _ => true, cancel);
                        var question = $"Kill {Pluralize(open.Count, "execution")} of {name}?";
                        if (open.Count > 0)
                            consent.Confirm(parsed, session.Terminal, question, named: false);
                        await KillAllAsync(session, name, open, why, "unfinished", cancel);
                        break;
                    default:
                        throw Failure.CreateUsageError("Specify either an execution ID or --job NAME.");
                }
            }
        )
        {
            id,
            job,
            consent.Option,
        };
        reason.AddTo(verb);
        return verb;
    }

    /// <summary><c>dcron job kill</c>. Unlike <c>execution kill --job</c>, it spares executions that are armed for a
    /// future due time.</summary>
    public static Verb BuildJobKillVerb(GlobalOptions options)
    {
        var name = JobName.CreateArgument(options, "JOB");
        var reason = new ReasonOptions();
        var consent = new Confirmation();
        var verb = new Verb(
            "kill",
            "Kills a job's running and queued executions and cancels their retries. Future scheduled runs are not affected.",
            "dcron job kill nightly-backup --reason 'stuck on a lock'",
            options,
            async (parsed, session, cancel) =>
            {
                var job = await JobName.ResolveAsync(parsed.GetRequiredValue(name), session, cancel);
                var now = session.Terminal.Clock.GetUtcNow();
                var active = await ListUnfinishedIdsAsync(
                    session,
                    job,
                    execution => IsDueOrStarted(execution, now),
                    cancel
                );
                // If there is nothing to kill, fetch the job, so that a mistyped name is reported as an error.
                if (active.Count == 0)
                    await session.Api.GetJobAsync(job, cancel);
                else
                    consent.Confirm(parsed, session.Terminal, $"Kill {Pluralize(active.Count, "execution")} of {job}?");
                var why = reason.Read(parsed, session.Terminal);
                await KillAllAsync(session, job, active, why, "running or queued", cancel);
            }
        )
        {
            name,
            consent.Option,
        };
        reason.AddTo(verb);
        return verb;
    }

    // Attempt states are checked too, in case the client's clock is behind the server's.
    private static bool IsDueOrStarted(ExecutionResponse execution, DateTimeOffset now) =>
        execution.Due <= now
        || execution.Trigger == "manual"
        || execution.Attempts.Any(attempt => attempt.State is "running" or "queued" || attempt.StartedAt is not null);

    private static ValueTask<List<string>> ListUnfinishedIdsAsync(
        Session session,
        string job,
        Func<ExecutionResponse, bool> wanted,
        CancellationToken cancel
    ) =>
        session
            .Api.ListExecutionsAsync(new ExecutionFilter(job, State: "open"), cancel: cancel)
            .Where(item => wanted(item.Value))
            .Select(item => item.Value.Id)
            .ToListAsync(cancel);

    private static async Task KillAllAsync(
        Session session,
        string job,
        List<string> ids,
        OperationReason why,
        string kind,
        CancellationToken cancel
    )
    {
        var killed = new ConcurrentQueue<Response<KilledResponse>>();
        var limits = new ParallelOptions
        {
            MaxDegreeOfParallelism = ApiConnection.Parallelism,
            CancellationToken = cancel,
        };
        await Parallel.ForEachAsync(ids, limits, async (id, stop) =>
        {
            try
            {
                killed.Enqueue(await session.Api.KillExecutionAsync(id, why, stop));
            }
            catch (Failure failure)
                when (failure.HttpStatus == 404 || failure.HasCode(ProblemCodes.ExecutionEnded, "has ended already"))
            {
                // The execution finished or was revoked after the list was read.
            }
        });
        await session.PrintListAsync(killed.ToAsyncEnumerable(), one => one.ExecutionId, PrintSummaryAsync);

        Task PrintSummaryAsync()
        {
            var awaited = DescribeRestartingNodes(killed.Select(one => one.Value));
            var killing = $"killing {Pluralize(killed.Count, "execution")} of {job}{awaited}";
            return session.Terminal.Out.WriteLineAsync(killed.IsEmpty ? $"{job} has no {kind} executions" : killing);
        }
    }

    private static string DescribeKill(KilledResponse answer)
    {
        var nodes = string.Join(", ", answer.Nodes);
        return nodes.Length == 0
            ? $"killed {answer.ExecutionId} (not assigned to any node)"
            : $"killing {answer.ExecutionId} on {nodes}{DescribeRestartingNodes([answer])}";
    }

    private static string DescribeRestartingNodes(IEnumerable<KilledResponse> answers) =>
        answers.SelectMany(answer => answer.Awaited ?? []).Distinct().Order(StringComparer.Ordinal).ToList() switch
        {
            [] => "",
            [var node] => $"; {node} is offline, so the kill takes effect there when it returns",
            var nodes => $"; {NameList.Summarize(nodes)} are offline, so the kill takes effect there when they return",
        };
}
