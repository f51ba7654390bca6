namespace Dcron.Benchmarks;

internal enum Store
{
    SQLite,
    PostgreSQL,
    Etcd,
}

/// <summary>The store for a node's journal and history: a server started for this run, or the node's own
/// files.</summary>
internal sealed class StoreUnderTest(IAsyncDisposable? server, int? serverProcessId, string[] settings)
    : IAsyncDisposable
{
    /// <summary>Node settings equivalent to postgresql.conf or etcd.conf.</summary>
    public IReadOnlyList<string> Settings => settings;

    /// <summary>The server's resource usage so far.</summary>
    public ProcessResourceUsage ServerResourceUsage =>
        serverProcessId is { } id ? ProcessResourceUsage.ForProcessAndChildren(id) : default;

    public static async Task<StoreUnderTest> StartAsync(Store store)
    {
        switch (store)
        {
            case Store.PostgreSQL:
                var postgres = await PostgresProcess.StartAsync();
                return new(
                    postgres,
                    postgres.ProcessId,
                    [
                        "akka.persistence.journal.sql.provider-name=PostgreSQL.13",
                        "akka.persistence.journal.sql.parallelism=3",
                        $"dcron.postgresql.connection-string={postgres.ConnectionString}",
                    ]
                );
            case Store.Etcd:
                var etcd = await EtcdProcess.StartAsync();
                return new(
                    etcd,
                    etcd.ProcessId,
                    [
                        "akka.persistence.journal.plugin=akka.persistence.journal.etcd",
                        $"akka.persistence.etcd.endpoints={etcd.Endpoint}",
                        "akka.persistence.snapshot-store.plugin=akka.persistence.snapshot-store.etcd",
                    ]
                );
            default:
                return new(null, null, []);
        }
    }

    public ValueTask DisposeAsync() => server?.DisposeAsync() ?? ValueTask.CompletedTask;
}
