using System.Collections.Immutable;
using Akka.Configuration;
using Dcron.Core.Nodes;
using Dcron.Node.Hocon;
using Dcron.Storage.Options;

namespace Dcron.Node.Configuration;

/// <summary>
/// Fills in where the stores are, from dcron.data-dir or dcron.postgresql.connection-string, so that a person names a folder or a
/// server once and not for each of journal, snapshots and history.
/// </summary>
internal sealed class StoreSettings(Settings settings, List<Problem> problems, string dataDir, ImmutableArray<string> roles)
{
    private const string JournalSection = "akka.persistence.journal.sql";
    private const string SnapshotSection = "akka.persistence.snapshot-store.sql";
    private const string HistorySection = "dcron.history";
    private const string MaxSizeKey = $"{HistorySection}.etcd.max-size";
    private const string SqlMaxSizeKey = $"{HistorySection}.sql.max-size";
    private const long LeastHistory = 1024 * 1024, MostHistory = 1_000_000L << 30;
    private const string CompactionKey = $"{EtcdStore.Section}.compaction.interval";

    private const string HistoryFile = "history.db";

    // Only these nodes open the stores; an executor or an API node needs no access to them.
    private readonly bool needed = roles.Contains(NodeRoles.Scheduler);

    private ManagedEtcdSettings? managed;

    private bool JournalInEtcd => Text("akka.persistence.journal.plugin") == EtcdPlugin("journal");

    private bool SnapshotsInEtcd => Text("akka.persistence.snapshot-store.plugin") == EtcdPlugin("snapshot-store");

    private bool HistoryInEtcd => Text($"{HistorySection}.store") is "etcd" || (Text($"{HistorySection}.store") is "auto" && JournalInEtcd);

    /// <summary>Null: it is in etcd.</summary>
    public SqlStore? Journal()
    {
        if (needed) managed = ManagedEtcdReader.Read(settings, problems, dataDir);
        if (JournalInEtcd != SnapshotsInEtcd)
            problems.Add(new Problem("akka.persistence.snapshot-store.plugin", "journal and snapshots are in different stores: expected both in SQL or both in etcd", EtcdPlugin("snapshot-store")));
        if (JournalInEtcd) return null;
        var store = Fill(JournalSection, "journal.db", "");
        Fill(SnapshotSection, "journal.db", Text($"{JournalSection}.provider-name"));
        return store;
    }

    // Its own file: SQLite has one writer a file, and history must not make the journal wait.
    /// <summary>Null: it is in etcd.</summary>
    public SqlStore? History()
    {
        if (HistoryInEtcd) return null;
        var given = Text($"{HistorySection}.connection-string");
        var store = Fill(HistorySection, HistoryFile, Text($"{JournalSection}.provider-name"), "provider");
        if (store.IsSqlite && given.Length > 0)
            problems.Add(new Problem($"{HistorySection}.connection-string", $"'{Redaction.HideInConnectionString(given)}' has no effect: "
                + $"SQLite history is always stored in {HistoryFile} in dcron.data-dir. Leave it empty"));
        return store with { HistoryMaxBytes = SqlMaxBytes() };
    }

    /// <summary>Null: nothing is in etcd.</summary>
    public EtcdStore? Etcd()
    {
        if (!JournalInEtcd && !HistoryInEtcd) return null;

        // As etcd.conf has it, which need not be there for the history alone: etcd would keep all that was ever trimmed.
        if (settings.Find(CompactionKey) is null) settings.Set(CompactionKey, "5m", "derived");
        try
        {
            var hocon = ConfigurationFactory.ParseString(settings.ToHocon());
            var maxBytes = hocon.GetByteSize(MaxSizeKey) ?? 0;
            if (maxBytes < LeastHistory) problems.Add(new Problem(MaxSizeKey, $"'{Text(MaxSizeKey)}' is too small: expected at least 1MiB", "256MiB"));
            var client = EtcdStore.Read(hocon);
            return new EtcdStore(managed?.Lead(client) ?? client, JournalInEtcd, HistoryInEtcd, maxBytes) { Managed = managed };
        }
        catch (ConfigurationException e)
        {
            problems.Add(new Problem(EtcdStore.Section, e.Message));
            return null;
        }
    }

    private long SqlMaxBytes()
    {
        // KnownKeys reports what is no size.
        var text = Text(SqlMaxSizeKey);
        if (!Expected.ByteSize.Accepts(text)) return 0;

        // The unit is read alone, since the parser would let the product overflow.
        var unit = ConfigurationFactory.ParseString($"v = 1{string.Concat(text.Where(char.IsAsciiLetter))}").GetByteSize("v") ?? 1;
        if (long.TryParse(string.Concat(text.Where(char.IsDigit)), out var count) && count <= MostHistory / unit && count * unit is 0 or >= LeastHistory)
            return count * unit;
        problems.Add(new Problem(SqlMaxSizeKey, $"'{text}' is out of range: expected 1MiB to {MostHistory >> 30}GiB, or 0B for no limit", "10GiB"));
        return 0;
    }

    private static string EtcdPlugin(string kind) => $"akka.persistence.{kind}.etcd";

    private SqlStore Fill(string section, string file, string defaultProvider, string providerKey = "provider-name")
    {
        var provider = Text($"{section}.{providerKey}") is { Length: > 0 } own ? own : defaultProvider;
        var store = new SqlStore(provider, "");
        if (!store.IsSqlite && !store.IsPostgreSql)
        {
            // Said once, of the key that names it, and not of those that follow it.
            if (provider != defaultProvider)
                problems.Add(new Problem($"{section}.{providerKey}",
                    $"'{provider}' is not a supported database: expected SQLite.MS or PostgreSQL with its version", "PostgreSQL.13"));
            return store;
        }

        var connection = Text($"{section}.connection-string") is { Length: > 0 } given ? given
            : store.IsSqlite ? $"Data Source={Path.Combine(dataDir, file)}" : PostgreSql();
        settings.Set($"{section}.{providerKey}", provider, "derived");
        settings.Set($"{section}.connection-string", connection, "derived");
        return store with { ConnectionString = connection };
    }

    private string PostgreSql()
    {
        const string key = "dcron.postgresql.connection-string";
        var text = Text(key);
        if (text.Length == 0 && needed && problems.TrueForAll(p => p.Field != key))
            problems.Add(new Problem(key, "is not set: expected the connection string of the PostgreSQL database", "Host=db;Database=dcron;Username=dcron;Password=..."));
        return text;
    }

    private string Text(string path) => settings.Find(path)?.Text ?? "";
}
