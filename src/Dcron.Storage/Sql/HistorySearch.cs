namespace Dcron.Storage.Sql;

/// <summary>Selects the candidates for a search in SQL: the executions that have a matching attempt.</summary>
internal static class HistorySearch
{
    // Limits per page. Output is searched in memory, because neither database folds the case of all Unicode letters.
    private const int MaxOutputsPerPage = 3_000;
    private const long MaxCharactersPerPage = 32_000_000;
    private const int OutputsPerQuery = 100;

    // The attempt on the node need not be the one that has the outcome.
    private const string AnyAttemptOnNodeSql = """
        EXISTS (SELECT 1 FROM dcron_attempts WHERE job = a.job AND due = a.due AND suffix = a.suffix AND node = @node)
        """;

    // The first condition is redundant, but lets the database seek to the start of the page in the index.
    private const string AfterCursorSql =
        "due <= @lastDue AND (due < @lastDue OR job < @lastJob OR (job = @lastJob AND suffix < @lastSuffix))";

    public static readonly Comparer<ExecutionId> NewestFirst = Comparer<ExecutionId>.Create(
        (a, b) =>
            a.Due != b.Due ? b.Due.CompareTo(a.Due)
            : a.Job != b.Job ? b.Job.CompareTo(a.Job)
            : string.CompareOrdinal(b.Suffix, a.Suffix)
    );

    public static async Task<Page<RecordedExecution>> FindCandidatesAsync(
        HistoryDatabase database,
        ExecutionQuery query,
        ExecutionId? startAfter,
        int limit,
        CancellationToken cancel
    )
    {
        if (query.Output is not null)
            return await SearchOutputAsync(database, query, startAfter, limit, cancel);
        var found = await ReadExecutionsAsync(database, query, startAfter, limit + 1, cancel);
        var next = found.Count > limit ? found[limit - 1].Id.ToString() : null;
        return new Page<RecordedExecution>([.. found.Take(limit)], next);
    }

    private static async Task<Page<RecordedExecution>> SearchOutputAsync(
        HistoryDatabase database,
        ExecutionQuery query,
        ExecutionId? startAfter,
        int limit,
        CancellationToken cancel
    )
    {
        var found = new List<RecordedExecution>();
        var characters = 0L;
        for (
            var outputs = 0;
            outputs < MaxOutputsPerPage && characters < MaxCharactersPerPage;
            outputs += OutputsPerQuery
        )
        {
            var batch = await ReadExecutionsAsync(database, query, startAfter, OutputsPerQuery, cancel);
            foreach (var execution in batch)
            {
                startAfter = execution.Id;
                characters += execution.Attempts.Sum(a => (long)a.Output.Length);
                if (!query.MatchesOutput(execution))
                    continue;
                found.Add(execution with { Attempts = [.. execution.Attempts.Select(a => a with { Output = "" })] });
                if (found.Count == limit)
                    return new Page<RecordedExecution>([.. found], startAfter.ToString());
            }

            if (batch.Count < OutputsPerQuery)
                return new Page<RecordedExecution>([.. found], null);
        }

        return new Page<RecordedExecution>([.. found], startAfter.ToString());
    }

    private static async Task<List<RecordedExecution>> ReadExecutionsAsync(
        HistoryDatabase database,
        ExecutionQuery query,
        ExecutionId? startAfter,
        int limit,
        CancellationToken cancel
    )
    {
        var (filter, parameters) = BuildFilter(database, query, startAfter);
        var keys = $"""
            SELECT DISTINCT due, job, suffix FROM dcron_attempts AS a WHERE {filter}
            ORDER BY due DESC, job DESC, suffix DESC LIMIT @limit
            """;
        if (query is { Summarized: true, Output: null })
        {
            var found = await SqlSummaries.ReadAsync(database, keys, [.. parameters, ("limit", limit)], cancel);
            return [.. found.OrderBy(e => e.Id, NewestFirst)];
        }

        var sql = $"""
            SELECT {AttemptRow.ColumnsBeforeOutput}, {(query.Output is null ? "''" : "output")}
            FROM ({keys}) AS keys JOIN dcron_attempts USING (job, due, suffix)
            """;
        var rows = await database.QueryAsync(sql, AttemptRow.Read, cancel, [.. parameters, ("limit", limit)]);
        return [.. AttemptRow.SortAndGroupByExecution(rows).OrderBy(e => e.Id, NewestFirst)];
    }

    private static (string Sql, List<(string, object)> Parameters) BuildFilter(
        HistoryDatabase database,
        ExecutionQuery query,
        ExecutionId? startAfter
    )
    {
        List<string> conditions = ["TRUE"];
        List<(string, object)> parameters = [];
        if (query.Job is { } job)
            Add(database.JobConditionSql("@job"), ("job", job.Value));
        if (query.From is { } from)
            Add("due >= @from", ("from", from.AddTicks(TimeSpan.TicksPerSecond - 1).ToUnixTimeSeconds()));
        if (query.To is { } to)
            Add("due <= @to", ("to", to.ToUnixTimeSeconds()));
        if (query.Trigger is { } trigger)
            Add("trigger = @trigger", ("trigger", (int)trigger));
        if (!query.Outcomes.IsEmpty)
            Add($"outcome IN ({string.Join(", ", query.Outcomes.Select(outcome => (int)outcome))})");

        // This condition is redundant, but lets the database use the small partial index of unsuccessful attempts.
        if (!query.Outcomes.IsEmpty && !query.Outcomes.Contains(Outcome.Succeeded))
            Add("outcome > 1");
        if (query.Node is { } node)
            Add(query.Outcomes.IsEmpty ? "node = @node" : AnyAttemptOnNodeSql, ("node", node));
        if (startAfter is { } id)
            Add(
                AfterCursorSql,
                ("lastDue", id.Due.ToUnixTimeSeconds()),
                ("lastJob", id.Job.Value),
                ("lastSuffix", id.Suffix)
            );
        return (string.Join(" AND ", conditions), parameters);

        void Add(string condition, params (string, object)[] values)
        {
            conditions.Add(condition);
            parameters.AddRange(values);
        }
    }
}
