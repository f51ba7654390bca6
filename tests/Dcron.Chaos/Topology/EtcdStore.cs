namespace Dcron.Chaos.Topology;

/// <summary>A three-member etcd cluster, with each member on its own machine.</summary>
internal sealed class EtcdStore : IRollbackStore
{
    private readonly Dictionary<Machine, ManagedProcess> members = [];
    private readonly string folder;

    private EtcdStore(string folder, IReadOnlyList<Machine> machines)
    {
        this.folder = folder;
        Machines = machines;
    }

    public IReadOnlyList<Machine> Machines { get; }

    public (string File, IReadOnlyList<string> Settings) Configuration =>
        (
            "etcd.conf",
            [$"akka.persistence.etcd.endpoints=[{string.Join(", ", Machines.Select(m => $"\"{GetClientUrl(m)}\""))}]"]
        );

    private string SnapshotPath => Path.Combine(folder, "snapshot.db");

    public static async Task<EtcdStore> CreateAsync(INetwork network, string folder, string logs, EventLog events)
    {
        if ((await Tool.TryRunAsync("etcd", ["--version"])).Said is null)
            throw new ChaosException("etcd is not installed: run ./build.sh deps");
        var store = new EtcdStore(
            folder,
            [
                await network.AddMachineAsync("k1"),
                await network.AddMachineAsync("k2"),
                await network.AddMachineAsync("k3"),
            ]
        );
        foreach (var machine in store.Machines)
        {
            string[] command =
            [
                "etcd",
                .. store.GetMemberArguments(machine),
                "--listen-client-urls",
                GetClientUrl(machine),
                "--advertise-client-urls",
                GetClientUrl(machine),
                "--listen-peer-urls",
                GetPeerUrl(machine),
                "--initial-cluster-state",
                "new",
                "--heartbeat-interval",
                "200",
                "--election-timeout",
                "2000",
                "--pre-vote",
                "--logger",
                "zap",
            ];
            store.members[machine] = new ManagedProcess(
                machine.Name,
                [.. network.WrapCommand(machine, command)],
                new Dictionary<string, string>(),
                Path.Combine(logs, $"{machine.Name}.log"),
                events
            );
        }

        return store;
    }

    public async Task StartAsync()
    {
        foreach (var member in members.Values)
            member.Start();
        await WaitUntilHealthyAsync();
    }

    public Task FreezeCopyAsync() =>
        Tool.RunAsync("etcdctl", ["--endpoints", GetClientUrl(Machines[0]), "snapshot", "save", SnapshotPath]);

    public Task RollBackAsync() => RestartAllAsync(RestoreAsync);

    public Task FailOverWithoutLossAsync() => RestartAllAsync(_ => Task.CompletedTask);

    public async Task<IAsyncDisposable> KillAsync(Machine member)
    {
        var held = await members[member].BlockRestartAsync("killed");
        members[member].Send(Signal.Kill);
        return held;
    }

    public Task<IAsyncDisposable> PauseAsync(Machine member)
    {
        var process = members[member];
        process.Send(Signal.Stop);
        return Task.FromResult<IAsyncDisposable>(
            new Undo(() =>
            {
                process.Send(Signal.Continue);
                return Task.CompletedTask;
            })
        );
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var member in members.Values)
            await member.StopAsync();
    }

    private async Task RestartAllAsync(Func<Machine, Task> whileDown)
    {
        var restartBlocks = await Task.WhenAll(Machines.Select(KillAsync));
        await Task.WhenAll(members.Values.Select(member => member.WaitForExitAsync(CancellationToken.None)));
        await Task.WhenAll(Machines.Select(whileDown));
        foreach (var block in restartBlocks)
            await block.DisposeAsync();
        await WaitUntilHealthyAsync();
    }

    private async Task RestoreAsync(Machine member)
    {
        // etcd 3.4 has no etcdutl, and the etcdctl of 3.6 cannot restore.
        var tool = (await Tool.TryRunAsync("etcdutl", ["version"])).Code == 0 ? "etcdutl" : "etcdctl";
        Directory.Delete(Path.Combine(folder, member.Name), recursive: true);
        await Tool.RunAsync(tool, ["snapshot", "restore", SnapshotPath, .. GetMemberArguments(member)]);
    }

    private async Task WaitUntilHealthyAsync()
    {
        using var http = new HttpClient();
        foreach (var machine in Machines)
            await Wait.UntilAsync($"etcd {machine.Name} serves", TimeSpan.FromMinutes(3), async () =>
                (await http.GetStringAsync($"{GetClientUrl(machine)}/health")).Contains(
                    "true",
                    StringComparison.Ordinal
                )
            );
    }

    private string[] GetMemberArguments(Machine member) =>
        [
            $"--name={member.Name}",
            $"--data-dir={Path.Combine(folder, member.Name)}",
            $"--initial-advertise-peer-urls={GetPeerUrl(member)}",
            $"--initial-cluster={string.Join(',', Machines.Select(m => $"{m.Name}={GetPeerUrl(m)}"))}",
        ];

    private static string GetClientUrl(Machine machine) => $"http://{machine.Address}:2379";

    private static string GetPeerUrl(Machine machine) => $"http://{machine.Address}:2380";
}
