namespace Dcron.Storage.Sql;

/// <summary>The history's schema migrations. Append new versions, and never change existing ones.</summary>
internal static class HistorySchema
{
    /// <summary>The schema version of the first release, and of the first migration.</summary>
    private const int FirstSchemaVersion = 4;

    /// <summary>The first release can still use the version 5 tables. A store created by that release is therefore
    /// marked as version 5 only when the journal format is upgraded.</summary>
    private const int CompressedJournalSchemaVersion = 5;

    /// <summary>Version 5 tables with packed results, which older releases would silently miss.</summary>
    private const int PackedResultsSchemaVersion = 6;

    /// <summary>Version 7 has the same tables as version 6. It is set once the store may hold data that release 0.2.0
    /// cannot read.</summary>
    private const int Format3SchemaVersion = 7;

    /// <summary>Set before <see cref="Format4Migration"/> begins.</summary>
    private const int Format4SchemaVersion = 8;

    /// <summary>Changes no table.</summary>
    private const int Format5SchemaVersion = 9;

    // The primary key, read backwards, serves a job's pages newest first. The columns that listings read precede the
    // output, so that listing never reads overflow pages. One covering index serves all cross-job queries and counts,
    // because each extra index slows writes. Unsuccessful attempts are rare and have a partial index. "(text)" is a
    // placeholder for the text type that sorts by code point.
    private static string[][] GetMigrations(HistoryDatabase database) =>
        [
            [
                """
                    CREATE TABLE dcron_attempts (
                      job (text) NOT NULL, due bigint NOT NULL, suffix (text) NOT NULL, node (text) NOT NULL, number integer NOT NULL,
                      evidence integer NOT NULL, trigger integer NOT NULL, revision bigint NOT NULL, outcome integer NOT NULL, exit_code integer,
                      reason text NOT NULL, started bigint, finished bigint NOT NULL, planned bigint, request (text), output_cut bigint NOT NULL, output text NOT NULL,
                      PRIMARY KEY (job, due, suffix, node, number))
                    """,
                "CREATE INDEX dcron_attempts_due ON dcron_attempts (due, job, suffix, node, outcome, trigger, started, finished)",
                "CREATE INDEX dcron_attempts_unsuccessful ON dcron_attempts (due, job, suffix) WHERE outcome > 1",
                """
                    CREATE TABLE dcron_skips (
                      job (text) NOT NULL, through bigint NOT NULL, after bigint NOT NULL, suffix (text) NOT NULL,
                      reason text NOT NULL, schedule text NOT NULL, timezone text, at bigint NOT NULL,
                      PRIMARY KEY (job, through, after, suffix))
                    """,
                "CREATE INDEX dcron_skips_at ON dcron_skips (at)",
                "CREATE TABLE dcron_trimmed (job (text) NOT NULL PRIMARY KEY, through bigint NOT NULL)",
            ],
            [
                .. database.StoresOutputInline
                    ? RebuildWithStartColumnSql
                    : ["ALTER TABLE dcron_attempts ADD COLUMN to_start bigint", "DROP INDEX dcron_attempts_due"],
                CreateDueIndexSql,
            ],
        ];

    private const string CreateDueIndexSql =
        "CREATE INDEX dcron_attempts_due ON dcron_attempts (due, job, suffix, node, outcome, trigger, started, finished, to_start)";

    // Rebuilds the table, because an added column would follow the output and make lists read it. Dropping the old
    // table drops its indexes.
    private static readonly string[] RebuildWithStartColumnSql =
    [
        "ALTER TABLE dcron_attempts RENAME TO dcron_attempts_4",
        """
            CREATE TABLE dcron_attempts (
              job (text) NOT NULL, due bigint NOT NULL, suffix (text) NOT NULL, node (text) NOT NULL, number integer NOT NULL,
              evidence integer NOT NULL, trigger integer NOT NULL, revision bigint NOT NULL, outcome integer NOT NULL, exit_code integer,
              reason text NOT NULL, started bigint, finished bigint NOT NULL, to_start bigint, planned bigint, request text, output_cut bigint NOT NULL, output text NOT NULL,
              PRIMARY KEY (job, due, suffix, node, number))
            """,
        """
            INSERT INTO dcron_attempts (job, due, suffix, node, number, evidence, trigger, revision, outcome, exit_code, reason, started, finished, planned, request, output_cut, output)
            SELECT job, due, suffix, node, number, evidence, trigger, revision, outcome, exit_code, reason, started, finished, planned, request, output_cut, output FROM dcron_attempts_4
            """,
        "DROP TABLE dcron_attempts_4",
        "CREATE INDEX dcron_attempts_unsuccessful ON dcron_attempts (due, job, suffix) WHERE outcome > 1",
    ];

    // Backward-compatible changes have a separate version that the previous release ignores, so its nodes can still
    // start.
    private static string[][] GetCompatibleMigrations(HistoryDatabase database) =>
        [
            [
                "CREATE TABLE dcron_horizon (id integer NOT NULL PRIMARY KEY, due bigint NOT NULL)",
                """
                    CREATE TABLE dcron_packs (
                      shelf integer NOT NULL, last_due bigint NOT NULL, id bigint NOT NULL, first_due bigint NOT NULL, version bigint NOT NULL, data bytea NOT NULL,
                      PRIMARY KEY (shelf, last_due, id))
                    """,
                .. database.StoresOutputInline
                    ? RebuildWithUsageColumnsSql
                    : ["ALTER TABLE dcron_attempts ADD COLUMN cpu bigint, ADD COLUMN peak_memory bigint"],
            ],
            [
                """
                    CREATE TABLE IF NOT EXISTS dcron_summaries (
                      job (text) NOT NULL, due bigint NOT NULL, suffix (text) NOT NULL, fingerprint text NOT NULL, summary text NOT NULL,
                      PRIMARY KEY (job, due, suffix))
                    """,
            ],
        ];

    private static readonly string[] RebuildWithUsageColumnsSql =
    [
        "ALTER TABLE dcron_attempts RENAME TO dcron_attempts_5",
        """
            CREATE TABLE dcron_attempts (
              job (text) NOT NULL, due bigint NOT NULL, suffix (text) NOT NULL, node (text) NOT NULL, number integer NOT NULL,
              evidence integer NOT NULL, trigger integer NOT NULL, revision bigint NOT NULL, outcome integer NOT NULL, exit_code integer,
              reason text NOT NULL, started bigint, finished bigint NOT NULL, to_start bigint, planned bigint, cpu bigint, peak_memory bigint,
              request text, output_cut bigint NOT NULL, output text NOT NULL,
              PRIMARY KEY (job, due, suffix, node, number))
            """,
        """
            INSERT INTO dcron_attempts
            SELECT job, due, suffix, node, number, evidence, trigger, revision, outcome, exit_code, reason, started, finished, to_start, planned, NULL, NULL,
              request, output_cut, output FROM dcron_attempts_5
            """,
        "DROP TABLE dcron_attempts_5",
        "CREATE INDEX dcron_attempts_unsuccessful ON dcron_attempts (due, job, suffix) WHERE outcome > 1",
        CreateDueIndexSql,
    ];

    public static async Task<StoreFormat> ReadFormatAsync(HistoryDatabase database, CancellationToken cancel)
    {
        const string sql = "SELECT version FROM dcron_schema WHERE part = 'history'";
        return await database.QueryAsync(sql, row => row.GetInt32(0), cancel) switch
        {
            [>= Format5SchemaVersion] => StoreFormat.V5,
            [>= Format4SchemaVersion] => StoreFormat.V4,
            [>= Format3SchemaVersion] => StoreFormat.V3,
            [>= CompressedJournalSchemaVersion] => StoreFormat.V2,
            _ => StoreFormat.V1,
        };
    }

    public static Task RaiseFormatAsync(DbTransaction transaction, StoreFormat format, CancellationToken cancel) =>
        RaiseVersionAsync(transaction, GetVersion(format), cancel);

    public static Task RaiseToPackedVersionAsync(DbTransaction transaction, CancellationToken cancel) =>
        RaiseVersionAsync(transaction, PackedResultsSchemaVersion, cancel);

    private static int GetVersion(StoreFormat format) =>
        format switch
        {
            StoreFormat.V1 => FirstSchemaVersion,
            StoreFormat.V2 => CompressedJournalSchemaVersion,
            StoreFormat.V3 => Format3SchemaVersion,
            StoreFormat.V4 => Format4SchemaVersion,
            _ => Format5SchemaVersion,
        };

    private static Task RaiseVersionAsync(DbTransaction transaction, int version, CancellationToken cancel)
    {
        const string sql = "UPDATE dcron_schema SET version = @version WHERE part = 'history' AND version < @version";
        return transaction.ExecuteAsync(sql, cancel, ("version", version));
    }

    /// <summary>Migrates the database to the current version within the given transaction.</summary>
    /// <exception cref="StoreUnavailableException">A newer release wrote the schema.</exception>
    public static async Task UpgradeAsync(DbTransaction transaction, HistoryDatabase database, CancellationToken cancel)
    {
        await transaction.ExecuteAsync(
            "CREATE TABLE IF NOT EXISTS dcron_schema (part varchar(40) NOT NULL PRIMARY KEY, version integer NOT NULL)",
            cancel
        );
        var found = await ReadVersionAsync("history");
        var added = await ReadVersionAsync("history-additions");
        const int supported = Format5SchemaVersion;
        if (found > supported)
        {
            throw new StoreUnavailableException(
                $"The history in {database.Location} has schema version {found}, written by a newer dcrond. This release supports version {supported}. "
                    + "Run the newer release, or use a different database."
            );
        }

        // A store with compatible migrations has the version 5 tables, regardless of its recorded version.
        var tables = added > 0 ? CompressedJournalSchemaVersion : found;
        var additions = GetCompatibleMigrations(database);
        var pending = GetMigrations(database).Skip(tables - FirstSchemaVersion + 1).Concat(additions.Skip(added));
        foreach (var sql in pending.SelectMany(statements => statements))
            await transaction.ExecuteWithoutTimeoutAsync(sql.Replace("(text)", database.OrdinalTextSqlType), cancel);
        if (found < FirstSchemaVersion)
            await WriteVersionAsync("history", CompressedJournalSchemaVersion);
        if (added < additions.Length)
            await WriteVersionAsync("history-additions", additions.Length);

        async Task<int> ReadVersionAsync(string part)
        {
            const string query = "SELECT version FROM dcron_schema WHERE part = @part";
            return Convert.ToInt32(await transaction.ScalarAsync(query, cancel, ("part", part)) ?? 0);
        }

        async Task WriteVersionAsync(string part, int version)
        {
            const string insert = "INSERT INTO dcron_schema (part, version) VALUES (@part, @version)";
            await transaction.ExecuteAsync("DELETE FROM dcron_schema WHERE part = @part", cancel, ("part", part));
            await transaction.ExecuteAsync(insert, cancel, ("part", part), ("version", version));
        }
    }
}
