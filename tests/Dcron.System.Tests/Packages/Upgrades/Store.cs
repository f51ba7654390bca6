using System.Text.Json;
using Dcron.SystemTests.EndToEnd;

namespace Dcron.SystemTests.Packages.Upgrades;

/// <summary>An empty store on loopback, and the configuration that points a node to it.</summary>
/// <param name="Settings">Settings in <c>--set</c> syntax.</param>
internal sealed record Store(string Config, string[] Settings, IAsyncDisposable? Server) : IAsyncDisposable
{
    public const string Sqlite = "single.conf",
        Etcd = "etcd.conf",
        PostgreSql = "postgresql.conf";

    private static readonly string[] LongEtcdTimeouts =
    [
        "akka.persistence.etcd.deadline=25s",
        "akka.persistence.etcd.attempt-timeout=20s",
        "akka.persistence.etcd.connect-timeout=15s",
        "akka.persistence.etcd.keep-alive-timeout=20s",
    ];

    public static async Task<Store> StartAsync(string config)
    {
        switch (config)
        {
            case Etcd:
                var etcd = await EtcdServers.StartAsync(1);
                return new(config, [etcd.EndpointsSetting, .. LongEtcdTimeouts], etcd);
            case PostgreSql:
                var postgres = await PostgresServer.StartAsync();
                return new(
                    config,
                    [$"dcron.postgresql.connection-string={JsonSerializer.Serialize(postgres.ConnectionString())}"],
                    postgres
                );
            default:
                return new(config, [], null);
        }
    }

    public ValueTask DisposeAsync() => Server?.DisposeAsync() ?? ValueTask.CompletedTask;
}
