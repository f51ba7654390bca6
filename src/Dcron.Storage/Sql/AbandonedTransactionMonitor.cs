using Dcron.Storage.Options;
using Npgsql;
using ILogger = Serilog.ILogger;

namespace Dcron.Storage.Sql;

/// <summary>Terminates idle Dcron sessions that block other Dcron sessions. A node that dies or freezes in a
/// transaction otherwise holds its locks for two hours by default, which delays failover. PostgreSQL's idle transaction
/// timeout is not enough: it misses partly sent statements, and connection poolers reject the option.</summary>
public sealed class AbandonedTransactionMonitor : IAsyncDisposable
{
    private const string TerminateSessionsSql = """
        WITH ours AS MATERIALIZED (
          SELECT * FROM pg_stat_activity WHERE datname = current_database() AND usename = session_user AND starts_with(application_name, $1)),
        abandoned AS MATERIALIZED (
          SELECT pid, client_addr FROM ours
          WHERE xact_start IS NOT NULL AND wait_event_type = 'Client' AND state_change < clock_timestamp() - $2
            AND pid IN (SELECT unnest(pg_blocking_pids(pid)) FROM ours WHERE wait_event_type = 'Lock'))
        SELECT coalesce(host(client_addr), 'its own machine') FROM abandoned WHERE pg_terminate_backend(pid)
        """;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource stopSource = new();
    private readonly Task watchTask;

    /// <param name="idleTimeout">Defaults to five seconds, which is less than failure detection takes.</param>
    public AbandonedTransactionMonitor(StorageOptions config, ILogger log, TimeSpan? idleTimeout = null)
    {
        SqlStoreOptions?[] stores = config.IsScheduler ? [config.SqlJournal, config.SqlHistory] : [];
        var databases = stores.Where(store => store is { IsPostgreSql: true }).Select(store => store!.ConnectionString);
        var timeout = idleTimeout ?? TimeSpan.FromSeconds(5);
        watchTask = Task.WhenAll(databases.Distinct().Select(database => WatchAsync(database, timeout, log)));
    }

    public async ValueTask DisposeAsync()
    {
        await stopSource.CancelAsync();
        await watchTask.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stopSource.Dispose();
    }

    private async Task WatchAsync(string connectionString, TimeSpan idleTimeout, ILogger log)
    {
        // Use a separate pool, because all connections of a shared pool may be waiting for the lock.
        await using var database = new PostgreSqlPool(
            new NpgsqlConnectionStringBuilder(connectionString)
            {
                MinPoolSize = 0,
                MaxPoolSize = 1,
                Timeout = 2,
                CommandTimeout = 2,
                CancellationTimeout = -1,
            }
        );
        using var timer = new PeriodicTimer(CheckInterval, TimeProvider.System);
        var hasComplained = false;
        while (await timer.WaitForNextTickAsync(stopSource.Token))
        {
            try
            {
                await TerminateSessionsAsync(database, idleTimeout, log);
            }
            catch (Exception e)
                when (e is DbException or TimeoutException or IOException or System.Net.Sockets.SocketException)
            {
                // Store outages are reported by the components that use the store.
                if (hasComplained || e is not PostgresException { IsTransient: false })
                    continue;
                hasComplained = true;
                log.Warning(
                    "Cannot terminate PostgreSQL transactions left open by dead nodes, which may delay a failover: {Reason:l}",
                    e.Message
                );
            }
        }
    }

    private async Task TerminateSessionsAsync(PostgreSqlPool database, TimeSpan idleTimeout, ILogger log)
    {
        await using var command = database.CreateCommand(TerminateSessionsSql);
        command.Parameters.Add(new NpgsqlParameter { Value = PostgreSqlStartup.ApplicationName });
        command.Parameters.Add(new NpgsqlParameter { Value = idleTimeout });
        await using var ended = await command.ExecuteReaderAsync(stopSource.Token);
        while (await ended.ReadAsync(stopSource.Token))
            log.Warning(
                "Rolled back a PostgreSQL transaction that the node at {Address:l} left open; it was blocking other nodes.",
                ended.GetString(0)
            );
    }
}
