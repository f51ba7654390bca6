using Akka.Configuration;
using Akka.Hosting;
using Akka.Persistence.Sql.Config;
using Dcron.Storage.Options;
using Npgsql;

namespace Dcron.Storage.Sql;

/// <summary>Adjusts a node's PostgreSQL settings at startup.</summary>
public static class PostgreSqlStartup
{
    public const string ApplicationName = "dcrond";

    private static readonly (string Section, string Table)[] PersistencePlugins =
    [
        ("akka.persistence.journal.sql", "journal"),
        ("akka.persistence.snapshot-store.sql", "snapshot"),
    ];

    /// <summary>Sets a default application name, so that <see cref="AbandonedTransactionMonitor"/> can distinguish
    /// Dcron's sessions from users' and backups'. Also applies the failover defaults to the startup checks.</summary>
    public static StorageOptions WithNamedSessions(StorageOptions config)
    {
        foreach (var (section, _) in GetPostgreSqlPlugins(config))
        {
            var connectionString = WithApplicationName(GetConnectionString(config, section));
            config = WithSetting(config, $"{section}.connection-string", connectionString);
        }
        return config with
        {
            SqlJournal = WithApplicationName(config.SqlJournal),
            SqlHistory = WithApplicationName(config.SqlHistory),
        };
    }

    /// <summary>Gives the journal and the snapshot store connections that follow a database failover.</summary>
    public static AkkaConfigurationBuilder WithPostgreSqlPools(
        this AkkaConfigurationBuilder akka,
        StorageOptions config
    )
    {
        var setup = new MultiDataOptionsSetup();
        foreach (var (section, _) in GetPostgreSqlPlugins(config))
        {
            var provider = config.Hocon.GetString($"{section}.provider-name");
            var connections = new PostgreSqlPluginConnections(provider, GetConnectionString(config, section));
            setup.AddDataOptions(section, connections.Options);
            akka.WithActors((system, _) => system.RegisterOnTermination(connections.Dispose));
        }
        return akka.AddSetup(setup);
    }

    /// <summary>Disables the plugins' auto-initialization if their tables exist. It takes a table lock, which waits for
    /// backups and open transactions, and meanwhile blocks all of the scheduler's writes.</summary>
    public static async Task<StorageOptions> SkipExistingTableCreationAsync(
        StorageOptions config,
        CancellationToken cancel
    )
    {
        foreach (var (section, table) in GetPostgreSqlPlugins(config))
        {
            var hasOwnTables =
                config.Hocon.HasPath($"{section}.table-mapping") || config.Hocon.HasPath($"{section}.default");
            if (!hasOwnTables && await TableExistsAsync(GetConnectionString(config, section), table, cancel))
                config = WithSetting(config, $"{section}.auto-initialize", "off");
        }

        return config;
    }

    /// <summary>For plugins that run briefly outside a node. Npgsql's own timeout for a silent first host exceeds the
    /// journal's call timeout.</summary>
    internal static StorageOptions WithConnectionDefaults(StorageOptions config)
    {
        foreach (var (section, _) in GetPostgreSqlPlugins(config))
        {
            var connectionString = PostgreSqlPool.WithLastUsedHostFirst(new(GetConnectionString(config, section)));
            config = WithSetting(config, $"{section}.connection-string", connectionString);
        }
        return config;
    }

    private static IEnumerable<(string Section, string Table)> GetPostgreSqlPlugins(StorageOptions config) =>
        PersistencePlugins.Where(plugin =>
            config.IsScheduler
            && config.SqlJournal is not null
            && config
                .Hocon.GetString($"{plugin.Section}.provider-name", "")
                .StartsWith(SqlStoreOptions.PostgreSqlProviderPrefix, StringComparison.Ordinal)
        );

    private static string GetConnectionString(StorageOptions config, string section) =>
        config.Hocon.GetString($"{section}.connection-string");

    private static SqlStoreOptions? WithApplicationName(SqlStoreOptions? store)
    {
        if (store is not { IsPostgreSql: true })
            return store;
        return store with
        {
            ConnectionString = WithApplicationName(PostgreSqlPool.WithDefaults(store.ConnectionString)),
        };
    }

    // Behind PgBouncer, resetting a session would erase its name. Dcron keeps no session state that needs a reset.
    private static string WithApplicationName(string connectionString) =>
        $"Application Name={ApplicationName};No Reset On Close=true;{connectionString}";

    private static StorageOptions WithSetting(StorageOptions config, string key, string value)
    {
        var setting = ConfigurationFactory.ParseString($"{key} = {JsonSerializer.Serialize(value)}");
        return config with { Hocon = setting.WithFallback(config.Hocon) };
    }

    private static async Task<bool> TableExistsAsync(string connectionString, string table, CancellationToken cancel)
    {
        try
        {
            await using var pool = new PostgreSqlPool(new NpgsqlConnectionStringBuilder(connectionString));
            const string sql = "SELECT true FROM pg_tables WHERE schemaname = current_schema() AND tablename = $1";
            await using var command = pool.CreateCommand(sql);
            command.Parameters.Add(new NpgsqlParameter { Value = table });
            return await command.ExecuteScalarAsync(cancel) is true;
        }
        catch (Exception e) when (e is DbException or TimeoutException)
        {
            // The store became unavailable after the startup check. The plugin waits for it and checks the tables
            // itself.
            return false;
        }
    }
}
