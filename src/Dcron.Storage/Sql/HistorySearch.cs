using LinqToDB;
using LinqToDB.Async;
using LinqToDB.Data;

namespace Dcron.Storage.Sql;

/// <summary>
/// Searches executions across jobs. SQL selects candidates that have a matching attempt. The outcome depends on all
/// attempts of an execution, so it is checked in memory.
/// </summary>
internal static class HistorySearch
{
    // Bounds the queries per page, because executions that succeeded on a retry are false candidates in a search for
    // failures.
    private const int MaxQueriesPerPage = 20;

    // Output is searched in memory, because neither database folds the case of all Unicode letters. These limits apply
    // per page.
    private const int MaxOutputs = 3_000;
    private const long MaxCharacters = 32_000_000;
    private const int OutputsPerQuery = 100;

    public static readonly Comparer<ExecutionId> Order = Comparer<ExecutionId>.Create(
        (a, b) =>
            a.Due != b.Due ? b.Due.CompareTo(a.Due)
            : a.Job != b.Job ? b.Job.CompareTo(a.Job)
            : string.CompareOrdinal(b.Suffix, a.Suffix)
    );

    public static async Task<Page<RecordedExecution>> FindAsync(
        DataConnection db,
        ExecutionQuery query,
        ExecutionId? behind,
        int limit,
        CancellationToken cancel
    )
    {
        var found = new List<RecordedExecution>();
        for (var turn = 0; turn < (query.Output is null ? MaxQueriesPerPage : 1); turn++)
        {
            var candidates = await FindCandidatesAsync(db, query, behind, limit + 1, cancel);
            found.AddRange(candidates.Items.Where(query.Matches));
            if (found.Count > limit)
                return new Page<RecordedExecution>([.. found.Take(limit)], found[limit - 1].Id.ToString());
            if (candidates.Next is null)
                return new Page<RecordedExecution>([.. found], null);
            behind = ExecutionId.Parse(candidates.Next);
        }

        return new Page<RecordedExecution>([.. found], behind.ToString());
    }

    public static async Task<Page<RecordedExecution>> FindCandidatesAsync(
        DataConnection db,
        ExecutionQuery query,
        ExecutionId? behind,
        int most,
        CancellationToken cancel
    )
    {
        if (query.Output is not null)
            return await SearchOutputAsync(db, query, behind, most, cancel);
        var found = await ReadAsync(db, query, behind, most + 1, cancel);
        return new Page<RecordedExecution>(
            [.. found.Take(most)],
            found.Count > most ? found[most - 1].Id.ToString() : null
        );
    }

    private static async Task<Page<RecordedExecution>> SearchOutputAsync(
        DataConnection db,
        ExecutionQuery query,
        ExecutionId? behind,
        int most,
        CancellationToken cancel
    )
    {
        var found = new List<RecordedExecution>();
        for (
            var (looked, characters) = (0, 0L);
            looked < MaxOutputs && characters < MaxCharacters;
            looked += OutputsPerQuery
        )
        {
            var some = await ReadAsync(db, query, behind, OutputsPerQuery, cancel);
            foreach (var execution in some)
            {
                behind = execution.Id;
                characters += execution.Attempts.Sum(a => (long)a.Output.Length);
                if (!query.MatchesOutput(execution))
                    continue;
                found.Add(execution with { Attempts = [.. execution.Attempts.Select(a => a with { Output = "" })] });
                if (found.Count == most)
                    return new Page<RecordedExecution>([.. found], behind.ToString());
            }

            if (some.Count < OutputsPerQuery)
                return new Page<RecordedExecution>([.. found], null);
        }

        return new Page<RecordedExecution>([.. found], behind.ToString());
    }

    private static async Task<List<RecordedExecution>> ReadAsync(
        DataConnection db,
        ExecutionQuery query,
        ExecutionId? behind,
        int most,
        CancellationToken cancel
    )
    {
        var attempts = db.GetTable<AttemptRow>();
        var keys = FilterByOutcomeAndNode(
                attempts,
                AfterCursor(FilterByJobTimeAndTrigger(attempts, query), behind),
                query
            )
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
            .Take(most);
        var whole = keys.InnerJoin(
            attempts,
            (k, a) => a.Job == k.Job && a.Due == k.Due && a.Suffix == k.Suffix,
            (k, a) => a
        );
        var rows = await (query.Output is null ? SqlExecutionStore.WithoutOutput(whole) : whole).ToListAsync(cancel);
        rows.Sort(AttemptRow.CompareKeys);
        return [.. AttemptRow.Group(rows).OrderBy(e => e.Id, Order)];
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

        // Redundant, but lets the database use the small partial index of unsuccessful attempts.
        if (!query.Outcomes.Contains(Outcome.Succeeded))
            attempts = attempts.Where(a => a.Outcome > (int)Outcome.Succeeded);
        var outcomes = query.Outcomes.Select(o => (int)o).ToArray();
        attempts = attempts.Where(a => outcomes.Contains(a.Outcome));
        return node is null
            ? attempts
            : attempts.Where(a =>
                all.Any(b => b.Job == a.Job && b.Due == a.Due && b.Suffix == a.Suffix && b.Node == node)
            );
    }

    private static IQueryable<AttemptRow> AfterCursor(IQueryable<AttemptRow> attempts, ExecutionId? cursor)
    {
        if (cursor is not { } behind)
            return attempts;
        var due = behind.Due.ToUnixTimeSeconds();
        var job = behind.Job.Value;
        var suffix = behind.Suffix;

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
