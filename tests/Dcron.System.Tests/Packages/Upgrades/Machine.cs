using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Packages.Upgrades;

/// <summary>Hosts one node, whose name, ports and data stay the same across releases.</summary>
/// <param name="store">Null if <see cref="SetUpAsync"/> sets the node up.</param>
internal sealed class Machine(string name, Store? store) : IAsyncDisposable
{
    /// <summary>The output of doctor once every node runs this release.</summary>
    public static readonly string AllUpgraded =
        $"{typeof(Machine).Assembly.GetName().Version!.ToString(fieldCount: 3)} on all nodes";

    // Long timeouts, so that a busy machine causes no downed node and no skipped due time.
    private static readonly string[] LongTimeoutSettings =
    [
        TestNode.ToleratesPauses,
        "akka.coordinated-shutdown.default-phase-timeout=30s",
        "akka.coordinated-shutdown.phases.cluster-exiting.timeout=1m",
        "dcron.node.drain-timeout=2m",
        "dcron.scheduler.no-node-grace=5m",
        "dcron.scheduler.doubt-grace=5m",
        "dcron.client.timeout=60s",
        "dcron.executor.warrant=10s",
    ];

    // These processes are too short-lived to benefit from tiered recompilation.
    private static readonly Dictionary<string, string?> RuntimeTuning = new()
    {
        ["DOTNET_TieredPGO"] = "0",
        ["DOTNET_TC_CallCountThreshold"] = "ffff",
        ["DOTNET_gcServer"] = "0",
        ["DOTNET_gcConcurrent"] = "0",
    };

    private readonly Scratch scratch = new();
    private readonly int port = FreePorts.Next();

    // One node per start. All are disposed only at the end, because their shims outlive them.
    private readonly List<TestNode> nodes = [];

    public string Name => name;

    public string DataDirectory => scratch.Folder;

    public NodeApi Api { get; private set; } = new(FreePorts.Next());

    public string Seed => $"akka.tcp://dcron@127.0.0.1:{port}";

    public string? Token { get; set; }

    /// <summary>Replaces the system's tzdata.</summary>
    public string? ZoneDirectory { get; init; }

    /// <summary>The directory of the most recently started release.</summary>
    public string? Release { get; private set; }

    public string Log => string.Concat(nodes.Select(node => node.Log));

    public static Task<string> GetCurrentReleaseAsync() => BuiltPackages.GetLayoutDirectoryAsync("linux-x64");

    private string[] NodeSettings =>
        [
            $"dcron.node.name={name}",
            $"dcron.data-dir={DataDirectory}",
            $"akka.remote.dot-netty.tcp.port={port}",
            $"dcron.http.port={Api.Port}",
            "dcron.log.format=text",
            "dcron.scheduler.partitions=2",
            .. LongTimeoutSettings,
        ];

    public Command CreateNodeCommand(string release, params string[] settings) =>
        store is null
            ? Dcrond(release, ["--config", Path.Combine(DataDirectory, "node.conf")], settings)
            : Dcrond(
                release,
                ["--config", Path.Combine(release, "hocon", store.Config)],
                [.. NodeSettings, .. store.Settings, .. settings]
            );

    /// <summary>Runs <c>init</c> or <c>join</c>, and returns its output. The node gets its name as the tag
    /// <c>name</c>.</summary>
    public Task<string> SetUpAsync(string release, string[] verb, string[] settings)
    {
        string[] etcd =
        [
            $"dcron.store.etcd.client-port={FreePorts.Next()}",
            $"dcron.store.etcd.peer-port={FreePorts.Next()}",
        ];
        return Dcrond(
                release,
                [.. verb, "--address", "127.0.0.1"],
                [.. NodeSettings, .. etcd, $"dcron.node.tags.name={name}", .. settings]
            )
            .OutputAsync();
    }

    /// <summary>Makes the API client and the command line use HTTPS and this token.</summary>
    public void Authenticate(string token) =>
        (Token, Api) = (token, Api.WithTls(Path.Combine(DataDirectory, "trust", "authorities.pem"), token));

    public Task StartAsync(string release, params string[] settings)
    {
        Release = release;
        nodes.Add(new TestNode(name, new HttpClient(), CreateNodeCommand(release, settings)));
        return nodes[^1].UntilLoggedAsync("dcron is ready");
    }

    /// <param name="signal"><c>USR2</c> leaves the running commands to the next process.</param>
    public async Task StopAsync(string signal = "TERM")
    {
        var exitCode = await nodes[^1].TerminateAsync(signal);
        Assert.True(exitCode == 0, $"{name} ended with {exitCode}");
    }

    public async Task<ProcessResult> DcronAsync(params string[] arguments)
    {
        var variables = new Dictionary<string, string?>
        {
            ["DCRON_ENDPOINT"] = Api.Url,
            ["DCRON_TOKEN"] = Token,
            ["XDG_CONFIG_HOME"] = DataDirectory,
        };
        return await new Command(
            Path.Combine(await GetCurrentReleaseAsync(), "dcron"),
            [.. arguments, "--timeout", "2m"]
        )
        {
            Variables = variables,
        }.RunAsync();
    }

    /// <summary>Runs <c>dcron</c>, asserts that it succeeds, and returns its output.</summary>
    public async Task<string> DcronOutputAsync(params string[] arguments)
    {
        var ended = await DcronAsync(arguments);
        Assert.True(ended.ExitCode == 0, $"dcron {string.Join(' ', arguments)}: {ended.CombinedOutput}");
        return ended.Output;
    }

    public Task UntilDoctorReportsAsync(params string[] all) =>
        Until.SeenAsync(
            $"doctor to say {string.Join(" and ", all)}",
            () => DcronAsync("doctor"),
            doctor => all.All(doctor.CombinedOutput.Contains)
        );

    /// <summary>Retries until the request succeeds, for example after a failover. The request must be safe to
    /// repeat.</summary>
    public Task<string> SendAsync(HttpMethod method, string path, string? json = null) =>
        Until.SeenAsync($"{name} to answer {method} {path}", () => Api.SendAsync(method, path, json), _ => true);

    public async ValueTask DisposeAsync()
    {
        TestContext.Current.TestOutputHelper?.WriteLine($"---- {name}\n{Log}");
        foreach (var node in Enumerable.Reverse(nodes))
            await node.DisposeAsync();
        scratch.Dispose();
    }

    // Init writes a CLI context, which must not end up in the real home directory.
    private Command Dcrond(string release, string[] arguments, string[] settings) =>
        new(
            Path.Combine(release, "dcrond"),
            [.. arguments, .. settings.SelectMany(setting => new[] { "--set", setting })]
        )
        {
            Variables = new(RuntimeTuning) { ["XDG_CONFIG_HOME"] = DataDirectory, ["TZDIR"] = ZoneDirectory },
        };
}
