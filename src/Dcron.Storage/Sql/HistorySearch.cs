using LinqToDB.Async;

namespace Dcron.Storage.Sql;

/// <summary>Selects the candidates for a search in SQL: the executions that have a matching attempt.</summary>
internal static class HistorySearch
{
    // Limits per page. Output is searched in memory, because neither database folds the case of all Unicode letters.
    private const int MaxOutputsPerPage = 3_000;
    private const long MaxCharactersPerPage = 32_000_000;
    private const int OutputsPerQuery = 100;

    public static readonly Comparer<ExecutionId> NewestFirst = Comparer<ExecutionId>.Create(
        (a, b) =>
            a.Due != b.Due ? b.Due.CompareTo(a.Due)
            : a.Job != b.Job ? b.Job.CompareTo(a.Job)
            : string.CompareOrdinal(b.Suffix, a.Suffix)
    );

    public static async Task<Page<RecordedExecution>> FindCandidatesAsync(
        DataConnection db,
        ExecutionQuery query,
        ExecutionId? startAfter,
        int limit,
        CancellationToken cancel
    )
    {
        if (query.Output is not null)
            return await SearchOutputAsync(db, query, startAfter, limit, cancel);
        var found = await ReadExecutionsAsync(db, query, startAfter, limit + 1, cancel);
        var next = found.Count > limit ? found[limit - 1].Id.ToString() : null;
        return new Page<RecordedExecution>([.. found.Take(limit)], next);
    }

    private static async Task<Page<RecordedExecution>> SearchOutputAsync(
        DataConnection db,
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
            var batch = await ReadExecutionsAsync(db, query, startAfter, OutputsPerQuery, cancel);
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
        DataConnection db,
        ExecutionQuery query,
        ExecutionId? startAfter,
        int limit,
        CancellationToken cancel
    )
    {
        var attempts = db.GetTable<AttemptRow>();
        var candidates = FilterAfterCursor(FilterByJobTimeAndTrigger(attempts, query), startAfter);
        var keys = FilterByOutcomeAndNode(attempts, candidates, query)
            .Select(a => new
            {
                a.Due,
                a.Job,
                a.Suffix,
            })
            .Distinct()
            .OrderByDescending(k => k.Due)
            .ThenByDescending(k => k.Job)
            .ThenByDescending(k => k.Suffix)
            .Take(limit);
        var fullRows = keys.InnerJoin(
            attempts,
            (k, a) => a.Job == k.Job && a.Due == k.Due && a.Suffix == k.Suffix,
            (k, a) => a
        );
        var selected = query.Output is null ? SqlExecutionStore.WithoutOutput(fullRows) : fullRows;
        var rows = await selected.ToListAsync(cancel);
        rows.Sort(AttemptRow.CompareKeys);
        return [.. AttemptRow.GroupSortedByExecution(rows).OrderBy(e => e.Id, NewestFirst)];
    }

    private static IQueryable<AttemptRow> FilterByJobTimeAndTrigger(
        IQueryable<AttemptRow> attempts,
        ExecutionQuery query
    )
    {
        if (query.Job is { Value: var job })
            attempts = attempts.Where(a => a.Job == job);
        if (query.From?.AddTicks(TimeSpan.TicksPerSecond - 1).ToUnixTimeSeconds() is { } from)
            attempts = attempts.Where(a => a.Due >= from);
        if (query.To?.ToUnixTimeSeconds() is { } to)
            attempts = attempts.Where(a => a.Due <= to);
        if ((int?)query.Trigger is { } trigger)
            attempts = attempts.Where(a => a.Trigger == trigger);
        return attempts;
    }

    private static IQueryable<AttemptRow> FilterByOutcomeAndNode(
        IQueryable<AttemptRow> all,
        IQueryable<AttemptRow> attempts,
        ExecutionQuery query
    )
    {
        var node = query.Node;
        if (query.Outcomes.IsEmpty)
            return node is null ? attempts : attempts.Where(a => a.Node == node);

        // This condition is redundant, but lets the database use the small partial index of unsuccessful attempts.
        if (!query.Outcomes.Contains(Outcome.Succeeded))
            attempts = attempts.Where(a => a.Outcome > (int)Outcome.Succeeded);
        var outcomes = query.Outcomes.Select(o => (int)o).ToArray();
        attempts = attempts.Where(a => outcomes.Contains(a.Outcome));
        if (node is null)
            return attempts;
        return attempts.Where(a =>
            all.Any(b => b.Job == a.Job && b.Due == a.Due && b.Suffix == a.Suffix && b.Node == node)
        );
    }

    private static IQueryable<AttemptRow> FilterAfterCursor(IQueryable<AttemptRow> attempts, ExecutionId? cursor)
    {
        if (cursor is not { } startAfter)
            return attempts;
        var due = startAfter.Due.ToUnixTimeSeconds();
        var job = startAfter.Job.Value;
        var suffix = startAfter.Suffix;

        // The first condition is redundant, but lets the database seek to the start of the page in the index.
        return attempts.Where(a =>
            a.Due <= due
            && (
                a.Due < due
                || string.CompareOrdinal(a.Job, job) < 0
                || (a.Job == job && string.CompareOrdinal(a.Suffix, suffix) < 0)
            )
        );
    }
}
