using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>Derives the locations of the journal, snapshots and history from <c>dcron.data-dir</c> or
/// <c>dcron.postgresql.connection-string</c>, so that the operator configures the directory or server only
/// once.</summary>
internal sealed class StoreSettings(SettingsReader reader, string dataDir, ImmutableArray<string> roles)
{
    private const string JournalSection = "akka.persistence.journal.sql";
    private const string SnapshotSection = "akka.persistence.snapshot-store.sql";
    private const string HistorySection = "dcron.history";
    private const string EtcdMaxSizeKey = $"{HistorySection}.etcd.max-size";
    private const string SqlMaxSizeKey = $"{HistorySection}.sql.max-size";
    private const long MinHistoryBytes = 1024 * 1024,
        MaxHistoryBytes = 1_000_000L << 30;
    private const string EtcdCompactionIntervalKey = $"{EtcdStoreOptions.Section}.compaction.interval";

    private const string HistoryFileName = "history.db";

    private static readonly ValueConstraint ExpectedSqlMaxSize = new(
        $"1MiB to {MaxHistoryBytes >> 30}GiB, or 0B for no limit",
        "10GiB",
        text => Quantity.ParseByteSize(text) is 0 or (>= MinHistoryBytes and <= MaxHistoryBytes)
    );

    // Only scheduler nodes open the stores. Executors and API nodes need no access.
    private readonly bool opensStores = roles.Contains(NodeRoles.Scheduler);

    private ManagedEtcdSettings? managedEtcd;

    private bool IsJournalInEtcd => reader.ReadString("akka.persistence.journal.plugin") == GetEtcdPluginId("journal");

    private bool AreSnapshotsInEtcd =>
        reader.ReadString("akka.persistence.snapshot-store.plugin") == GetEtcdPluginId("snapshot-store");

    private bool IsHistoryInEtcd =>
        reader.ReadString($"{HistorySection}.store") is "etcd"
        || (reader.ReadString($"{HistorySection}.store") is "auto" && IsJournalInEtcd);

    /// <summary>Returns null if the journal is in etcd.</summary>
    public SqlStoreOptions? ReadJournal()
    {
        if (opensStores)
            managedEtcd = ManagedEtcdReader.Read(reader, dataDir);
        const string mixed = "journal and snapshots are in different stores: expected both in SQL or both in etcd";
        if (IsJournalInEtcd != AreSnapshotsInEtcd)
            reader.ReportProblem("akka.persistence.snapshot-store.plugin", mixed, GetEtcdPluginId("snapshot-store"));
        if (IsJournalInEtcd)
            return null;
        var store = ResolveSqlStore(JournalSection, "journal.db", "");
        var snapshots = ResolveSqlStore(SnapshotSection, "journal.db", store.Provider);
        return store with
        {
            ConnectionStringProblem = store.ConnectionStringProblem ?? snapshots.ConnectionStringProblem,
        };
    }

    // SQLite allows one writer per file, so history has its own file and never blocks the journal.
    /// <summary>Returns null if the history is in etcd.</summary>
    public SqlStoreOptions? ReadHistory()
    {
        if (IsHistoryInEtcd)
            return null;
        var given = reader.ReadString($"{HistorySection}.connection-string");
        var journalProvider = reader.ReadString($"{JournalSection}.provider-name");
        var store = ResolveSqlStore(HistorySection, HistoryFileName, journalProvider, "provider");
        const string unused =
            $"has no effect: SQLite history is always stored in {HistoryFileName} in dcron.data-dir. Leave it empty";
        if (store.IsSqlite && given.Length > 0)
            reader.ReportProblem($"{HistorySection}.connection-string", unused);
        var maxSize = reader.ReadValidated(SqlMaxSizeKey, ExpectedSqlMaxSize, "0B");
        return store with { HistoryMaxBytes = Quantity.ParseByteSize(maxSize) ?? 0 };
    }

    /// <summary>Returns null if no store is in etcd.</summary>
    public EtcdStoreOptions? ReadEtcd()
    {
        if (!IsJournalInEtcd && !IsHistoryInEtcd)
            return null;

        // Enable compaction with the same default as etcd.conf, because that file may not be loaded if only the history
        // is in etcd. Without compaction, etcd keeps all trimmed data.
        if (reader.Settings.Find(EtcdCompactionIntervalKey) is null)
            reader.Settings.Set(EtcdCompactionIntervalKey, "5m", "derived");
        try
        {
            var maxBytes = reader.ReadByteSize(EtcdMaxSizeKey);
            if (maxBytes < MinHistoryBytes)
                reader.ReportInvalid(EtcdMaxSizeKey, "at least 1MiB", "256MiB");
            var client = EtcdStoreOptions.ReadSettings(ConfigurationFactory.ParseString(reader.Settings.ToHocon()));
            client = managedEtcd?.ConfigureClient(client) ?? client;
            return new EtcdStoreOptions(client, IsJournalInEtcd, IsHistoryInEtcd, maxBytes)
            {
                ManagedSettings = managedEtcd,
            };
        }
        catch (ConfigurationException e)
        {
            reader.ReportProblem(EtcdStoreOptions.Section, e.Message);
            return null;
        }
    }

    private static string GetEtcdPluginId(string kind) => $"akka.persistence.{kind}.etcd";

    private SqlStoreOptions ResolveSqlStore(
        string section,
        string file,
        string defaultProvider,
        string providerKey = "provider-name"
    )
    {
        var key = $"{section}.{providerKey}";
        var provider = reader.ReadString(key, defaultProvider);
        var store = new SqlStoreOptions(provider, "");
        if (!store.IsSqlite && !store.IsPostgreSql)
        {
            // Report only the key that sets the provider, not the keys that inherit it.
            if (provider != defaultProvider)
                reader.ReportInvalid(key, "SQLite.MS, or PostgreSQL with its version", "PostgreSQL.13");
            return store;
        }

        var ownKey = $"{section}.connection-string";
        var given = reader.ReadString(ownKey);
        store = store.IsSqlite
            ? store with
            {
                ConnectionString = given.Length > 0 ? given : $"Data Source={Path.Combine(dataDir, file)}",
            }
            : WithPostgreSqlConnectionString(store, given.Length > 0 ? ownKey : "dcron.postgresql.connection-string");
        reader.Settings.Set(key, provider, "derived");
        reader.Settings.Set(ownKey, store.ConnectionString, "derived");
        return store;
    }

    private SqlStoreOptions WithPostgreSqlConnectionString(SqlStoreOptions store, string key)
    {
        const string example = "postgresql://dcron:PASSWORD@db:5432/dcron";
        var text = reader.ReadString(key);
        if (text.Length == 0 && opensStores)
            reader.ReportInvalid(key, "the connection string of the PostgreSQL database", example);
        // The store check reports an invalid string, because its exit code is that of an unusable store.
        if (!ConnectionStrings.TryNormalize(text, out var npgsql, out var problem))
            return store with { ConnectionStringProblem = $"{key} {problem}" };
        reader.Settings.Set(key, npgsql, "derived");
        return store with { ConnectionString = npgsql };
    }
}
