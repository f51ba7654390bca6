namespace Dcron.Chaos.Topology;

/// <summary>A PostgreSQL primary and its asynchronous replica, which swap roles at each failover.</summary>
internal sealed class ReplicatedPostgresStore(PostgresStore first, PostgresStore second) : IRollbackStore
{
    private PostgresStore primary = first;
    private PostgresStore replica = second;
    private int failovers;

    public IReadOnlyList<Machine> Machines => [.. primary.Machines, .. replica.Machines];

    public (string File, IReadOnlyList<string> Settings) Configuration =>
        ("postgresql.conf", [$"dcron.postgresql.connection-string=\"{ConnectionString}\""]);

    // As in the manual, without tuning.
    private string ConnectionString =>
        $"Host={string.Join(',', Machines.Select(m => m.Address))};Target Session Attributes=primary;Database=postgres;Username=dcron";

    public static async Task<ReplicatedPostgresStore> CreateAsync(
        INetwork network,
        string folder,
        string logs,
        EventLog events
    ) =>
        new(
            await PostgresStore.CreateAsync(network, "pg1", folder, logs, events),
            await PostgresStore.CreateAsync(network, "pg2", folder, logs, events)
        );

    public async Task StartAsync()
    {
        await primary.StartAsync();
        await replica.StartAsReplicaAsync(primary);
    }

    public async Task FreezeCopyAsync()
    {
        var sender = await primary.FindWalSenderAsync() ?? throw new ChaosException("The replica is not streaming.");
        Tool.Signal(sender, Signal.Stop);
    }

    public Task RollBackAsync() => SwapRolesAsync(graceful: false);

    public Task FailOverWithoutLossAsync() => SwapRolesAsync(graceful: true);

    public Task<IAsyncDisposable> KillAsync(Machine member) => GetServer(member).KillAsync(member);

    public Task<IAsyncDisposable> PauseAsync(Machine member) => GetServer(member).PauseAsync(member);

    public async ValueTask DisposeAsync()
    {
        await primary.DisposeAsync();
        await replica.DisposeAsync();
    }

    private PostgresStore GetServer(Machine member) => primary.Machines.Contains(member) ? primary : replica;

    private async Task SwapRolesAsync(bool graceful)
    {
        await primary.StopAsync(graceful);
        // An immediate promotion may fail no write. After an outage, partitions restart and read the journal again.
        if (++failovers % 2 == 0)
            await Wait.ForAsync(TimeSpan.FromSeconds(3), CancellationToken.None);
        await replica.PromoteAsync();
        (primary, replica) = (replica, primary);
        await replica.StartAsReplicaAsync(primary);
    }
}
