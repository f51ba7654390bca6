using Dcron.Core.Primitives;

namespace Dcron.SystemTests.Adoption;

/// <summary>A real executor that is revoked between a crash and its next start. Its scheduler runs in the test's
/// process.</summary>
public sealed class RevokedWhileDownSpec : IAsyncDisposable
{
    private readonly ShimMachine machine = new();
    private readonly TestMachine first = new("first"),
        worker = new("worker");

    private Gates Gates => machine.Gates;

    [Fact]
    public async Task A_revoked_executor_ends_its_commands_whether_the_cluster_or_its_files_report_the_revocation()
    {
        TestMachine.AssertSucceeded(await first.InitAsync());
        await first.StartAsync();
        TestMachine.AssertSucceeded(
            await worker.JoinAsync(
                first.Address,
                await first.InviteAsync("--roles executor"),
                "--set",
                "dcron.node.tags.kind=worker"
            )
        );
        await using var node = TestNode.StartFromNodeConf("worker", worker.Data, new HttpClient());
        var jobs = new JobDriver(
            (line, input) => first.DcronAsync(line, input),
            () => $"{first.Log}\n===== worker\n{node.Log}"
        );
        await jobs.UntilLoggedAsync(node, "Connected to the active scheduler");
        // The job allows overlap, so the shim does not terminate (fence) its command while the node is down.
        await jobs.RunAsync(
            "asked",
            Gates.Command("asked"),
            new { target = new { tags = new { kind = "worker" } }, overlap = "allow" }
        );
        await Gates.UntilBegunAsync("asked");
        await node.KillAsync();
        await jobs.DcronAsync("node revoke worker --timeout 2m");

        await AssertRestartEndsCommandAsync(node, "asked");

        File.Copy(first.TrustFile("cluster.json"), worker.TrustFile("cluster.json"), overwrite: true);
        await LeaveOrphanedCommandAsync("known");
        await AssertRestartEndsCommandAsync(node, "known");
        Assert.Contains("dcrond cannot start", node.Log, StringComparison.Ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        await machine.DisposeAsync();
        await first.DisposeAsync();
        await worker.DisposeAsync();
    }

    private async Task AssertRestartEndsCommandAsync(TestNode node, string job)
    {
        Assert.True(Gates.IsRunning(job), node.Log);
        var logged = node.Log.Length;

        node.Restart();

        Assert.True(await node.ExitCodeAsync() == (int)NodeExitCode.ConfigurationError, node.Log);
        Assert.Contains("The node worker was revoked", node.Log[logged..], StringComparison.Ordinal);
        await Gates.UntilEndedAsync(job);
        await Gates.UntilGoneAsync(Gates.ShimPid(job));
    }

    private async Task LeaveOrphanedCommandAsync(string job)
    {
        machine.Options = machine.Options with { SocketFolder = Path.Combine(worker.Data, "worker.shims") };
        var predecessor = await machine.StartAsync();
        predecessor.Start(job, Gates.Command(job));
        await Gates.UntilBegunAsync(job);
        await predecessor.CrashAsync();
    }
}
