namespace Dcron.Storage.Sql;

/// <summary>Reads a large execution from one row of <c>dcron_summaries</c>, which its first reader writes. The row
/// counts only while its fingerprint matches the attempts, so writers, including earlier releases, need not know of
/// it.</summary>
internal static class SqlSummaries
{
    private const string KeySql = "job = @job AND due = @due AND suffix = @suffix";
    private const string OfSummarySql = "job = s.job AND due = s.due AND suffix = s.suffix";
    private const int SummaryColumn = 19;

    /// <param name="keysSql">Selects the job, due time and suffix of each execution.</param>
    /// <returns>The executions without output, in no particular order.</returns>
    public static async Task<List<RecordedExecution>> ReadAsync(
        HistoryDatabase database,
        string keysSql,
        (string, object)[] parameters,
        CancellationToken cancel
    )
    {
        var sql = $"""
            SELECT a.{AttemptRow.ColumnsBeforeOutput.Replace(", ", ", a.")}, '', s.summary FROM ({keysSql}) AS k
            LEFT JOIN dcron_summaries AS s ON s.job = k.job AND s.due = k.due AND s.suffix = k.suffix
              AND s.fingerprint = {FingerprintSql("job = k.job AND due = s.due AND suffix = s.suffix")}
            LEFT JOIN dcron_attempts AS a ON a.job = k.job AND a.suffix = k.suffix
              AND a.due = CASE WHEN s.job IS NULL THEN k.due END
            """;
        var rows = await database.QueryAsync(sql, Read, cancel, parameters);
        var executions = rows.OfType<RecordedExecution>().ToList();
        foreach (var execution in AttemptRow.SortAndGroupByExecution([.. rows.OfType<AttemptRow>()]))
        {
            var isLarge =
                execution.Attempts.Length > ExecutionSummaries.MaxListedAttempts
                && ExecutionSummaries.Summarize(execution) is not null;
            executions.Add(isLarge ? await CreateAsync(database, execution.Id, cancel) ?? execution : execution);
        }
        return executions;

        static object Read(DbDataReader row) =>
            row.IsDBNull(SummaryColumn) ? AttemptRow.Read(row) : SummaryRow.Deserialize(row.GetString(SummaryColumn));
    }

    /// <summary>A summary quotes output, so it must go when the output is deleted.</summary>
    public static async Task DeleteWithOutputAsync(
        DbTransaction transaction,
        List<AttemptRow> written,
        CancellationToken cancel
    )
    {
        foreach (
            var id in written
                .Where(row => row.Output == OutputNotes.DeletedNote)
                .Select(row => row.ToExecutionId())
                .Distinct()
        )
            await transaction.ExecuteAsync($"DELETE FROM dcron_summaries WHERE {KeySql}", cancel, ToKey(id));
    }

    public static async Task DeleteOrphansAsync(HistoryDatabase database, CancellationToken cancel)
    {
        const string orphans =
            $"FROM dcron_summaries AS s WHERE (SELECT 1 FROM dcron_attempts WHERE {OfSummarySql} LIMIT 1) IS NULL";
        if (await database.QueryAsync($"SELECT 1 {orphans} LIMIT 1", _ => true, cancel) is not [])
            await database.WriteWithReusedCommandsAsync(sql => sql.ExecuteAsync($"DELETE {orphans}", cancel), cancel);
    }

    private static async Task<RecordedExecution?> CreateAsync(
        HistoryDatabase database,
        ExecutionId id,
        CancellationToken cancel
    )
    {
        // The fingerprint is read first, so that a concurrent write leaves it outdated, and not the summary.
        var fingerprint = await database.QueryAsync(
            $"SELECT {FingerprintSql(KeySql)}",
            row => row.GetString(0),
            cancel,
            ToKey(id)
        );
        var select = $"""
            SELECT {AttemptRow.ColumnsBeforeOutput}, CASE WHEN outcome = {(int)Outcome.Failed} THEN output ELSE '' END
            FROM dcron_attempts WHERE {KeySql}
            """;
        var rows = await database.QueryAsync(select, AttemptRow.Read, cancel, ToKey(id));
        if (
            AttemptRow.SortAndGroupByExecution(rows).ConvertAll(ExecutionSummaries.Condense)
            is not [{ Summary: not null } condensed]
        )
            return null;

        var upsert = $"""
            INSERT INTO dcron_summaries (job, due, suffix, fingerprint, summary)
            SELECT @job, @due, @suffix, @fingerprint, @summary WHERE @fingerprint = {FingerprintSql(KeySql)}
            ON CONFLICT (job, due, suffix) DO UPDATE SET fingerprint = excluded.fingerprint, summary = excluded.summary
            """;
        (string, object)[] values =
        [
            .. ToKey(id),
            ("fingerprint", fingerprint[0]),
            ("summary", SummaryRow.Serialize(condensed)),
        ];
        try
        {
            await database.WriteWithReusedCommandsAsync(sql => sql.ExecuteAsync(upsert, cancel, values), cancel);
        }
        catch (StoreUnavailableException)
        {
            // A full or read-only database must stay readable. The writes of results report the failure.
        }
        return condensed;
    }

    // Successes are only counted, in an index. Any change to another attempt changes the sum.
    private static string FingerprintSql(string condition) =>
        $"""
            ((SELECT count(*) FROM dcron_attempts WHERE {condition}) || ' ' ||
             (SELECT coalesce(sum(finished + 1000003 * (8 * evidence + outcome) + output_cut), 0)
              FROM dcron_attempts WHERE {condition} AND outcome > 1))
            """;

    private static (string, object)[] ToKey(ExecutionId id) =>
        [("job", id.Job.Value), ("due", id.Due.ToUnixTimeSeconds()), ("suffix", id.Suffix ?? "")];
}
