using Akka.Configuration;
using Dcron.Node.Hocon;
using Dcron.Storage.Options;

namespace Dcron.Node.Configuration;

/// <summary>
/// Derives the locations of the journal, snapshots and history from <c>dcron.data-dir</c> or
/// <c>dcron.postgresql.connection-string</c>, so that the operator configures the directory or server only once.
/// </summary>
internal sealed class StoreSettings(SettingsReader keys, string dataDir, ImmutableArray<string> roles)
{
    private const string JournalSection = "akka.persistence.journal.sql";
    private const string SnapshotSection = "akka.persistence.snapshot-store.sql";
    private const string HistorySection = "dcron.history";
    private const string MaxSizeKey = $"{HistorySection}.etcd.max-size";
    private const string SqlMaxSizeKey = $"{HistorySection}.sql.max-size";
    private const long MinHistoryBytes = 1024 * 1024,
        MaxHistoryBytes = 1_000_000L << 30;
    private const string CompactionKey = $"{EtcdStore.Section}.compaction.interval";

    private const string HistoryFile = "history.db";

    private static readonly Expected SqlMaxSize = new(
        $"1MiB to {MaxHistoryBytes >> 30}GiB, or 0B for no limit",
        "10GiB",
        text => Quantity.Bytes(text) is 0 or (>= MinHistoryBytes and <= MaxHistoryBytes)
    );

    // Only scheduler nodes open the stores. Executors and API nodes need no access.
    private readonly bool opensStores = roles.Contains(NodeRoles.Scheduler);

    private ManagedEtcdSettings? managed;

    private bool JournalInEtcd => keys.Text("akka.persistence.journal.plugin") == EtcdPlugin("journal");

    private bool SnapshotsInEtcd => keys.Text("akka.persistence.snapshot-store.plugin") == EtcdPlugin("snapshot-store");

    private bool HistoryInEtcd =>
        keys.Text($"{HistorySection}.store") is "etcd"
        || (keys.Text($"{HistorySection}.store") is "auto" && JournalInEtcd);

    /// <summary>Returns null if the journal is in etcd.</summary>
    public SqlStore? ReadJournal()
    {
        if (opensStores)
            managed = ManagedEtcdReader.Read(keys, dataDir);
        if (JournalInEtcd != SnapshotsInEtcd)
            keys.ReportProblem(
                "akka.persistence.snapshot-store.plugin",
                "journal and snapshots are in different stores: expected both in SQL or both in etcd",
                EtcdPlugin("snapshot-store")
            );
        if (JournalInEtcd)
            return null;
        var store = ResolveSqlStore(JournalSection, "journal.db", "");
        ResolveSqlStore(SnapshotSection, "journal.db", keys.Text($"{JournalSection}.provider-name"));
        return store;
    }

    // SQLite allows one writer per file, so history has its own file and never blocks the journal.
    /// <summary>Returns null if the history is in etcd.</summary>
    public SqlStore? ReadHistory()
    {
        if (HistoryInEtcd)
            return null;
        var given = keys.Text($"{HistorySection}.connection-string");
        var store = ResolveSqlStore(
            HistorySection,
            HistoryFile,
            keys.Text($"{JournalSection}.provider-name"),
            "provider"
        );
        if (store.IsSqlite && given.Length > 0)
            keys.ReportProblem(
                $"{HistorySection}.connection-string",
                "has no effect: "
                    + $"SQLite history is always stored in {HistoryFile} in dcron.data-dir. Leave it empty"
            );
        return store with
        {
            HistoryMaxBytes = Quantity.Bytes(keys.ReadValidated(SqlMaxSizeKey, SqlMaxSize, "0B")) ?? 0,
        };
    }

    /// <summary>Returns null if no store is in etcd.</summary>
    public EtcdStore? ReadEtcd()
    {
        if (!JournalInEtcd && !HistoryInEtcd)
            return null;

        // Same default as etcd.conf, which may be absent if only the history is in etcd. Without compaction, etcd keeps
        // all trimmed data.
        if (keys.Settings.Find(CompactionKey) is null)
            keys.Settings.Set(CompactionKey, "5m", "derived");
        try
        {
            var maxBytes = keys.Bytes(MaxSizeKey);
            if (maxBytes < MinHistoryBytes)
                keys.ReportInvalid(MaxSizeKey, "at least 1MiB", "256MiB");
            var client = EtcdStore.Read(ConfigurationFactory.ParseString(keys.Settings.ToHocon()));
            return new EtcdStore(managed?.ConfigureClient(client) ?? client, JournalInEtcd, HistoryInEtcd, maxBytes)
            {
                Managed = managed,
            };
        }
        catch (ConfigurationException e)
        {
            keys.ReportProblem(EtcdStore.Section, e.Message);
            return null;
        }
    }

    private static string EtcdPlugin(string kind) => $"akka.persistence.{kind}.etcd";

    private SqlStore ResolveSqlStore(
        string section,
        string file,
        string defaultProvider,
        string providerKey = "provider-name"
    )
    {
        var provider = keys.Text($"{section}.{providerKey}") is { Length: > 0 } own ? own : defaultProvider;
        var store = new SqlStore(provider, "");
        if (!store.IsSqlite && !store.IsPostgreSql)
        {
            // Report only the key that sets the provider, not the keys that inherit it.
            if (provider != defaultProvider)
                keys.ReportInvalid(
                    $"{section}.{providerKey}",
                    "SQLite.MS, or PostgreSQL with its version",
                    "PostgreSQL.13"
                );
            return store;
        }

        var connection =
            keys.Text($"{section}.connection-string") is { Length: > 0 } given ? given
            : store.IsSqlite ? $"Data Source={Path.Combine(dataDir, file)}"
            : ReadPostgreSqlConnectionString();
        keys.Settings.Set($"{section}.{providerKey}", provider, "derived");
        keys.Settings.Set($"{section}.connection-string", connection, "derived");
        return store with { ConnectionString = connection };
    }

    private string ReadPostgreSqlConnectionString()
    {
        const string key = "dcron.postgresql.connection-string";
        var text = keys.Text(key);
        if (text.Length == 0 && opensStores)
            keys.ReportInvalid(
                key,
                "the connection string of the PostgreSQL database",
                "Host=db;Database=dcron;Username=dcron;Password=..."
            );
        return text;
    }
}
