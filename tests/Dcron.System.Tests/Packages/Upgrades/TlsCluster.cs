using System.Text.Json.Nodes;

namespace Dcron.SystemTests.Packages.Upgrades;

/// <summary>A cluster as <c>init</c> and <c>join</c> set it up: TLS, tokens, etcd and a linked executor. It runs the
/// jobs of <see cref="Ticks"/>.</summary>
internal sealed class TlsCluster : IAsyncDisposable
{
    // With a short arm-ahead interval, every scheduler has to plan runs itself. Frequent snapshots and history
    // compression make each release read the other's data.
    private static readonly string[] Settings =
    [
        "dcron.scheduler.arm-ahead=3s",
        "dcron.scheduler.snapshot-after-events=100",
        "dcron.history.pack-above=0",
    ];

    private readonly List<string> executions = [];
    private readonly Store? etcd;
    private int manualRuns;

    /// <param name="etcd">An external etcd, with which two scheduler nodes suffice. If null, three scheduler nodes run
    /// managed etcd, so that it keeps its quorum while one is down.</param>
    public TlsCluster(Store? etcd)
    {
        this.etcd = etcd;
        string[] names = etcd is null ? ["a", "b", "c"] : ["a", "b"];
        Schedulers = [.. names.Select(name => new Machine(name, store: null))];
    }

    public Ticks Ticks { get; } = new();

    /// <summary>The first node forms the cluster. The one with the longest uptime is the active scheduler.</summary>
    public Machine[] Schedulers { get; }

    public Machine Worker { get; } = new("worker", store: null);

    public Machine[] Nodes => [Worker, .. Schedulers];

    private Machine First => Schedulers[0];

    /// <param name="settings">Additional settings for every node.</param>
    public async Task FormAsync(string release, params string[] settings)
    {
        string[] ofSchedulers = [.. Settings, .. settings, .. etcd?.Settings ?? []];
        var output = await First.SetUpAsync(release, ["init", "--store", "etcd"], ofSchedulers);
        var token = output.Split().Single(word => word.StartsWith("dcron_", StringComparison.Ordinal));
        First.Authenticate(token);
        await First.StartAsync(release);
        await Ticks.PutJobsAsync(First);
        var joins = Schedulers[1..].Select(node => JoinAsync(node, "scheduler,executor,api", ofSchedulers));
        await Task.WhenAll(joins.Append(JoinAsync(Worker, "executor", [.. Settings, .. settings])));
        await UntilHealthyAsync();

        async Task JoinAsync(Machine machine, string roles, string[] own)
        {
            var invitation = JsonNode.Parse(
                await First.SendAsync(HttpMethod.Post, "/api/invitations", $$"""{"roles": "{{roles}}"}""")
            )!;
            await machine.SetUpAsync(release, ["join", $"{invitation["address"]}", $"{invitation["token"]}"], own);
            machine.Authenticate(token);
            await machine.StartAsync(release);
            await Ticks.UntilNextRunAsync("in-turn", machine);
        }
    }

    /// <summary>Waits until all nodes are up and the store has all its voters. Only then may the next node
    /// stop.</summary>
    public async Task UntilHealthyAsync()
    {
        await Until.SeenAsync(
            "all nodes to be up",
            () => First.Api.GetAsync("/api/nodes"),
            nodes => nodes["items"]!.AsArray().Count(node => (string?)node!["status"] == "up") == Nodes.Length
        );
        if (etcd is not null)
            return;
        await Until.SeenAsync(
            "the store to have three voters",
            () => First.Api.SendAsync(HttpMethod.Get, "/health/ready"),
            // Release 0.2.0 prints "survives the loss of 1".
            ready =>
                ready.Contains("can tolerate 1 failure", StringComparison.Ordinal)
                || ready.Contains("survives the loss of 1", StringComparison.Ordinal)
        );
    }

    /// <summary>Through each given node, saves a job, runs it to a failure on the linked executor, and reads the
    /// results of all earlier steps.</summary>
    public async Task AssertWorksAsync(Machine scheduler, params Machine[] asked)
    {
        foreach (var machine in asked)
        {
            await Until.SeenAsync(
                $"{machine.Name} to see {scheduler.Name} schedule",
                () => machine.Api.GetAsync("/api/cluster"),
                cluster => (string?)cluster["scheduler"]!["node"] == scheduler.Name
            );
            executions.Add(
                await RunNewJobAsync(
                    machine,
                    """
                    {"schedule": "@manually", "target": {"tags": {"name": "worker"}}, "work": {"kind": "shell", "command": "echo $DCRON_NODE; exit 3"}}
                    """
                )
            );

            foreach (var id in executions)
            {
                var ended = await Until.SeenAsync(
                    $"{id} to be recorded",
                    () => machine.Api.GetAsync($"/api/executions/{id}"),
                    run => run["outcome"] is not null && $"{run["attempts"]![0]!["output"]}".Length > 0
                );
                Assert.Equal(
                    ("Failed", "worker\n"),
                    ((string?)ended["outcome"], (string?)ended["attempts"]![0]!["output"])
                );
            }

            foreach (
                var path in (string[])
                    ["jobs", "nodes/worker", "timeline", "alerts/status", "tokens", "certificates", "jobs/anywhere/why"]
            )
                await machine.SendAsync(HttpMethod.Get, $"/api/{path}");
        }
    }

    /// <summary>Saves a new job and runs it. Returns the execution's ID.</summary>
    public async Task<string> RunNewJobAsync(Machine asked, string document)
    {
        var job = $"step-{manualRuns++}";
        await asked.SendAsync(HttpMethod.Put, $"/api/jobs/{job}", document);
        return $"{JsonNode.Parse(await asked.Api.SendAsync(HttpMethod.Post, $"/api/jobs/{job}/run"))!["executionId"]}";
    }

    /// <summary>Asserts that each job ran once for every second of the period, and that the audit log has every manual
    /// run.</summary>
    public async Task AssertNothingLostAsync(long from, long through)
    {
        foreach (var job in Ticks.Jobs)
            await Ticks.AssertRanEverySecondAsync(job, from, through);
        await Until.SeenAsync(
            "the audit to have every run",
            () => First.Api.GetAsync("/api/audit?action=job.run&outcome=Done"),
            audit => audit["items"]!.AsArray().Count == manualRuns
        );
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var machine in Nodes)
            await machine.DisposeAsync();
        Ticks.Dispose();
    }
}
