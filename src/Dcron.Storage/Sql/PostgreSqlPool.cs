using System.Collections.Concurrent;
using System.Data;
using Npgsql;

namespace Dcron.Storage.Sql;

/// <summary>A connection pool that follows a database failover. Npgsql alone keeps read-only sessions for an hour, and
/// keeps waiting for a dead host that precedes the primary in the list. The pools of one database share their
/// observations, so a rarely used pool does not have to fail in order to notice a failover.</summary>
internal sealed class PostgreSqlPool : DbDataSource
{
    private static readonly ConcurrentDictionary<string, FailoverState> StatesByDatabase = new();

    private readonly FailoverState state;
    private readonly string[] hosts;

    // Npgsql's order of hosts is fixed, so each host has a data source that tries it first.
    private readonly NpgsqlDataSource[] sources;
    private int clearedGeneration;

    public PostgreSqlPool(NpgsqlConnectionStringBuilder settings)
    {
        state = GetState(settings);
        hosts = PostgreSqlAddress.GetEndpoints(settings);
        sources =
        [
            .. Enumerable
                .Range(0, (settings.Host ?? "").Split(',').Length)
                .Select(first => NpgsqlDataSource.Create(WithFirstHost(settings, first))),
        ];
    }

    public override string ConnectionString => sources[0].ConnectionString;

    /// <summary>Prepends the defaults for a quick failover. The last occurrence of a keyword wins.</summary>
    public static string WithDefaults(string connectionString)
    {
        var hasHostList = new NpgsqlConnectionStringBuilder(connectionString).Host?.Contains(',') == true;
        var listDefaults = hasHostList ? "Target Session Attributes=primary;Host Recheck Seconds=3;" : "";
        return $"Timeout=5;{listDefaults}{connectionString}";
    }

    /// <summary>For a client that has its own pool. It tries the host first that last provided a connection.</summary>
    public static string WithLastUsedHostFirst(NpgsqlConnectionStringBuilder settings) =>
        WithFirstHost(settings, GetState(settings).FirstHost).ConnectionString;

    /// <summary>Must be called for a failed write. A read-only session may stay so after the address has moved to a
    /// writable server.</summary>
    public void ReportFailure(Exception? fault)
    {
        if (fault is not PostgresException { SqlState: PostgresErrorCodes.ReadOnlySqlTransaction })
            return;
        state.FirstHost = 0;
        state.DiscardSessions();
    }

    protected override DbConnection CreateDbConnection()
    {
        var generation = state.Generation;
        if (Interlocked.Exchange(ref clearedGeneration, generation) != generation)
        {
            foreach (var source in sources)
                source.Clear();
        }

        var connection = sources[state.FirstHost].CreateConnection();
        connection.StateChange += (_, _) => OnStateChange(connection);
        return connection;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            foreach (var source in sources)
                source.Dispose();
        }
        base.Dispose(disposing);
    }

    protected override async ValueTask DisposeAsyncCore()
    {
        foreach (var source in sources)
            await source.DisposeAsync();
        await base.DisposeAsyncCore();
    }

    private static FailoverState GetState(NpgsqlConnectionStringBuilder settings) =>
        StatesByDatabase.GetOrAdd(PostgreSqlAddress.Describe(settings), _ => new FailoverState());

    private static NpgsqlConnectionStringBuilder WithFirstHost(NpgsqlConnectionStringBuilder settings, int first)
    {
        var names = (settings.Host ?? "").Split(',');
        return new(WithDefaults(settings.ConnectionString))
        {
            Host = string.Join(',', names[first..].Concat(names[..first])),
        };
    }

    private void OnStateChange(NpgsqlConnection connection)
    {
        if (connection.FullState == ConnectionState.Broken)
            state.DiscardSessions();
        else if (hosts.Length > 1 && connection.State == ConnectionState.Open)
            state.FirstHost = Math.Max(0, Array.IndexOf(hosts, $"{connection.Host}:{connection.Port}"));
    }

    private sealed class FailoverState
    {
        private int generation;

        /// <summary>The index of the host that last provided a connection.</summary>
        public int FirstHost { get; set; }

        public int Generation => Volatile.Read(ref generation);

        public void DiscardSessions() => Interlocked.Increment(ref generation);
    }
}
