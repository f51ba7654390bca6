using System.Text.Json;
using Dcron.Actors.Protocol;
using Dcron.Core.Executions;
using Dcron.Core.History;
using LinqToDB;
using LinqToDB.Async;
using LinqToDB.Data;

namespace Dcron.Storage.Sql;

/// <summary>
/// Counts executions by due time. The database does it for all whose attempts ended alike, which is nearly all; how the others ended follows
/// from their attempts, and is decided here.
/// </summary>
internal static class HistoryCounts
{
    // Lateness to three digits, as the chart has it: else there would be a row for nearly every late execution.
    private const string Alike =
        """
        SELECT CAST((due - @from) / @step AS integer), outcome,
          CASE WHEN late < 1000 THEN late WHEN late < 10000 THEN late / 10 * 10 WHEN late < 100000 THEN late / 100 * 100 WHEN late < 1000000 THEN late / 1000 * 1000
            ELSE late / 10000 * 10000 END,
          CAST(count(*) AS integer)
        FROM (
          SELECT due, min(outcome) AS outcome, CASE WHEN max(trigger) = 5 THEN NULL ELSE min(started) - COALESCE(min(CASE WHEN started IS NOT NULL THEN to_start END), due * 1000) END AS late
          FROM dcron_attempts WHERE due >= @from AND due < @end (job)
          GROUP BY due, job, suffix HAVING min(outcome) = max(outcome) (except)) AS executions
        GROUP BY 1, 2, 3
        """;

    // One parameter and one text for each execution: SQLite needs quadratic time to bind thousands of names, and for NOT IN on tuples.
    private const string Except = "AND (due < @earliest OR job || '/' || due || '/' || suffix NOT IN (SELECT value FROM (texts)))";

    public static async Task<ChartBuilder> ReadAsync(HistoryDatabase database, DataConnection db, ChartBuilder chart, ReadChart asked, CancellationToken cancel)
    {
        var (from, end) = (asked.From.ToUnixTimeSeconds(), chart.End.ToUnixTimeSeconds());
        List<DataParameter> parameters = [new("from", from), new("step", (long)asked.Step.TotalSeconds), new("end", end)];
        if (asked.Job is { } one) parameters.Add(new DataParameter("job", one.Value));
        var except = "";
        if (!asked.Except.IsEmpty)
        {
            var ids = asked.Except.Select(id => FormattableString.Invariant($"{id.Job.Value}/{id.Due.ToUnixTimeSeconds()}/{id.Suffix}"));
            parameters.AddRange([new("earliest", asked.Except.Min(id => id.Due).ToUnixTimeSeconds()), new("except", JsonSerializer.Serialize(ids))]);
            except = Except.Replace("(texts)", database.TextsOfJsonArray("@except"), StringComparison.Ordinal);
        }

        var query = Alike
            .Replace("(job)", asked.Job is null ? "" : "AND job = @job", StringComparison.Ordinal)
            .Replace("(except)", except, StringComparison.Ordinal);
        var counts = await db.QueryToListAsync(
            r => (Number: r.GetInt32(0), Outcome: (Outcome)r.GetInt32(1), Lateness: r.IsDBNull(2) ? (long?)null : r.GetInt64(2), Count: r.GetInt32(3)), query, cancel, [.. parameters]);
        foreach (var (number, outcome, lateness, count) in counts) chart.Add(number, outcome, lateness, count);

        var left = asked.Except.ToHashSet();
        foreach (var execution in await UnlikeAsync(db, from, end, asked.Job?.Value, cancel))
            if (!left.Contains(execution.Id)) chart.Add(execution);
        return chart;
    }

    // One that ended in two ways has an attempt that did not succeed: those are few, and have an index.
    private static async Task<IEnumerable<RecordedExecution>> UnlikeAsync(DataConnection db, long from, long end, string? job, CancellationToken cancel)
    {
        var all = db.GetTable<AttemptRow>();
        var keys = all
            .Where(a => a.Outcome > (int)Outcome.Succeeded && a.Due >= from && a.Due < end && (job == null || a.Job == job))
            .Where(a => all.Any(b => b.Job == a.Job && b.Due == a.Due && b.Suffix == a.Suffix && b.Outcome != a.Outcome))
            .Select(a => new { a.Due, a.Job, a.Suffix }).Distinct();
        return AttemptRow.Group(await SqlExecutionStore.WithoutOutput(keys.InnerJoin(all, (k, a) => a.Job == k.Job && a.Due == k.Due && a.Suffix == k.Suffix, (k, a) => a)).ToListAsync(cancel));
    }
}
