namespace Dcron.Chaos.Topology;

/// <summary>The machines, network, store and nodes of a run. Disposing it removes everything except the logs.</summary>
internal sealed class ChaosEnvironment(string store, string dcrond, bool loopback, Action<string> log)
    : IAsyncDisposable
{
    /// <summary>The maximum time for all nodes to form a cluster.</summary>
    public static readonly TimeSpan StartupTimeout = TimeSpan.FromMinutes(5);

    private readonly string data = Directory.CreateTempSubdirectory("dcron-chaos-").FullName;
    private INetwork? network;
    private IStore? builtStore;
    private Cluster? cluster;

    public INetwork Network => network ?? throw NotBuilt();

    public IStore Store => builtStore ?? throw NotBuilt();

    public Cluster Cluster => cluster ?? throw NotBuilt();

    /// <param name="shiftsClocks">Whether to give two of the nodes shiftable clocks, if the machine supports
    /// it.</param>
    /// <returns>The path of libfaketime, or null if it is unavailable or was not requested.</returns>
    /// <exception cref="ChaosException">The environment cannot be built on this machine.</exception>
    public async Task<string?> BuildAsync(Layout layout, string logs, bool shiftsClocks, EventLog events)
    {
        if (!File.Exists(dcrond))
            throw new ChaosException($"{dcrond} is not there: ./build.sh publish makes it.");
        network =
            loopback ? new LoopbackNetwork()
            : await NamespaceNetwork.TryCreateAsync(log) is { } spaces ? spaces
            : new LoopbackNetwork();
        var fakeTime = shiftsClocks ? FakeTime.Find(log) : null;
        builtStore =
            store == "etcd" ? await EtcdStore.CreateAsync(network, data, logs, events)
            : layout.HasReplica ? await ReplicatedPostgresStore.CreateAsync(network, data, logs, events)
            : await PostgresStore.CreateAsync(network, "pg", data, logs, events);
        cluster = await Cluster.CreateAsync(
            network,
            builtStore,
            layout,
            Path.GetFullPath(dcrond),
            fakeTime,
            data,
            logs,
            events
        );
        return fakeTime;
    }

    /// <summary>Returns when the store accepts requests and all nodes are up.</summary>
    /// <exception cref="ChaosException">The store or the nodes did not start in time.</exception>
    public async Task StartAsync(HttpClient http, CancellationToken stop)
    {
        await Store.StartAsync();
        log($"{store} serves; starting {Cluster.Nodes.Count} nodes");
        await Cluster.StartAsync(http, stop);
        await Wait.UntilAsync(
            "all nodes are up (their logs are kept)",
            StartupTimeout,
            () => Cluster.AreAllNodesUpAsync(http),
            stop
        );
    }

    public async ValueTask DisposeAsync()
    {
        if (cluster is not null)
            await cluster.DisposeAsync();
        if (cluster is not null && !await Leftovers.KillAsync(data))
            log($"processes with {Leftovers.MarkerVariable}={data} did not end after SIGKILL");
        if (builtStore is not null)
            await builtStore.DisposeAsync();
        if (network is not null)
            await network.DisposeAsync();
        Directory.Delete(data, recursive: true);
    }

    private static InvalidOperationException NotBuilt() => new("The site has not been built yet.");
}
