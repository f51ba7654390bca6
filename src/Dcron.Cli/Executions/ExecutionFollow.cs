using Dcron.Cli.Api;
using Dcron.Cli.Commands;
using Dcron.Cli.Events;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Client;
using Dcron.Contracts.Responses;

namespace Dcron.Cli.Executions;

/// <summary>Stays with an execution until it has ended, and prints what its attempts write, one attempt after the other.</summary>
internal sealed class ExecutionFollow(Session session, string id)
{
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(500);

    private readonly HashSet<string> printed = [];
    private readonly HashSet<string> said = [];

    /// <summary>The execution as it ended. Where its attempts stand is said on standard error meanwhile.</summary>
    public async Task<Response<ExecutionResponse>> RunAsync(CancellationToken cancel)
    {
        Task<Response<ExecutionResponse>> Look() => session.Api.GetExecutionAsync(ExecutionCommands.Checked(id), cancel);
        for (var first = true; ; first = false)
        {
            var execution = first ? await Look() : await RetryWhileUnavailable.AskAsync(session.Terminal, Look, cancel);
            var attempts = execution.Value.Attempts.ToList();
            foreach (var attempt in attempts)
                if (Where(attempt) is var state && said.Add(state)) session.Terminal.Note(state);

            var next = session.ForPeople ? attempts.Find(attempt => HasBegun(attempt) && printed.Add(AttemptText.Who(attempt))) : null;
            if (next is not null) await PrintAsync(next, cancel);
            else if (execution.Value.Outcome is { Length: > 0 }) return execution;
            else await Task.Delay(BetweenLooks, session.Terminal.Clock, cancel);
        }
    }

    // One that never had a node has written nothing.
    private static bool HasBegun(AttemptResponse attempt) => attempt.Node.Length > 0 && (attempt.Outcome is { Length: > 0 } || attempt.State == "running");

    private static string Where(AttemptResponse attempt) =>
        $"{AttemptText.Who(attempt)}: {AttemptText.Outcome(attempt)}{(attempt.Reason is { Length: > 0 } reason ? $" ({StoredReason.Display(reason)})" : "")}";

    private async Task PrintAsync(AttemptResponse attempt, CancellationToken cancel)
    {
        var feed = new EventFeed(last => session.Api.OpenOutputAsync(id, attempt.Node, attempt.Number, last, cancel), session.Terminal);
        await foreach (var json in feed.ReadAsync(cancel))
        {
            // The last event has none.
            if (json.Raw(nameof(OutputEvent.Text)) is null) return;
            var part = ResponseReader.Read<OutputEvent>(json);
            if (part.Skipped > 0) session.Terminal.Note($"{part.Skipped} bytes of output omitted here");
            session.Terminal.Out.Write(part.Text);
            session.Terminal.Out.Flush();
        }
    }
}
