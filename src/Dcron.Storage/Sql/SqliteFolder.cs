using Dcron.Actors.Stores;
using Dcron.Core.Health;
using Dcron.Storage.EtcdMembers;
using Dcron.Storage.Options;

namespace Dcron.Storage.Sql;

/// <summary>Tracks whether the SQLite files of a data directory are in use, were migrated to another store, or were
/// lost.</summary>
public sealed class SqliteFolder(string dataDir)
{
    private const int SqliteBusyErrorCode = 5;

    public string JournalFile { get; } = Path.Combine(dataDir, "journal.db");

    /// <summary>A marker file that names the store to which the data was migrated.</summary>
    public string MigratedMarkerFile { get; } = Path.Combine(dataDir, "journal.db.moved");

    /// <summary>A marker file for a lost journal. The user deletes it after restoring the jobs.</summary>
    private string LostJournalMarkerFile { get; } = Path.Combine(dataDir, "journal.db.lost");

    // An empty file does not count: SQLite creates one when a running node reconnects to a deleted journal.
    internal bool HasJournal => new FileInfo(JournalFile) is { Exists: true, Length: > 0 };

    public string? MigrationTarget =>
        File.Exists(MigratedMarkerFile) && File.Exists(JournalFile)
            ? File.ReadAllText(MigratedMarkerFile).Trim()
            : null;

    /// <summary>A warning about SQLite jobs that were not migrated, or null if there is no such journal.</summary>
    public string? UnmigratedJournalWarning =>
        File.Exists(JournalFile) && MigrationTarget is null
            ? $"{JournalFile} contains this node's jobs from SQLite. Migrate them with 'dcron store copy --data-dir {dataDir}', or move that file away."
            : null;

    /// <exception cref="StartException">The node would start without its jobs, or with jobs that were migrated to
    /// another store.</exception>
    public static void EnsureMigrationStateMatchesConfig(StorageOptions config)
    {
        var folder = new SqliteFolder(config.DataDir);
        if (config.Etcd?.ManagedSettings is not null && folder.UnmigratedJournalWarning is { } left)
            throw new StartException(NodeExitCode.ConfigurationError, left);
        if (!IsUsedBy(config) || folder.MigrationTarget is not { } target)
            return;
        throw new StartException(
            NodeExitCode.ConfigurationError,
            $"This node was migrated to {target}, but its settings specify SQLite, so its jobs would run twice. Start it with the settings used for "
                + $"the copy. To roll back and lose all changes since the copy, delete {folder.MigratedMarkerFile}."
        );
    }

    /// <summary>Call before the journal is created. A node that last ran an earlier release has no witness, so a history
    /// without a journal is the only evidence that it had jobs.</summary>
    public static void MarkIfJournalLost(StorageOptions config)
    {
        if (WitnessFile.Read(WitnessFile.GetPath(config.DataDir, config.NodeName)) is not null)
            return;
        var folder = new SqliteFolder(config.DataDir);
        if (IsUsedBy(config) && !folder.HasJournal && File.Exists(Path.Combine(config.DataDir, SqliteHistory.FileName)))
            PrivateFile.CreateIfMissing(folder.LostJournalMarkerFile);
    }

    /// <summary>Keeps a connection open, so that a store copy can detect the running node. Null if the node does not
    /// use SQLite.</summary>
    public static IDisposable? HoldJournalOpen(StorageOptions config) =>
        IsUsedBy(config) && new SqliteFolder(config.DataDir) is var folder && File.Exists(folder.JournalFile)
            ? folder.OpenJournal("PRAGMA schema_version")
            : null;

    /// <summary>Creates a health check that detects a deleted journal, or returns null if the node does not use SQLite.
    /// Open connections keep writing to a deleted journal, so only this check can warn before a restart loses the
    /// jobs.</summary>
    public static StoreHealth? CreateHealthCheck(StorageOptions config)
    {
        var folder = new SqliteFolder(config.DataDir);
        return IsUsedBy(config) && File.Exists(folder.JournalFile) ? new StoreHealth(folder.DetectJournalLoss) : null;
    }

    /// <summary>Call it after a failed start. A pooled connection to a file that was unwritable stays read-only, and
    /// would fail every later attempt.</summary>
    public static void ClosePooledConnections(StorageOptions config)
    {
        if (IsUsedBy(config))
            SqliteConnection.ClearAllPools();
    }

    /// <summary>Opens the journal exclusively, which locks out any node until the connection is closed.</summary>
    /// <exception cref="StartException">The journal is in use.</exception>
    public SqliteConnection OpenExclusive()
    {
        try
        {
            // Check the start ledger's lock files too, because an idle node of an earlier release may have no
            // connection to the journal open.
            foreach (var file in Directory.GetFiles(dataDir, "*.starts.lock"))
                File.Open(file, FileMode.Open, FileAccess.ReadWrite, FileShare.None).Dispose();
            return OpenJournal("PRAGMA locking_mode = EXCLUSIVE", "BEGIN EXCLUSIVE", "COMMIT");
        }
        catch (Exception e) when (e is IOException or SqliteException { SqliteErrorCode: SqliteBusyErrorCode })
        {
            var message = $"{dataDir} is in use by a running node or another copy. Stop the node and try again.";
            throw new StartException(NodeExitCode.StoreUnavailable, message, e);
        }
    }

    /// <summary>Renames the history, so that the next start creates an empty one.</summary>
    /// <returns>The new path of the old history.</returns>
    /// <exception cref="StartException">There is no such file, or the node is running.</exception>
    public static string ArchiveHistoryFile(StorageOptions config, DateTimeOffset now)
    {
        var folder = new SqliteFolder(config.DataDir);
        var file = Path.Combine(config.DataDir, SqliteHistory.FileName);
        if (config.SqlHistory is not { IsSqlite: true } || !File.Exists(file))
            throw new StartException(
                NodeExitCode.StoreUnavailable,
                $"There is no SQLite history in {config.DataDir}. Pass the node's --data-dir, --config and --set."
            );
        using var journal = folder.TryOpenExclusive();
        var target = $"{file}.{now.UtcDateTime:yyyyMMdd'T'HHmmss}";
        // Move the database last, so that its write-ahead log is never left next to a new database.
        foreach (var suffix in ((string[])["-wal", "-shm", ""]).Where(suffix => File.Exists(file + suffix)))
            File.Move(file + suffix, target + suffix);
        return target;
    }

    public void MarkMigrated(string target) => StoreFolder.WriteFileAtomically(MigratedMarkerFile, target + "\n");

    private static bool IsUsedBy(StorageOptions config) =>
        config.IsScheduler && config.SqlJournal is { IsSqlite: true };

    private StoreStatus? DetectJournalLoss()
    {
        if (!HasJournal)
            return Warning(
                "was deleted or moved, so a restart would lose all jobs",
                "Run 'dcron export --full' now, then restart the node."
            );
        return File.Exists(LostJournalMarkerFile)
            ? Warning(
                "was missing when the node started, so its earlier jobs are gone",
                $"Run 'dcron backup restore' or 'dcron import', then delete {LostJournalMarkerFile}."
            )
            : null;

        StoreStatus Warning(string what, string remedy) =>
            new($"{JournalFile} {what}", IsHealthy: false, IsCritical: false, remedy);
    }

    // A missing or corrupt journal needs no lock, because no node can run on it.
    private SqliteConnection? TryOpenExclusive()
    {
        try
        {
            return OpenExclusive();
        }
        catch (SqliteException)
        {
            return null;
        }
    }

    private SqliteConnection OpenJournal(params string[] setupStatements)
    {
        var how = new SqliteConnectionStringBuilder
        {
            DataSource = JournalFile,
            Mode = SqliteOpenMode.ReadWrite,
            Pooling = false,
            DefaultTimeout = 1,
        };
        var connection = new SqliteConnection(how.ToString());
        try
        {
            connection.Open();
            // Run each statement as its own command, because a batch silently ignores errors after the first result
            // set.
            foreach (var statement in setupStatements)
            {
                using var command = new SqliteCommand(statement, connection);
                command.ExecuteNonQuery();
            }

            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }
}
