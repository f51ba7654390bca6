using Dcron.Core.Nodes;

namespace Dcron.Storage.Sql;

/// <summary>Changes the key of a SQLite history's attempts from job to due time (see <see cref="AttemptSeries"/>).
/// SQLite cannot change a key, so the table is copied in short transactions while the history stays in use. Triggers
/// repeat changes to the copied part, and the position is stored with the copy, so a restart continues it.</summary>
internal static class Format4Migration
{
    // The limits of one step, which blocks writes.
    public const int RowsPerStep = 2_000;
    private const long OutputBytesPerStep = 8L << 20;

    // Room for the write-ahead log and the journal, and for runs that end during the copy.
    private const long SpareBytes = 256L << 20;

    private static readonly string BeginSql = $"""
        CREATE TABLE dcron_attempts_copy (
          job text NOT NULL, due bigint NOT NULL, suffix text NOT NULL, node text NOT NULL, number integer NOT NULL,
          evidence integer NOT NULL, trigger integer NOT NULL, revision bigint NOT NULL, outcome integer NOT NULL, exit_code integer,
          reason text NOT NULL, started bigint, finished bigint NOT NULL, to_start bigint, planned bigint, cpu bigint, peak_memory bigint,
          request text, output_cut bigint NOT NULL, output text NOT NULL,
          PRIMARY KEY (due, job, suffix, node, number));
        CREATE INDEX dcron_attempts_listed ON dcron_attempts_copy (due, job, suffix, node, outcome, trigger, started, finished, to_start);
        CREATE INDEX dcron_attempts_not_succeeded ON dcron_attempts_copy (due, job, suffix) WHERE outcome > 1;
        {AttemptSeries.CreateTablesSql}
        {AttemptSeries.CreateTriggersSql("dcron_attempts_copy")}
        CREATE TABLE dcron_copied_through (due bigint NOT NULL, job text NOT NULL);
        INSERT INTO dcron_copied_through VALUES ({long.MinValue + 1}, '');
        CREATE TRIGGER dcron_copy_insert AFTER INSERT ON dcron_attempts {RepeatChangeSql("NEW")};
        CREATE TRIGGER dcron_copy_update AFTER UPDATE ON dcron_attempts {RepeatChangeSql("NEW")};
        CREATE TRIGGER dcron_copy_delete AFTER DELETE ON dcron_attempts {RepeatChangeSql("OLD")};
        """;

    private const string NextRowsSql = """
        SELECT due, job, octet_length(output) FROM dcron_attempts
        WHERE (due, job) > (SELECT due, job FROM dcron_copied_through) ORDER BY due, job LIMIT @rows
        """;

    private const string CopySql = """
        INSERT INTO dcron_attempts_copy SELECT * FROM dcron_attempts
        WHERE (due, job) > (SELECT due, job FROM dcron_copied_through) AND (due, job) <= (@due, @job) ORDER BY due, job;
        UPDATE dcron_copied_through SET due = @due, job = @job;
        """;

    // Without legacy_alter_table, a user's view of the dropped table would make the rename fail.
    private static readonly string FinishSql = $"""
        DROP TABLE dcron_attempts;
        DROP TABLE dcron_copied_through;
        {AttemptSeries.DropTriggersSql}
        PRAGMA legacy_alter_table = ON;
        ALTER TABLE dcron_attempts_copy RENAME TO dcron_attempts;
        PRAGMA legacy_alter_table = OFF;
        {AttemptSeries.CreateTriggersSql("dcron_attempts")}
        {AttemptSeries.CreateViewSql}
        """;

    private const string UsersObjectsSql =
        "SELECT sql FROM sqlite_schema WHERE tbl_name = 'dcron_attempts' AND sql IS NOT NULL AND name NOT IN "
        + "('dcron_attempts', 'dcron_attempts_due', 'dcron_attempts_unsuccessful', 'dcron_copy_insert', 'dcron_copy_update', 'dcron_copy_delete')";

    /// <summary>A store can reach a later format without this migration, so only the copy proves it there.</summary>
    public static async Task<bool> HasBegunAsync(HistoryDatabase database, CancellationToken cancel)
    {
        const string sql = "SELECT 1 FROM sqlite_schema WHERE name = 'dcron_copied_through'";
        var format = await HistorySchema.ReadFormatAsync(database, cancel);
        return format == StoreFormat.V4
            || (format > StoreFormat.V4 && await database.QueryAsync(sql, _ => true, cancel) is [_]);
    }

    public static Task<bool> IsCompleteAsync(DbTransaction transaction, CancellationToken cancel) =>
        ExistsAsync(transaction, "dcron_due_times", cancel);

    /// <exception cref="StoreUnavailableException">The disk has no room for the copy.</exception>
    public static async Task CheckSpaceAsync(HistoryDatabase database, long freeBytes, CancellationToken cancel)
    {
        // The copy reuses the file's free pages first.
        const string sql = """
            SELECT (page_count - 2 * freelist_count) * page_size FROM pragma_page_count, pragma_freelist_count, pragma_page_size
            """;
        var needed = Math.Max(0, (await database.QueryAsync(sql, row => row.GetInt64(0), cancel))[0]) + SpareBytes;
        if (freeBytes < needed)
            throw new StoreUnavailableException(
                $"Upgrading {database.Location} to storage format 4 needs {needed >> 20} MiB of free space, but its disk has {freeBytes >> 20} MiB. "
                    + "Free up space, or set dcron.cluster.allow-rollback = 0.3.0 to keep the current format."
            );
    }

    /// <summary>Copies the next rows, and replaces the table after the last ones.</summary>
    /// <returns>The due time that the copy has reached, or null if the migration is complete.</returns>
    public static async Task<DateTimeOffset?> StepAsync(DbTransaction transaction, int rows, CancellationToken cancel)
    {
        if (!await ExistsAsync(transaction, "dcron_copied_through", cancel))
            await transaction.ExecuteAsync(BeginSql, cancel);

        var next = await transaction.QueryAsync(
            NextRowsSql,
            row => (Due: row.GetInt64(0), Job: row.GetString(1), Bytes: row.GetInt64(2)),
            cancel,
            ("rows", rows)
        );
        var count = 0;
        for (var bytes = 0L; count < next.Count && bytes < OutputBytesPerStep; count++)
            bytes += next[count].Bytes;
        if (count > 0)
        {
            var (due, job, _) = next[count - 1];
            await transaction.ExecuteAsync(CopySql, cancel, ("due", due), ("job", job));
            if (count < next.Count || count == rows)
                return DateTimeOffset.FromUnixTimeSeconds(due);
        }

        // Dropping the table also drops any indexes and triggers that users added.
        var usersObjects = await transaction.QueryAsync(UsersObjectsSql, row => row.GetString(0), cancel);
        foreach (var sql in usersObjects.Prepend(FinishSql))
            await transaction.ExecuteAsync(sql, cancel);
        return null;
    }

    // Deletes and inserts, because the conflict policy of the triggering statement would override a REPLACE.
    private static string RepeatChangeSql(string row)
    {
        var key = $"(job, due, suffix, node, number) = ({row}.job, {row}.due, {row}.suffix, {row}.node, {row}.number)";
        return $"""
            WHEN ({row}.due, {row}.job) <= (SELECT due, job FROM dcron_copied_through) BEGIN
              DELETE FROM dcron_attempts_copy WHERE {key};
              INSERT INTO dcron_attempts_copy SELECT * FROM dcron_attempts WHERE {key};
            END
            """;
    }

    private static async Task<bool> ExistsAsync(DbTransaction transaction, string name, CancellationToken cancel)
    {
        const string sql = "SELECT 1 FROM sqlite_schema WHERE name = @name";
        return await transaction.ScalarAsync(sql, cancel, ("name", name)) is not null;
    }
}
