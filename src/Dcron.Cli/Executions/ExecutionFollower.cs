using Dcron.Cli.Api;
using Dcron.Cli.Commands;
using Dcron.Cli.Events;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Executions;

/// <summary>Follows an execution until it finishes, and prints the output of its attempts in sequence.</summary>
internal sealed class ExecutionFollower(Session session, string executionId)
{
    private const int MaxNodesWithOwnNotes = 10;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    // How long an existing execution may be missing from the history, as after a failover.
    private static readonly TimeSpan MaxHistoryLag = TimeSpan.FromSeconds(30);

    private readonly HashSet<string> printedAttempts = [];
    private readonly HashSet<string> printedStates = [];

    /// <summary>If false, only waits for the outcome.</summary>
    public bool PrintsOutput { get; init; } = true;

    /// <summary>The number of existing output lines to print, or null for all.</summary>
    public int? TailLineCount { get; init; }

    /// <summary>The only node to print, or null for all.</summary>
    public string? Node { get; init; }

    /// <summary>Whether the server has just accepted the execution. If so, even the first request for it is
    /// retried.</summary>
    public bool IsKnownToExist { get; init; }

    /// <summary>Returns the finished execution. State changes of its attempts are printed on standard error.</summary>
    public async Task<Response<ExecutionResponse>> FollowUntilFinishedAsync(CancellationToken cancel)
    {
        for (var first = !IsKnownToExist; ; first = false)
        {
            var execution = first ? await GetExecutionAsync(cancel) : await GetExecutionWithRetriesAsync(cancel);
            var attempts = execution.Value.Attempts.Where(attempt => attempt.Node == (Node ?? attempt.Node)).ToList();
            IEnumerable<string> states =
                execution.Value.Summary is { NodeCount: > MaxNodesWithOwnNotes } summary
                && Node is null
                && !PrintsOutput
                    ? [summary.Text]
                    : attempts.Select(DescribeState);
            foreach (var state in states.Where(printedStates.Add))
                session.Terminal.PrintNote(state);

            var ready = PrintsOutput && session.IsHumanReadable ? attempts.FindAll(TryMarkAsPrinted) : [];
            foreach (var attempt in ready)
                await PrintOutputIfAvailableAsync(attempt, cancel);
            if (ready.Count > 0)
                continue;
            if (execution.Value.Outcome is { Length: > 0 })
                return execution;
            await Task.Delay(PollInterval, session.Terminal.Clock, cancel);
        }
    }

    private bool TryMarkAsPrinted(AttemptResponse attempt) =>
        HasStartedOnNode(attempt) && printedAttempts.Add(AttemptText.FormatNodeAndNumber(attempt));

    private Task<Response<ExecutionResponse>> GetExecutionAsync(CancellationToken cancel) =>
        session.Api.GetExecutionAsync(ExecutionCommands.ValidateId(executionId), cancel);

    private async Task<Response<ExecutionResponse>> GetExecutionWithRetriesAsync(CancellationToken cancel)
    {
        for (var waited = TimeSpan.Zero; ; waited += PollInterval)
        {
            try
            {
                return await RetryWhileUnavailable.RunAsync(session.Terminal, () => GetExecutionAsync(cancel), cancel);
            }
            catch (Failure failure) when (failure.HttpStatus == 404 && waited < MaxHistoryLag)
            {
                await Task.Delay(PollInterval, session.Terminal.Clock, cancel);
            }
        }
    }

    // An attempt that was never placed on a node has no output.
    private static bool HasStartedOnNode(AttemptResponse attempt) =>
        attempt.Node.Length > 0 && (attempt.Outcome is { Length: > 0 } || attempt.State == "running");

    private static string DescribeState(AttemptResponse attempt) =>
        $"{AttemptText.FormatNodeAndNumber(attempt)}: {AttemptText.FormatOutcomeOrState(attempt)}{(attempt.Reason is { Length: > 0 } reason ? $" ({StoredReason.ToDisplayText(reason)})" : "")}";

    // Unavailable output is only a warning, so that it is not mistaken for a failed execution.
    private async Task PrintOutputIfAvailableAsync(AttemptResponse attempt, CancellationToken cancel)
    {
        try
        {
            await StreamOutputAsync(attempt, cancel);
        }
        catch (Failure failure) when (failure.HttpStatus == 404)
        {
            var name = AttemptText.FormatNodeAndNumber(attempt);
            session.Terminal.PrintNote($"{name}: cannot read the output: {failure.Message}");
        }
    }

    private async Task StreamOutputAsync(AttemptResponse attempt, CancellationToken cancel)
    {
        Task<HttpResponseMessage> Open(string? last) =>
            RetryWhileUnavailable.RunAsync(
                session.Terminal,
                () => session.Api.OpenOutputAsync(executionId, attempt.Node, attempt.Number, last, cancel),
                cancel
            );
        var written = TailLineCount is null
            ? ""
            : (attempt is { Output: "", OutputCut: > 0 } ? null : attempt.Output)
                ?? await session.Api.GetOutputAsync(executionId, attempt.Node, attempt.Number, cancel);
        var skippedLines = OutputPrinter.CountLinesBeforeTail(written, TailLineCount);
        using var printer = new OutputPrinter(session.Terminal, skippedLines);
        var feed = new EventFeed(Open, session.Terminal);
        await foreach (var json in feed.ReadAsync(cancel))
        {
            // The final event has no text.
            if (json.FindMember(nameof(OutputEvent.Text)) is null)
                return;
            var part = ResponseReader.Read<OutputEvent>(json);
            if (part.Skipped > 0)
                session.Terminal.PrintNote($"{part.Skipped} bytes of output omitted here");
            printer.Write(part.Text);
            session.Terminal.Out.Flush();
        }
    }
}
