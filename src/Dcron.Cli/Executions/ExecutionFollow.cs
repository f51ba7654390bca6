using System.Text.Json;
using Dcron.Cli.Api;
using Dcron.Cli.Commands;
using Dcron.Cli.Events;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Executions;

/// <summary>Stays with an execution until it has ended, and prints what its attempts write, one attempt after the other.</summary>
internal sealed class ExecutionFollow(Session session, string id)
{
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(500);

    private readonly HashSet<string> printed = [];
    private readonly HashSet<string> said = [];

    /// <summary>The execution as it ended. Where its attempts stand is said on standard error meanwhile.</summary>
    public async Task<JsonElement> RunAsync(CancellationToken cancel)
    {
        Task<JsonElement> Look() => session.Api.GetAsync(ExecutionCommands.PathOf(id), cancel);
        for (var first = true; ; first = false)
        {
            var execution = first ? await Look() : await RetryWhileUnavailable.AskAsync(session.Terminal, Look, cancel);
            var attempts = execution.Items("attempts").ToList();
            foreach (var attempt in attempts)
                if (Where(attempt) is var state && said.Add(state)) session.Terminal.Note(state);

            var next = session.ForPeople ? attempts.Find(attempt => HasBegun(attempt) && printed.Add(Who(attempt))) : default;
            if (next.ValueKind == JsonValueKind.Object) await PrintAsync(next, cancel);
            else if (execution.Text("outcome").Length > 0) return execution;
            else await Task.Delay(BetweenLooks, session.Terminal.Clock, cancel);
        }
    }

    // One that never had a node has written nothing.
    private static bool HasBegun(JsonElement attempt) => attempt.Text("node").Length > 0 && (attempt.Text("outcome").Length > 0 || attempt.Text("state") == "running");

    private static string Who(JsonElement attempt) => $"{attempt.Text("node")}, attempt {attempt.Text("number")}";

    private static string Where(JsonElement attempt) =>
        $"{Who(attempt)}: {AttemptText.Outcome(attempt)}{(attempt.Text("reason") is { Length: > 0 } reason ? $" ({reason})" : "")}";

    private async Task PrintAsync(JsonElement attempt, CancellationToken cancel)
    {
        var path = $"{ExecutionCommands.PathOf(id)}/output" + Query.Of(("follow", "true"), ("node", attempt.Text("node")), ("attempt", attempt.Text("number")));
        await foreach (var part in new EventFeed(session.Api, session.Terminal.Clock, session.Terminal.Note).ReadAsync(path, cancel))
        {
            // The last event has none.
            if (part.Member("text") is null) return;
            if (part.Text("skipped") is not ("0" or "")) session.Terminal.Note($"{part.Text("skipped")} bytes were left out here");
            session.Terminal.Out.Write(part.Text("text"));
            session.Terminal.Out.Flush();
        }
    }
}
