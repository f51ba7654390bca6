using Dcron.Cli.Commands;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Executions;

/// <summary>Lists executions with one row each, however many nodes they ran on.</summary>
internal static class SummaryList
{
    /// <summary>Piped output and JSON keep every attempt, because scripts read them.</summary>
    public static bool IsWanted(Session session) => session.IsHumanReadable && session.Terminal.OutIsTerminal;

    /// <summary>Reads the full list instead if the server's release has no summaries.</summary>
    public static async IAsyncEnumerable<T> WithFallbackAsync<T>(
        this IAsyncEnumerable<T> summaries,
        IAsyncEnumerable<T> full
    )
    {
        await using var items = summaries.GetAsyncEnumerator();
        bool? hasItem;
        try
        {
            hasItem = await items.MoveNextAsync();
        }
        catch (Failure failure) when (failure.HttpStatus == 400)
        {
            hasItem = null;
        }

        if (hasItem is null)
            await foreach (var item in full)
                yield return item;
        for (; hasItem == true; hasItem = await items.MoveNextAsync())
            yield return items.Current;
    }

    /// <summary>An attempt that spans the whole execution, for a table row.</summary>
    public static AttemptResponse ToRow(ExecutionResponse execution, ExecutionSummaryResponse summary) =>
        (
            execution.Attempts.FirstOrDefault(a => a.State == "running")
            ?? execution.Attempts.FirstOrDefault(a => a.State != "ended")
            ?? execution.Attempts[0]
        ) with
        {
            Node = $"{summary.NodeCount} nodes",
            Number = execution.Attempts.Max(a => a.Number),
            Outcome = execution.Outcome,
            StartedAt = execution.Attempts.Min(a => a.StartedAt),
            FinishedAt = execution.Outcome is null ? null : execution.Attempts.Max(a => a.FinishedAt),
            ExitCode = null,
            Reason = summary.Text,
        };
}
