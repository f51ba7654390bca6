namespace Dcron.Storage.Sql;

/// <summary>Deletes old history in small batches, oldest first, and records each job's last deleted due time.</summary>
internal static class HistoryTrimming
{
    private const string ThroughExecutionSql = "(due, suffix) <= (@due, @suffix) ORDER BY due, suffix";
    private const string ThroughDueTimeSql = "due <= @due ORDER BY due, suffix";
    private const string OldAttemptsSql = "due < @due AND finished < @before ORDER BY due, suffix";
    private const string SkipsThroughSql = "job = @job AND through <= @through ORDER BY through";
    private const string OldSkipsSql = "job = @job AND at < @before ORDER BY through";

    /// <summary>Deletes a limited number of rows per job, and returns the jobs that may have more to delete.</summary>
    public static async Task<IReadOnlyCollection<JobId>> TrimAsync(
        ReusedCommands sql,
        IReadOnlyDictionary<JobId, HistoryPolicy> jobs,
        DateTimeOffset now,
        int maxRows,
        CancellationToken cancel
    )
    {
        List<JobHistoryProbe> contents = [];
        foreach (var alike in jobs.GroupBy(job => job.Value.Keep, job => job.Key))
            contents.AddRange(await ProbeAsync(sql, alike, alike.Key, cancel));

        var more = new List<JobId>();
        foreach (var of in contents.OrderBy(of => of.Job))
            if (await TrimAsync(sql, of, jobs[of.Job], now, maxRows, cancel) >= maxRows)
                more.Add(of.Job);
        return more;
    }

    // Most jobs have no skips and no expired records. This one query finds those jobs, and where each job's retention
    // count ends, which saves four statements for each of them.
    private static Task<List<JobHistoryProbe>> ProbeAsync(
        ReusedCommands sql,
        IEnumerable<JobId> jobs,
        int keep,
        CancellationToken cancel
    )
    {
        var oldestDue = sql.Database.OldestDueSql("value");
        var query = $"""
            SELECT value, ({oldestDue}), (SELECT min(through) FROM dcron_skips WHERE job = value),
              (SELECT due || ' ' || suffix FROM ({ExecutionAtOffsetSql(sql, "value")}) AS excess)
            FROM {sql.Database.JsonArrayTableSql("@jobs")}
            """;
        return sql.QueryAsync(query, ReadProbe, cancel, SqlCommands.JobsParameter(jobs), ("keep", keep));

        static JobHistoryProbe ReadProbe(DbDataReader row) =>
            new(
                JobId.Parse(row.GetString(0)),
                row.IsDBNull(1) ? null : row.GetInt64(1),
                !row.IsDBNull(2),
                !row.IsDBNull(3) && row.GetString(3).Split(' ', 2) is [var due, var suffix]
                    ? (long.Parse(due, CultureInfo.InvariantCulture), suffix)
                    : null
            );
    }

    private static async Task<int> TrimAsync(
        ReusedCommands sql,
        JobHistoryProbe contents,
        HistoryPolicy keep,
        DateTimeOffset now,
        int maxRows,
        CancellationToken cancel
    )
    {
        var deleted = 0;
        var job = contents.Job;
        var name = ("job", (object)job.Value);

        if (contents.NewestExcessExecution is var (due, suffix))
            deleted += await DeleteThroughExecutionAsync(sql, job, due, suffix, maxRows, cancel);

        const string skipSql =
            "SELECT through FROM dcron_skips WHERE job = @job ORDER BY through DESC LIMIT 1 OFFSET @keep";
        var excessSkips = contents.HasSkips
            ? await sql.QueryAsync(skipSql, r => r.GetInt64(0), cancel, name, ("keep", keep.Keep))
            : [];
        if (excessSkips is [var through])
            deleted += await DeleteSkipsThroughAsync(sql, job.Value, through, maxRows - deleted, cancel);

        if (await FindAgeCutoffAsync(sql, contents, keep, now, cancel) is { } before)
        {
            var instant = ("before", (object)before.ToUnixTimeMilliseconds());
            var dueTime = ("due", (object)before.ToUnixTimeSeconds());
            if (contents.OldestDueUnixSeconds < before.ToUnixTimeSeconds())
                deleted += await DeleteAttemptsAsync(
                    sql,
                    $"{OfJob(sql)} AND {OldAttemptsSql}",
                    maxRows - deleted,
                    cancel,
                    name,
                    dueTime,
                    instant
                );
            if (contents.HasSkips)
                deleted += await DeleteSkipsAsync(sql, OldSkipsSql, maxRows - deleted, cancel, name, instant);
        }

        return deleted;
    }

    /// <summary>Returns null if age deletes none of the job's records.</summary>
    private static async Task<DateTimeOffset?> FindAgeCutoffAsync(
        ReusedCommands sql,
        JobHistoryProbe contents,
        HistoryPolicy keep,
        DateTimeOffset now,
        CancellationToken cancel
    )
    {
        if (keep.MaxAge is not { } age || now - DateTimeOffset.UnixEpoch <= age)
            return null;
        var before = now - age;
        var hasOldAttempts = contents.OldestDueUnixSeconds < before.ToUnixTimeSeconds();
        if (!hasOldAttempts && !contents.HasSkips)
            return null;
        if (!keep.HasDefaultAge)
            return before;
        return await FindExecutionAsync(sql, contents.Job, DefaultRetention.KeptRuns - 1, cancel) is var (due, _)
            ? Instants.Earlier(before, DateTimeOffset.FromUnixTimeSeconds(due))
            : null;
    }

    /// <param name="offset">The execution's position, where 0 is the newest.</param>
    private static async Task<(long Due, string Suffix)?> FindExecutionAsync(
        ReusedCommands sql,
        JobId job,
        int offset,
        CancellationToken cancel
    )
    {
        var found = await sql.QueryAsync(
            ExecutionAtOffsetSql(sql, "@job"),
            r => (Due: r.GetInt64(0), Suffix: r.GetString(1)),
            cancel,
            ("job", job.Value),
            ("keep", offset)
        );
        return found is [var execution] ? execution : null;
    }

    public static Task<int> DeleteThroughExecutionAsync(
        ReusedCommands sql,
        JobId job,
        long due,
        string suffix,
        int most,
        CancellationToken cancel
    ) =>
        DeleteAttemptsAsync(
            sql,
            $"{OfJob(sql)} AND {ThroughExecutionSql}",
            most,
            cancel,
            ("job", job.Value),
            ("due", due),
            ("suffix", suffix)
        );

    public static Task<int> DeleteAttemptsThroughAsync(
        ReusedCommands sql,
        string job,
        long due,
        int most,
        CancellationToken cancel
    ) => DeleteAttemptsAsync(sql, $"{OfJob(sql)} AND {ThroughDueTimeSql}", most, cancel, ("job", job), ("due", due));

    public static Task<int> DeleteSkipsThroughAsync(
        ReusedCommands sql,
        string job,
        long through,
        int most,
        CancellationToken cancel
    ) => DeleteSkipsAsync(sql, SkipsThroughSql, most, cancel, ("job", job), ("through", through));

    public static async Task<int> TrimOlderThanAsync(
        ReusedCommands sql,
        DateTimeOffset before,
        ImmutableHashSet<JobId> except,
        int most,
        CancellationToken cancel
    )
    {
        var instant = ("before", (object)before.ToUnixTimeMilliseconds());
        var due = ("due", (object)(before.ToUnixTimeSeconds() + 1));
        var jobs = SqlCommands.JobsParameter(except);
        var ofOtherJobs = $"job NOT IN (SELECT value FROM {sql.Database.JsonArrayTableSql("@jobs")})";
        var oldAttempts = $"due < @due AND finished < @before AND {ofOtherJobs} ORDER BY due";
        var oldSkips = $"at < @before AND {ofOtherJobs} ORDER BY at";
        var deleted = await DeleteAttemptsAsync(sql, oldAttempts, most, cancel, instant, due, jobs);
        return deleted + await DeleteSkipsAsync(sql, oldSkips, most - deleted, cancel, instant, jobs);
    }

    private static string ExecutionAtOffsetSql(ReusedCommands sql, string job) =>
        $"SELECT DISTINCT due, suffix FROM dcron_attempts WHERE {sql.Database.JobConditionSql(job)} ORDER BY due DESC, suffix DESC LIMIT 1 OFFSET @keep";

    private static string OfJob(ReusedCommands sql) => sql.Database.JobConditionSql("@job");

    private static Task<int> DeleteAttemptsAsync(
        ReusedCommands sql,
        string which,
        int most,
        CancellationToken cancel,
        params (string Name, object Value)[] parameters
    )
    {
        const string key = "job, due, suffix, node, number";
        return DeleteAsync(sql, "dcron_attempts", key, "due * 1000", which, most, cancel, parameters);
    }

    private static Task<int> DeleteSkipsAsync(
        ReusedCommands sql,
        string which,
        int most,
        CancellationToken cancel,
        params (string Name, object Value)[] parameters
    ) => DeleteAsync(sql, "dcron_skips", "job, through, after, suffix", "through", which, most, cancel, parameters);

    private static async Task<int> DeleteAsync(
        ReusedCommands sql,
        string table,
        string key,
        string due,
        string which,
        int most,
        CancellationToken cancel,
        (string Name, object Value)[] parameters
    )
    {
        if (most <= 0)
            return 0;

        // If the limit were a bare parameter, SQLite would compile the statement again for each job.
        var deleted = await sql.QueryAsync(
            $"DELETE FROM {table} WHERE ({key}) IN (SELECT {key} FROM {table} WHERE {which} LIMIT @most + 0) RETURNING job, {due}",
            r => (Job: r.GetString(0), Due: r.GetInt64(1)),
            cancel,
            [.. parameters, ("most", most)]
        );

        const string markTrimmed = """
            INSERT INTO dcron_trimmed (job, through) VALUES (@job, @through)
            ON CONFLICT (job) DO UPDATE SET through = excluded.through WHERE excluded.through > dcron_trimmed.through
            """;
        // Update in key order, so that nodes that trim concurrently do not deadlock.
        foreach (var job in deleted.GroupBy(d => d.Job).OrderBy(g => g.Key, StringComparer.Ordinal))
            await sql.ExecuteAsync(markTrimmed, cancel, ("job", job.Key), ("through", job.Max(d => d.Due)));

        return deleted.Count;
    }

    /// <param name="OldestDueUnixSeconds">A lower bound, or null if the job has no attempts.</param>
    /// <param name="NewestExcessExecution">The newest execution beyond the retention count, if any.</param>
    private sealed record JobHistoryProbe(
        JobId Job,
        long? OldestDueUnixSeconds,
        bool HasSkips,
        (long Due, string Suffix)? NewestExcessExecution
    );
}
