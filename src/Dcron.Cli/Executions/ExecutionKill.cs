using System.Collections.Concurrent;
using System.CommandLine;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Client;
using Dcron.Contracts.Responses;

namespace Dcron.Cli.Executions;

/// <summary>Ends an execution: what runs is stopped, what has not started never will, and nothing is tried again.</summary>
internal static class ExecutionKill
{
    public static Verb Build(GlobalOptions options)
    {
        var id = ExecutionCommands.IdArgument();
        id.Arity = ArgumentArity.ZeroOrOne;
        var job = new Option<string?>("--job") { Description = "Kill all unfinished executions of this job instead of one ID.", HelpName = "NAME" };
        var (reason, consent) = (new ReasonOptions(), new Confirmation());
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
                        var wanted = ExecutionCommands.Checked(one);
                        consent.Get(parsed, session.Terminal, $"Kill {one}?");
                        var answer = await session.Api.KillExecutionAsync(wanted, why, cancel);
                        session.Say(answer, answer.Value.ExecutionId, Said(answer.Value));
                        break;
                    case (null, { Length: > 0 } name):
                        var filter = new ExecutionFilter(name, State: "open");
                        var open = await session.Api.ListExecutionsAsync(filter, cancel: cancel).Select(item => item.Value.Id).ToListAsync(cancel);
                        if (open.Count > 0) consent.Get(parsed, session.Terminal, $"Kill {Count(open.Count)} of {name}?", named: false);
                        await KillAllAsync(session, name, open, why, cancel);
                        break;
                    default:
                        throw Failure.WrongCall("Specify either an execution ID or --job NAME.");
                }
            })
        { id, job, consent.Option };
        reason.AddTo(verb);
        return verb;
    }

    private static async Task KillAllAsync(Session session, string job, List<string> ids, OperationReason why, CancellationToken cancel)
    {
        var killed = new ConcurrentQueue<Response<KilledResponse>>();
        await Parallel.ForEachAsync(ids, new ParallelOptions { MaxDegreeOfParallelism = ApiConnection.Parallelism, CancellationToken = cancel },
            async (id, stop) =>
        {
            try
            {
                killed.Enqueue(await session.Api.KillExecutionAsync(id, why, stop));
            }
            catch (Failure failure) when (failure.Status == 404 || failure.Message.Contains("has ended already", StringComparison.Ordinal))
            {
                // It ended, or was withdrawn, after the list was read.
            }
        });
        await session.PrintListAsync(
            killed.ToAsyncEnumerable(), one => one.ExecutionId,
            () => session.Terminal.Out.WriteLineAsync(killed.IsEmpty ? $"{job} has no unfinished executions" : $"killing {Count(killed.Count)} of {job}"));
    }

    private static string Count(int executions) => executions == 1 ? "1 execution" : $"{executions} executions";

    private static string Said(KilledResponse answer)
    {
        var nodes = string.Join(", ", answer.Nodes);
        return nodes.Length == 0
            ? $"killed {answer.ExecutionId} (not assigned to any node)"
            : $"killing {answer.ExecutionId} on {nodes}";
    }
}
