using Dcron.Storage.Options;

namespace Dcron.Storage.Sql;

/// <summary>Makes a SQL journal refuse an entry whose predecessor is missing. A connection pool hides a failover, so
/// only the database can check this atomically with the write.</summary>
public static class JournalGapTrigger
{
    private const string Section = "akka.persistence.journal.sql";
    private const string Error =
        "'The previous journal entry is missing, so the store was rolled back or another scheduler is active'";
    private const string IsPredecessor =
        "persistence_id = NEW.persistence_id AND sequence_number = NEW.sequence_number - 1";

    private const string SqliteSql = $"""
        CREATE TRIGGER IF NOT EXISTS dcron_no_gap BEFORE INSERT ON journal
        WHEN NEW.sequence_number > 1 AND NOT EXISTS (SELECT 1 FROM journal WHERE {IsPredecessor})
        BEGIN SELECT RAISE(ABORT, {Error}); END
        """;

    // The plan is cached while the table may be tiny, so it must not be a sequential scan. Loading a dump clears
    // the search path, and is exempt because a trimmed stream does not begin at 1.
    private const string PostgreSqlSql = $"""
        DO $do$ BEGIN
          IF NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = 'journal'::regclass AND tgname = 'dcron_no_gap') THEN
            SET LOCAL lock_timeout = '2s';
            CREATE OR REPLACE FUNCTION dcron_no_gap() RETURNS trigger LANGUAGE plpgsql SET enable_seqscan = off AS $body$ BEGIN
              IF NOT EXISTS (SELECT FROM journal WHERE {IsPredecessor}) THEN RAISE EXCEPTION {Error}; END IF;
              RETURN NEW;
            END $body$;
            CREATE TRIGGER dcron_no_gap BEFORE INSERT ON journal FOR EACH ROW
              WHEN (NEW.sequence_number > 1 AND current_setting('search_path') NOT IN ('', '""')) EXECUTE FUNCTION dcron_no_gap();
          END IF;
        END $do$
        """;

    /// <summary>Call it after the plugin has created its table. It does nothing for etcd, or for custom table names.</summary>
    public static async Task CreateAsync(StorageOptions config)
    {
        if (
            config.SqlJournal is not { } sql
            || config.Hocon.HasPath($"{Section}.table-mapping")
            || config.Hocon.HasPath($"{Section}.default")
        )
            return;
        await using var pool = sql.IsSqlite ? null : new PostgreSqlPool(new(sql.ConnectionString));
        await using var connection = pool is null
            ? new SqliteConnection(sql.ConnectionString)
            : pool.CreateConnection();
        await connection.OpenAsync();
        await using var command = connection.CreateCommand();
        command.CommandText = sql.IsSqlite ? SqliteSql : PostgreSqlSql;
        await command.ExecuteNonQueryAsync();
    }
}
