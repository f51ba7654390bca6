using Dcron.Core.Health;
using Dcron.Runners.Platform;
using Dcron.Storage.EtcdMembers;
using Dcron.Storage.Options;
using Microsoft.Data.Sqlite;

namespace Dcron.Storage.Sql;

/// <summary>The SQLite files of a data folder as something that may move: who has them open, and whether they have moved.</summary>
public sealed class SqliteFolder(string dataDir)
{
    private const int Busy = 5;

    public string Journal { get; } = Path.Combine(dataDir, "journal.db");

    /// <summary>Says where they went.</summary>
    public string Moved { get; } = Path.Combine(dataDir, "journal.db.moved");

    /// <summary>Exists until a user confirms that the loss of the journal was dealt with.</summary>
    private string Lost { get; } = Path.Combine(dataDir, "journal.db.lost");

    // When a running node opens a further connection to a deleted journal, SQLite creates an empty file.
    private bool HasJournal => new FileInfo(Journal) is { Exists: true, Length: > 0 };

    public string? MovedTo => File.Exists(Moved) && File.Exists(Journal) ? File.ReadAllText(Moved).Trim() : null;

    /// <summary>Null: there is nothing that a node on another store would leave behind.</summary>
    public string? LeftBehind => File.Exists(Journal) && MovedTo is null
        ? $"{Journal} contains this node's jobs from SQLite. Migrate them with 'dcron store copy --data-dir {dataDir}', or move that file away."
        : null;

    /// <exception cref="StartException">The node would start without its jobs, or with jobs that run elsewhere now.</exception>
    public static void CheckStart(StorageOptions config)
    {
        var folder = new SqliteFolder(config.DataDir);
        if (config.Etcd?.Managed is not null && folder.LeftBehind is { } left) throw new StartException(NodeExitCode.Configuration, left);
        if (!IsUsedBy(config) || folder.MovedTo is not { } target) return;
        throw new StartException(
            NodeExitCode.Configuration,
            $"This node was migrated to {target}, but its settings specify SQLite, so its jobs would run twice. Start it with the settings used for "
            + $"the copy. To roll back and lose all changes since the copy, delete {folder.Moved}.");
    }

    /// <summary>Call it before the journal is created. A history without a journal is the only trace of the jobs that the node had.</summary>
    public static void NoteLoss(StorageOptions config)
    {
        var folder = new SqliteFolder(config.DataDir);
        if (!IsUsedBy(config) || folder.HasJournal || !File.Exists(Path.Combine(config.DataDir, SqliteHistory.FileName))) return;
        PrivateFile.CreateIfMissing(folder.Lost);
    }

    /// <summary>For as long as a node runs: a connection that stays open, by which a copy knows of it. Null: it is not on these files.</summary>
    public static IDisposable? Hold(StorageOptions config) =>
        IsUsedBy(config) && new SqliteFolder(config.DataDir) is var folder && File.Exists(folder.Journal) ? folder.Open("PRAGMA schema_version") : null;

    /// <summary>A node keeps writing to a deleted journal, so only this can warn before a restart loses the jobs. Null: it is not on these files.</summary>
    public static StoreHealth? HealthOf(StorageOptions config)
    {
        var folder = new SqliteFolder(config.DataDir);
        return IsUsedBy(config) && File.Exists(folder.Journal) ? new StoreHealth(folder.FindLoss) : null;
    }

    /// <summary>The journal, which no node can open until this is closed.</summary>
    /// <exception cref="StartException">A node has it.</exception>
    public SqliteConnection OpenAlone()
    {
        try
        {
            // A node of an earlier release may have no connection open while it is idle.
            foreach (var file in Directory.GetFiles(dataDir, "*.starts.lock")) File.Open(file, FileMode.Open, FileAccess.ReadWrite, FileShare.None).Dispose();
            return Open("PRAGMA locking_mode = EXCLUSIVE", "BEGIN EXCLUSIVE", "COMMIT");
        }
        catch (Exception e) when (e is IOException or SqliteException { SqliteErrorCode: Busy })
        {
            throw new StartException(NodeExitCode.Store, $"{dataDir} is in use by a running node or another copy. Stop the node and try again.", e);
        }
    }

    /// <summary>Renames the history, so that the next start creates an empty one.</summary>
    /// <returns>Its new path.</returns>
    /// <exception cref="StartException">There is no such file, or the node is running.</exception>
    public static string SetHistoryAside(StorageOptions config, DateTimeOffset now)
    {
        var (folder, file) = (new SqliteFolder(config.DataDir), Path.Combine(config.DataDir, SqliteHistory.FileName));
        if (config.History is not { IsSqlite: true } || !File.Exists(file))
            throw new StartException(NodeExitCode.Store, $"There is no SQLite history in {config.DataDir}. Pass the node's --data-dir, --config and --set.");
        using var journal = folder.TryOpenAlone();
        var target = $"{file}.{now.UtcDateTime:yyyyMMdd'T'HHmmss}";
        // The database goes last: its log must never be left beside a new one.
        foreach (var suffix in ((string[])["-wal", "-shm", ""]).Where(suffix => File.Exists(file + suffix))) File.Move(file + suffix, target + suffix);
        return target;
    }

    public void NoteMove(string target) => StoreFolder.Write(Moved, target + "\n");

    private static bool IsUsedBy(StorageOptions config) => config.IsScheduler && config.Journal is { IsSqlite: true };

    private StoreStatus? FindLoss()
    {
        if (!HasJournal)
            return Warning("was deleted or moved, so a restart would lose all jobs", "Run 'dcron export --full' now, then restart the node.");
        return File.Exists(Lost)
            ? Warning("was missing when the node started, so its earlier jobs are gone", $"Run 'dcron backup restore' or 'dcron import', then delete {Lost}.")
            : null;

        StoreStatus Warning(string what, string remedy) => new($"{Journal} {what}", IsHealthy: false, IsCritical: false, remedy);
    }

    // No node runs on a journal that is missing or damaged.
    private SqliteConnection? TryOpenAlone()
    {
        try
        {
            return OpenAlone();
        }
        catch (SqliteException)
        {
            return null;
        }
    }

    private SqliteConnection Open(params string[] first)
    {
        var how = new SqliteConnectionStringBuilder { DataSource = Journal, Mode = SqliteOpenMode.ReadWrite, Pooling = false, DefaultTimeout = 1 };
        var connection = new SqliteConnection(how.ToString());
        try
        {
            connection.Open();
            // One by one: of several in one command, those behind the first answer fail unheard.
            foreach (var statement in first)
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
