using System.Text.Json;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Topology;

/// <summary>The Dcron nodes under test: scheduler and API nodes, executors, or both.</summary>
internal sealed class Cluster : IAsyncDisposable
{
    private readonly List<DcronNode> nodes = [];
    private readonly List<(DcronNode Node, string Roles, string[] Options)> setups = [];
    private readonly List<NodeDeath> deaths = [];
    private readonly List<NodeLife> lives = [];

    /// <summary>Null if the cluster runs without TLS and authentication.</summary>
    public Enrollment? Enrollment { get; private init; }

    public IReadOnlyList<DcronNode> Nodes => nodes;

    public IReadOnlyList<DcronNode> SchedulerNodes => [.. nodes.Where(n => n.IsScheduler)];

    public IReadOnlyList<NodeDeath> Deaths
    {
        get
        {
            lock (deaths)
                return [.. deaths];
        }
    }

    /// <summary>The lifetimes of all node processes, including those still running.</summary>
    public IReadOnlyList<NodeLife> Lives
    {
        get
        {
            lock (deaths)
                return [.. lives];
        }
    }

    /// <param name="dcrond">The path of the dcrond executable.</param>
    /// <param name="fakeTime">The path of libfaketime, or null if clocks are not shifted.</param>
    public static async Task<Cluster> CreateAsync(
        INetwork network,
        IStore store,
        Layout layout,
        string dcrond,
        string? fakeTime,
        string folder,
        string logs,
        EventLog events
    )
    {
        var cluster = new Cluster { Enrollment = layout.Tls ? new Enrollment(network, dcrond, folder) : null };
        var machines = new List<(Machine Machine, bool Schedules)>();
        for (var i = 1; i <= layout.Schedulers; i++)
            machines.Add((await network.AddMachineAsync($"s{i}"), true));
        for (var i = 1; i <= layout.Executors; i++)
            machines.Add((await network.AddMachineAsync($"e{i}"), false));
        var seeds = string.Join(
            ", ",
            machines.Take(layout.Schedulers).Select(m => $"\"akka.tcp://dcron@{m.Machine.Address}:4053\"")
        );
        var limits = Path.Combine(folder, "limits.conf");
        await File.WriteAllTextAsync(limits, Pool.Narrow.Configuration);
        foreach (var (machine, schedules) in machines)
        {
            var data = Path.Combine(folder, machine.Name);
            var roles =
                !schedules ? "executor"
                : layout.SchedulersExecute ? "scheduler,executor,api"
                : "scheduler,api";
            List<string> settings = ["dcron.log.format=text", $"akka.cluster.roles=[{roles}]"];
            if (schedules)
                settings.AddRange([.. store.Configuration.Settings, .. layout.SchedulerSettings]);
            else
                settings.AddRange([
                    $"dcron.node.tags.zone={(cluster.nodes.Count % 2 == 0 ? "a" : "b")}",
                    $"dcron.node.tags.host={machine.Name}",
                ]);
            // Every second executor joins as a member. The others are linked, which is the default.
            if (!schedules && (cluster.nodes.Count - layout.Schedulers) % 2 == 1)
                settings.Add("dcron.node.connection=member");
            string[] options =
            [
                .. schedules ? ["--config", store.Configuration.File, "--config", limits] : Array.Empty<string>(),
                .. ToSetArguments(settings),
            ];
            string[] open =
            [
                $"dcron.node.name={machine.Name}",
                $"dcron.data-dir={data}",
                $"akka.cluster.seed-nodes=[{seeds}]",
                $"akka.remote.dot-netty.tcp.hostname={machine.Address}",
                "akka.remote.dot-netty.tcp.port=4053",
                $"dcron.http.host={machine.Address}",
                "dcron.http.port=8080",
                $"dcron.security.allow-insecure={(network.UsesNamespaces ? "on" : "off")}",
            ];
            string[] command = layout.Tls
                ? [dcrond, "--config", Path.Combine(data, "node.conf")]
                : [dcrond, "--config", schedules ? "seed.conf" : "executor.conf", .. options, .. ToSetArguments(open)];
            if (layout.Crontabs is { } crontabs && Crontabs.Nodes.Contains(machine.Name))
            {
                crontabs.Deploy(machine.Name, version: 0);
                command = [.. command, "--set", $"dcron.crontabs.system={crontabs.GetCrontabPath(machine.Name)}"];
            }

            var shifted =
                fakeTime is not null && machine.Name is "s3" or "e5"
                    ? Path.Combine(folder, $"{machine.Name}.clock")
                    : null;
            // setsid gives the node a process group of its own, as a service manager does.
            string[] launch =
            [
                "setsid",
                .. network.WrapCommand(machine, [.. command, "--set", $"dcron.executor.orphans={layout.Orphans}"]),
            ];
            var environment = await CreateEnvironmentAsync(folder, fakeTime, shifted);
            var process = new ManagedProcess(
                machine.Name,
                launch,
                environment,
                Path.Combine(logs, $"{machine.Name}.log"),
                events
            )
            {
                OnStart = at => cluster.RecordStart(new NodeLife(machine.Name, at, DateTimeOffset.MaxValue)),
                OnEnd = (at, how) => cluster.RecordDeath(new NodeDeath(machine.Name, at, how)),
            };
            cluster.nodes.Add(new DcronNode(machine, schedules, process, shifted, layout.Tls));
            cluster.setups.Add((cluster.nodes[^1], roles, options));
        }

        return cluster;
    }

    public async Task StartAsync(HttpClient http, CancellationToken stop)
    {
        if (Enrollment is not null)
            await Enrollment.RunAsync(setups, http, stop);
        else
            nodes.ForEach(node => node.Process.Start());
    }

    /// <summary>Whether every scheduler node is ready and sees all nodes as up.</summary>
    public async Task<bool> AreAllNodesUpAsync(HttpClient http)
    {
        foreach (var node in SchedulerNodes)
        {
            using var ready = await http.GetAsync(new Uri(node.Api, "health/ready"));
            if (!ready.IsSuccessStatusCode)
                return false;
            using var members = JsonDocument.Parse(await http.GetStringAsync(new Uri(node.Api, "api/nodes")));
            if (
                members
                    .RootElement.GetProperty("items")
                    .EnumerateArray()
                    .Count(m => m.GetProperty("status").GetString() == "up") != nodes.Count
            )
                return false;
        }

        return true;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in nodes)
            await node.Process.StopAsync();
    }

    private static IEnumerable<string> ToSetArguments(IEnumerable<string> settings) =>
        settings.SelectMany(setting => new[] { "--set", setting });

    private void RecordStart(NodeLife life)
    {
        lock (deaths)
            lives.Add(life);
    }

    private void RecordDeath(NodeDeath death)
    {
        lock (deaths)
        {
            deaths.Add(death);
            var last = lives.FindLastIndex(l => l.Node == death.Node);
            lives[last] = lives[last] with { To = death.At };
        }
    }

    private static async Task<IReadOnlyDictionary<string, string>> CreateEnvironmentAsync(
        string folder,
        string? fakeTime,
        string? clockFile
    )
    {
        var environment = new Dictionary<string, string>
        {
            ["DOTNET_gcServer"] = "0",
            ["DOTNET_TieredPGO"] = "0",
            [Leftovers.MarkerVariable] = folder,
        };
        if (fakeTime is null || clockFile is null)
            return environment;
        await File.WriteAllTextAsync(clockFile, "+0");
        environment["LD_PRELOAD"] = fakeTime;
        environment["FAKETIME_TIMESTAMP_FILE"] = clockFile;
        environment["FAKETIME_DONT_FAKE_MONOTONIC"] = "1";
        // Unless libfaketime's monotonic fix is disabled, every timed wait in the .NET runtime returns immediately, and
        // the process spins.
        environment["FAKETIME_FORCE_MONOTONIC_FIX"] = "0";
        environment["FAKETIME_CACHE_DURATION"] = "1";
        return environment;
    }
}
