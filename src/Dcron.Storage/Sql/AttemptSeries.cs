namespace Dcron.Storage.Sql;

/// <summary>
/// Finds a job's attempts in storage format 4, where <c>dcron_attempts</c> has no index by job. Such an index changes a
/// separate page for each run, which was most of a busy node's writes.
/// </summary>
/// <remarks>
/// A slot is one second of every minute in one hour, and is named by its first due time. A row of <c>dcron_series</c>
/// says that a job may have attempts in a slot, at <c>first_due</c> and every <c>step</c> seconds after it. A job that
/// is due every minute therefore changes this table twice in 60 runs. Triggers maintain it, so no writer can miss it:
/// every attempt is in a series, and every series has an attempt.
/// </remarks>
internal static class AttemptSeries
{
    private const string LastIndexSql = "(slot + 3540 - first_due) / step";

    public const string CreateTablesSql = """
        CREATE TABLE dcron_series (
          job text NOT NULL, slot bigint NOT NULL, first_due bigint, step integer NOT NULL, PRIMARY KEY (job, slot)) WITHOUT ROWID;
        CREATE TABLE dcron_numbers (n INTEGER PRIMARY KEY);
        WITH RECURSIVE numbers (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM numbers WHERE n < 59)
        INSERT INTO dcron_numbers SELECT n FROM numbers;
        """;

    /// <summary>Lists the due times at which each job may have attempts. It exists once the migration is
    /// complete.</summary>
    public const string CreateViewSql = $"""
        CREATE VIEW dcron_due_times AS
        SELECT job, first_due + step * n AS due FROM dcron_series CROSS JOIN dcron_numbers
        WHERE n <= min({LastIndexSql}, ((SELECT max(due) FROM dcron_attempts) - first_due) / step);
        """;

    public const string DropTriggersSql = "DROP TRIGGER dcron_series_add; DROP TRIGGER dcron_series_remove;";

    /// <summary>A new series has one due time. The second due time sets the step, and one that does not fit the step
    /// widens the series to every minute. A deletion shortens the series if it leaves a gap, and otherwise only after
    /// eight steps, so that a job that keeps one run does not write here at every trim.</summary>
    public static string CreateTriggersSql(string table) =>
        $"""
            CREATE TRIGGER dcron_series_add AFTER INSERT ON {table} BEGIN
              INSERT INTO dcron_series VALUES (NEW.job, {SlotSql("NEW.due")}, NEW.due, 3600)
              ON CONFLICT (job, slot) DO UPDATE
              SET first_due = min(first_due, NEW.due), step = CASE step WHEN 3600 THEN abs(NEW.due - first_due) ELSE 60 END
              WHERE NEW.due < first_due OR (NEW.due - first_due) % step <> 0;
            END;
            CREATE TRIGGER dcron_series_remove AFTER DELETE ON {table} BEGIN
              UPDATE dcron_series SET first_due = (
                SELECT due FROM dcron_numbers CROSS JOIN {table} AS a
                WHERE n <= {LastIndexSql} AND a.due = first_due + step * n AND a.job = OLD.job ORDER BY n LIMIT 1)
              WHERE job = OLD.job AND slot = {SlotSql("OLD.due")} AND NOT (
                OLD.due < first_due + 8 * step AND OLD.due + step < slot + 3600
                AND EXISTS (SELECT 1 FROM {table} AS a WHERE a.due = OLD.due + step AND a.job = OLD.job));
              DELETE FROM dcron_series WHERE job = OLD.job AND slot = {SlotSql("OLD.due")} AND first_due IS NULL;
            END;
            """;

    /// <inheritdoc cref="HistoryDatabase.JobConditionSql"/>
    public static string JobConditionSql(string job) =>
        $"job = {job} AND due IN (SELECT due FROM dcron_due_times WHERE job = {job})";

    /// <inheritdoc cref="HistoryDatabase.OldestDueSql"/>
    public static string OldestDueSql(string job) => $"SELECT min(first_due) FROM dcron_series WHERE job = {job}";

    // Adding 3600 makes the remainder positive for due times before 1970.
    private static string SlotSql(string due) => $"{due} - ({due} % 3600 + 3600) % 3600 / 60 * 60";
}
