using Dcron.Core.Causes;

namespace Dcron.Application.Search;

/// <param name="MatchingLines">The first few lines that contain the text.</param>
public sealed record OutputHit(ExecutionId Execution, Outcome? Outcome, ImmutableArray<string> MatchingLines);

/// <summary>Searches the output of recorded runs, newest first. It scans page by page, because an index would add cost
/// to every run.</summary>
public static class OutputSearch
{
    public const int MinQueryLength = 3;
    public const int MaxQueryLength = 200;

    private const int MaxLinesPerHit = 3;
    private const int RunsPerPage = 10;

    /// <summary>A page may be empty. The search is complete only when a page has no next cursor.</summary>
    public static async Task<Page<OutputHit>> SearchPageAsync(
        IDcronClient client,
        string text,
        string? cursor,
        CancellationToken cancel
    )
    {
        var page = await client.SearchExecutionsAsync(
            new ExecutionQuery { Output = text },
            cursor,
            RunsPerPage,
            cancel
        );
        var runs = await Task.WhenAll(page.Items.Select(run => client.FindExecutionAsync(run.Id, cancel)));
        var hits =
            from run in runs.OfType<ExecutionView>()
            let lines = run.Attempts.SelectMany(attempt => OutputLines.FindLinesContaining(attempt.Output, text))
            select new OutputHit(run.Id, run.Outcome, [.. lines.Distinct().Take(MaxLinesPerHit)]);
        return new([.. hits.Where(hit => !hit.MatchingLines.IsEmpty)], page.Next);
    }
}
