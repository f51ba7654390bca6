using System.Collections.Concurrent;
using System.CommandLine;
using System.Text.Json;
using Dcron.Cli.Api;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Executions;

/// <summary>Ends an execution: what runs is stopped, what has not started never will, and nothing is tried again.</summary>
internal static class ExecutionKill
{
    public static Verb Build(GlobalOptions options)
    {
        var id = ExecutionCommands.IdArgument();
        id.Arity = ArgumentArity.ZeroOrOne;
        var job = new Option<string?>("--job") { Description = "Instead of an ID: every open execution of this job.", HelpName = "NAME" };
        var (reason, consent) = (new ReasonOptions(), new Confirmation());
        var verb = new Verb(
            "kill",
            "Ends an execution on every node, with all of its processes, and starts nothing more of it.",
            "dcron execution kill nightly-backup.20261124T030000Z --reason 'it hangs'",
            options,
            async (parsed, session, cancel) =>
            {
                var body = reason.Body(parsed, session.Terminal);
                switch (parsed.GetValue(id), parsed.GetValue(job))
                {
                    case ({ } one, null):
                        var path = ExecutionCommands.PathOf(one);
                        consent.Get(parsed, session.Terminal, $"Kill {one}?");
                        var answer = await session.Api.SendAsync(HttpMethod.Post, path + "/kill", body, cancel);
                        session.Print(answer, [answer.Text("executionId")], () => session.Terminal.Out.WriteLine(Said(answer)));
                        break;
                    case (null, { Length: > 0 } name):
                        var query = Query.Of([("job", name), ("state", "open")]);
                        var open = await session.Api.ListAsync("api/executions" + query, null, cancel).Select(item => item.Text("id")).ToListAsync(cancel);
                        if (open.Count > 0) consent.Get(parsed, session.Terminal, $"Kill {Count(open.Count)} of {name}?", named: false);
                        await KillAllAsync(session, name, open, body, cancel);
                        break;
                    default:
                        throw Failure.WrongCall("Give either the ID of an execution or --job NAME.");
                }
            })
        { id, job, consent.Option };
        reason.AddTo(verb);
        return verb;
    }

    private static async Task KillAllAsync(Session session, string job, List<string> ids, string? body, CancellationToken cancel)
    {
        var killed = new ConcurrentQueue<JsonElement>();
        await Parallel.ForEachAsync(ids, new ParallelOptions { MaxDegreeOfParallelism = ApiConnection.Parallelism, CancellationToken = cancel },
            async (id, stop) =>
        {
            try
            {
                killed.Enqueue(await session.Api.SendAsync(HttpMethod.Post, ExecutionCommands.PathOf(id) + "/kill", body, stop));
            }
            catch (Failure failure) when (failure.Status == 404 || failure.Message.Contains("has ended already", StringComparison.Ordinal))
            {
                // It ended, or was withdrawn, after the list was read.
            }
        });
        await session.PrintListAsync(
            killed.ToAsyncEnumerable(), "executionId",
            _ => session.Terminal.Out.WriteLineAsync(killed.IsEmpty ? $"{job} has no open execution" : $"killing {Count(killed.Count)} of {job}"));
    }

    private static string Count(int executions) => executions == 1 ? "1 execution" : $"{executions} executions";

    private static string Said(JsonElement answer)
    {
        var nodes = string.Join(", ", answer.Items("nodes").Select(node => node.ToString()));
        return nodes.Length == 0
            ? $"killed {answer.Text("executionId")}, which no node had"
            : $"killing {answer.Text("executionId")} on {nodes}";
    }
}
