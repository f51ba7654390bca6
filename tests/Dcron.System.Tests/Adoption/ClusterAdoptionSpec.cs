using Dcron.Core.Primitives;
using Dcron.SystemTests.EndToEnd;

namespace Dcron.SystemTests.Adoption;

/// <summary>Four real nodes: <c>a</c> has all roles, <c>b</c> is a scheduler node without adoption, and <c>member</c>
/// and <c>linked</c> are executors. Commands keep running through a handover, the crash of their node, and the loss of
/// the last scheduler.</summary>
[Collection(ClustersCollection.Name)]
public sealed class ClusterAdoptionSpec : IAsyncDisposable
{
    private const string Ready = "dcron is ready";

    private static readonly string[] AdoptionSettings =
    [
        "dcron.executor.orphans=adopt",
        "dcron.executor.return-grace=30m",
        "dcron.node.drain-timeout=30m",
    ];

    private readonly Gates gates = new(Directory.CreateTempSubdirectory("dcron-adopt-").FullName);
    private readonly List<TestNode> nodes = [];
    private readonly SharedPostgres postgres;
    private readonly JobDriver jobs;
    private TestNode? apiNode;

    public ClusterAdoptionSpec(SharedPostgres postgres)
    {
        this.postgres = postgres;
        jobs = JobDriver.ForNode(
            () => apiNode!,
            () => string.Join('\n', nodes.Select(node => $"===== {node.Name}\n{node.Log}"))
        );
    }

    [Fact]
    public async Task Commands_survive_handover_crash_and_loss_of_all_schedulers_but_SIGTERM_drains_the_node()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs /proc");
        string[] scheduler =
        [
            "dcron.scheduler.no-node-grace=5m",
            $"dcron.postgresql.connection-string={await postgres.CreateDatabaseAsync()}",
        ];
        var a = apiNode = Start("a", "postgresql.conf", [.. scheduler, .. AdoptionSettings]);
        await jobs.UntilLoggedAsync(a, Ready);
        var b = Start("b", "postgresql.conf", [.. scheduler, "akka.cluster.roles=scheduler,api"]);
        await StartJobsOnOnlyExecutorAsync();
        await jobs.UntilLoggedAsync(b, Ready);
        var member = StartExecutor("member", "member", a, b);
        var linked = StartExecutor("linked", "link", a, b);
        foreach (var executor in new[] { member, linked })
        {
            await jobs.UntilLoggedAsync(executor, "Connected to the active scheduler");
            await jobs.RunAsync(
                executor.Name,
                gates.Command(executor.Name, exitCode: 6),
                new { target = new { tags = new { host = executor.Name } } }
            );
            await jobs.UntilStartedAsync(executor.Name);
        }

        await jobs.RunAsync(
            "unreported",
            gates.Command("unreported", exitCode: 8),
            new { target = new { tags = new { host = member.Name } } }
        );
        await jobs.UntilStartedAsync("unreported");

        apiNode = b;
        await HandOverAsync(a);
        await CrashAsync(a);
        await b.KillAsync();
        // The member executor sees this command end, but exits before any scheduler node has stored the command's
        // output in the history.
        gates.Open("unreported");
        Assert.All((string[])["exclusive", "ticking", "killed", "member", "linked"], job =>
            Assert.True(gates.IsRunning(job), job)
        );
        gates.Open("linked");
        (apiNode = a).Restart();
        await a.UntilReadyAsync();
        // The member discovers that the cluster has re-formed without it.
        Assert.Equal((int)NodeExitCode.Downed, await member.ExitCodeAsync());

        // The new scheduler has never been in contact with the member, so it reads the return grace period from the
        // journal.
        await jobs.UntilAttemptAsync("member", "is awaited", attempt => attempt["awaitedUntil"] is not null);
        member.Restart();
        await CheckResultsAsync();
        Assert.False(linked.HasExited);
        await jobs.UntilAsync("only the shims of the present processes remain", () =>
            Task.FromResult(new[] { a, member, linked }.All(node => node.Shims.Running.Count == 1))
        );
        await DrainBySigtermAsync(linked);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in nodes)
            await node.DisposeAsync();
        await Folders.DeleteAsync(gates.Folder);
    }

    // These jobs may run on any node, so a scheduler that declared them lost would start them elsewhere.
    private async Task StartJobsOnOnlyExecutorAsync()
    {
        await jobs.RunAsync("handed", gates.Command("handed", exitCode: 7));
        await jobs.RunAsync("killed", gates.Command("killed"), new { retry = new { attempts = 2, delay = "0s" } });
        await jobs.ApplyAsync("exclusive", gates.Command("exclusive"), new { overlap = "skip", onLost = "rerun" });
        await jobs.ApplyAsync(
            "alarm",
            gates.RecordStartScript("alarm"),
            new { after = new { jobs = (string[])["exclusive"], on = "failure" } }
        );
        await jobs.ApplyAsync(
            "next",
            gates.RecordStartScript("next"),
            new { after = new { jobs = (string[])["exclusive"], on = "success" } }
        );
        await jobs.RunAgainAsync("exclusive", "exclusive");
        await jobs.ApplyAsync("ticking", gates.Command("ticking"), new { schedule = "* * * * * *", overlap = "skip" });
        await gates.UntilBegunAsync("handed", "killed", "exclusive", "ticking");
    }

    private async Task HandOverAsync(TestNode active)
    {
        await jobs.DcronAsync("cluster handover --yes");
        await jobs.UntilLoggedAsync(active, Ready, times: 2);
        gates.Open("handed");
        await jobs.AssertAttemptsAsync("handed", "Failed 7 before\nafter\n");
    }

    private async Task CrashAsync(TestNode node)
    {
        var crashedAt = TimeProvider.System.GetUtcNow();
        await node.KillAsync();

        var awaited = await jobs.UntilAttemptAsync("exclusive", "is awaited", attempt =>
            attempt["awaitedUntil"] is not null
        );
        Assert.InRange(
            (DateTimeOffset)awaited["awaitedUntil"]!,
            crashedAt.AddMinutes(29),
            TimeProvider.System.GetUtcNow().AddMinutes(31)
        );
        Assert.Contains(
            "which is offline. Unless the node returns by",
            await jobs.DcronAsync("job why exclusive"),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "overlap policy is skip",
            (await jobs.TryDcronAsync("job run exclusive")).Error,
            StringComparison.Ordinal
        );
        await jobs.DcronAsync($"execution kill {jobs.GetExecutionId("killed")}");
    }

    private async Task CheckResultsAsync()
    {
        await jobs.AssertAttemptsAsync("killed", "Cancelled  before\n");
        await jobs.AssertAttemptsAsync("linked", "Failed 6 before\nafter\n");
        await jobs.AssertAttemptsAsync("unreported", "Failed 8 before\nafter\n");
        gates.Open("exclusive");
        gates.Open("member");
        await jobs.AssertAttemptsAsync("member", "Failed 6 before\nafter\n");
        await jobs.AssertAttemptsAsync("exclusive", "Succeeded 0 before\nafter\n");
        await gates.UntilBegunAsync("next");

        Assert.Equal(0, gates.CountStarts("alarm"));
        Assert.All((string[])["exclusive", "next", "ticking", "killed", "member", "linked"], job =>
            Assert.Equal(1, gates.CountStarts(job))
        );
        Assert.True(gates.IsRunning("ticking"));
        gates.Open("ticking");
        await jobs.UntilAsync("the schedule goes on", () => Task.FromResult(gates.CountStarts("ticking") > 1));
    }

    private async Task DrainBySigtermAsync(TestNode node)
    {
        await jobs.RunAsync(
            "drained",
            gates.Command("drained"),
            new { target = new { tags = new { host = node.Name } } }
        );
        await gates.UntilBegunAsync("drained");

        await node.SignalAsync("TERM");
        await jobs.UntilLoggedAsync(node, "Draining: waiting for");
        Assert.DoesNotContain("for the next process of this node to adopt", node.Log, StringComparison.Ordinal);
        gates.Open("drained");

        Assert.Equal(0, await node.ExitCodeAsync());
        await jobs.AssertAttemptsAsync("drained", "Succeeded 0 before\nafter\n");
        await node.Shims.UntilNoneAsync();
        Assert.Empty(Directory.GetFiles(gates.PathOf($"{node.Name}.data/{node.Name}.shims")));
    }

    private TestNode StartExecutor(string name, string connection, params TestNode[] seeds) =>
        Start(
            name,
            "executor.conf",
            [
                .. AdoptionSettings,
                $"dcron.node.tags.host={name}",
                $"dcron.node.connection={connection}",
                $"akka.cluster.seed-nodes={string.Join(',', seeds.Select(seed => $"akka.tcp://dcron@127.0.0.1:{seed.Port}"))}",
            ]
        );

    private TestNode Start(string name, string conf, string[] settings)
    {
        var ports = FreePorts.Next(2);
        nodes.Add(
            TestNode.Start(name, ports[0], ports[1], gates.PathOf($"{name}.data"), settings, TestNode.ConfigPath(conf))
        );
        return nodes[^1];
    }
}
