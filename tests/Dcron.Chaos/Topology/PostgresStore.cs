namespace Dcron.Chaos.Topology;

/// <summary>A PostgreSQL server on its own machine.</summary>
internal sealed class PostgresStore : IStore
{
    private readonly INetwork network;
    private readonly Machine machine;
    private readonly string folder;
    private readonly string binaries;
    private readonly ManagedProcess server;
    private IAsyncDisposable? restartBlock;

    private PostgresStore(
        INetwork network,
        Machine machine,
        string folder,
        string binaries,
        string logs,
        EventLog events
    )
    {
        this.network = network;
        this.machine = machine;
        this.folder = folder;
        this.binaries = binaries;
        string[] command =
        [
            .. GetRunAsPostgresPrefix(),
            Path.Combine(binaries, "postgres"),
            "-D",
            DataDirectory,
            "-h",
            machine.Address,
            "-k",
            "",
            "-c",
            "max_connections=200",
            "-c",
            "synchronous_commit=on",
        ];
        server = new ManagedProcess(
            machine.Name,
            [.. network.WrapCommand(machine, command)],
            new Dictionary<string, string>(),
            Path.Combine(logs, $"{machine.Name}.log"),
            events
        );
    }

    public IReadOnlyList<Machine> Machines => [machine];

    public (string File, IReadOnlyList<string> Settings) Configuration =>
        (
            "postgresql.conf",
            [
                $"dcron.postgresql.connection-string=\"Host={machine.Address};Port=5432;Username=dcron;Database=postgres;Timeout=5\"",
            ]
        );

    private string DataDirectory => Path.Combine(folder, machine.Name);

    public static async Task<PostgresStore> CreateAsync(
        INetwork network,
        string name,
        string folder,
        string logs,
        EventLog events
    ) => new(network, await network.AddMachineAsync(name), folder, FindBinaries(), logs, events);

    public async Task StartAsync()
    {
        if (Environment.IsPrivilegedProcess)
            await Tool.RunAsync("chown", ["-R", "postgres", folder]);
        string[] init =
        [
            .. GetRunAsPostgresPrefix(),
            Path.Combine(binaries, "initdb"),
            "-D",
            DataDirectory,
            "-U",
            "dcron",
            "-A",
            "trust",
            "-E",
            "UTF8",
            "--locale=C",
            "--no-sync",
        ];
        await Tool.RunAsync(init[0], init[1..]);
        await File.AppendAllTextAsync(
            Path.Combine(DataDirectory, "pg_hba.conf"),
            "host all,replication all all trust\n"
        );
        server.Start();
        await Wait.UntilAsync("PostgreSQL serves", TimeSpan.FromMinutes(3), async () =>
            (await Tool.TryRunAsync(Path.Combine(binaries, "pg_isready"), ["-h", machine.Address])).Code == 0
        );
    }

    /// <summary>Replaces the data of a new or stopped server, and returns when it streams from the primary.</summary>
    public async Task StartAsReplicaAsync(PostgresStore primary)
    {
        if (Directory.Exists(DataDirectory))
            Directory.Delete(DataDirectory, recursive: true);
        await primary.RunClientAsync("pg_basebackup", "-D", DataDirectory, "-R", "--checkpoint=fast", "--no-sync");
        if (restartBlock is null)
            server.Start();
        else
            await restartBlock.DisposeAsync();
        await Wait.UntilAsync($"{machine.Name} replicates", ChaosEnvironment.StartupTimeout, async () =>
            await primary.FindWalSenderAsync() is not null
        );
    }

    /// <summary>The process that streams to the replica, or null if there is none.</summary>
    public async Task<int?> FindWalSenderAsync()
    {
        const string sql =
            "SELECT pid FROM pg_stat_replication WHERE state = 'streaming' AND application_name = 'walreceiver'";
        return int.TryParse(await QueryAsync(sql), out var id) ? id : null;
    }

    public Task PromoteAsync() => QueryAsync("SELECT pg_promote()");

    /// <summary>Stops the server until <see cref="StartAsReplicaAsync"/>.</summary>
    /// <param name="graceful">Whether the replica first receives all of the write-ahead log.</param>
    public async Task StopAsync(bool graceful)
    {
        restartBlock = graceful ? await server.BlockRestartAsync("shut down") : await KillAsync(machine);
        if (graceful)
            server.Send(Signal.Interrupt);
        await server.WaitForExitAsync(CancellationToken.None);
    }

    // Kills the backend processes too, because they would linger and prevent a new server from starting.
    public async Task<IAsyncDisposable> KillAsync(Machine member)
    {
        var held = await server.BlockRestartAsync("killed");
        await SignalAllAsync(Signal.Kill);
        return held;
    }

    public async Task<IAsyncDisposable> PauseAsync(Machine member)
    {
        await SignalAllAsync(Signal.Stop);
        return new Undo(() => SignalAllAsync(Signal.Continue));
    }

    public async ValueTask DisposeAsync()
    {
        await SignalAllAsync(Signal.Kill);
        await server.StopAsync();
    }

    private Task<string> QueryAsync(string sql) => RunClientAsync("psql", "-XAtc", sql, "postgres");

    // The postgres user may have no access to the working directory, which the clients would complain about.
    private Task<string> RunClientAsync(string program, params string[] arguments)
    {
        string[] client = [Path.Combine(binaries, program), "-h", machine.Address, "-U", "dcron"];
        return Tool.RunAsync("env", ["--chdir=/", .. GetRunAsPostgresPrefix(), .. client, .. arguments]);
    }

    private async Task SignalAllAsync(Signal signal)
    {
        if (server.Id is not { } id)
            return;
        var (_, children) = await Tool.TryRunAsync("cat", [$"/proc/{id}/task/{id}/children"]);
        foreach (
            var process in (children ?? "")
                .Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(c => int.TryParse(c, out var child) ? child : 0)
                .Where(c => c > 0)
                .Append(id)
                .Reverse()
        )
            Tool.Signal(process, signal);
        if (!network.UsesNamespaces)
            return;
        foreach (var process in await network.GetProcessIdsAsync(machine))
            Tool.Signal(process, signal);
    }

    private static string FindBinaries()
    {
        var debian = Directory.Exists("/usr/lib/postgresql")
            ? Directory.GetDirectories("/usr/lib/postgresql").Order().Reverse().Select(d => Path.Combine(d, "bin"))
            : [];
        return debian
            .Concat((Environment.GetEnvironmentVariable("PATH") ?? "").Split(':'))
            .FirstOrDefault(d => File.Exists(Path.Combine(d, "initdb")) && File.Exists(Path.Combine(d, "postgres")))
            ?? throw new ChaosException("PostgreSQL is not installed: run ./build.sh deps");
    }

    // postgres refuses to run as root.
    private static string[] GetRunAsPostgresPrefix() =>
        Environment.IsPrivilegedProcess ? ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"] : [];
}
