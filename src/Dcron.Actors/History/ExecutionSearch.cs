namespace Dcron.Actors.History;

/// <summary>Filters a store's candidates into one page of search results. A store can select executions that have a
/// matching attempt, but the outcome depends on all attempts, so it is checked here.</summary>
public static class ExecutionSearch
{
    // Bounds the work per page, because many candidates may not match. For example, an execution that succeeded on a
    // retry is a candidate in a search for failures.
    private const int MaxBatchesPerPage = 20;

    /// <exception cref="FormatException">The cursor is invalid.</exception>
    public static ExecutionId? ParseCursor(string? cursor) => cursor is null ? null : ExecutionId.Parse(cursor);

    /// <param name="readCandidates">Reads the batch that follows an execution. In an output search, one batch uses up
    /// the store's scan limit.</param>
    public static Task<Page<RecordedExecution>> FindPageAsync(
        ExecutionQuery query,
        string? cursor,
        int limit,
        Func<ExecutionId?, Task<Page<RecordedExecution>>> readCandidates
    ) =>
        Paging
            .ReadPagesAsync(next => readCandidates(ParseCursor(next)), cursor)
            .Take(query.Output is null ? MaxBatchesPerPage : 1)
            .Select(batch => batch with { Items = [.. batch.Items.Where(query.Matches)] })
            .FillPageAsync(limit, execution => execution.Id.ToString());
}
