using Dcron.Core.Primitives;

namespace Dcron.SystemTests.Adoption;

/// <summary>Tests an executor that restarts after its return grace period, which is set to the minimum. The executor is
/// a real process set up by <c>dcrond join</c>, and its scheduler runs in the test process.</summary>
public sealed class LateReturnSpec : IAsyncDisposable
{
    private readonly Gates gates = new(Directory.CreateTempSubdirectory("dcron-late-").FullName);
    private readonly TestMachine first = new("first"),
        worker = new("worker");

    [Fact]
    public async Task Commands_are_terminated_when_their_node_returns_too_late_or_is_revoked()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs /proc");
        TestMachine.AssertSucceeded(await first.InitAsync());
        await first.StartAsync();
        string[] settings = ["--set", "dcron.node.tags.kind=worker", "--set", "dcron.executor.return-grace=5s"];
        TestMachine.AssertSucceeded(
            await worker.JoinAsync(first.Address, await first.InviteAsync("--roles executor"), settings)
        );
        await using var node = TestNode.StartFromNodeConf("worker", worker.Data, new HttpClient());
        var jobs = new JobDriver(
            (line, input) => first.DcronAsync(line, input),
            () => $"{first.Log}\n===== worker\n{node.Log}"
        );
        var target = new { tags = new { kind = "worker" } };
        await jobs.UntilLoggedAsync(node, "Connected to the active scheduler");
        await jobs.RunAsync(
            "exclusive",
            gates.IgnoringSigterm("exclusive"),
            new
            {
                target,
                overlap = "skip",
                killGrace = "1h",
            }
        );
        await jobs.RunAsync("running", gates.Command("running"), new { target, overlap = "allow" });
        await jobs.RunAsync("finished", gates.Command("finished", exitCode: 3), new { target, overlap = "allow" });
        string[] all = ["exclusive", "running", "finished"];
        await gates.UntilBegunAsync(all);
        await jobs.UntilStartedAsync(all);

        await node.KillAsync();

        foreach (var job in all)
            Assert.Equal("Lost", $"{(await jobs.UntilEndedAsync(job))["outcome"]}");
        Assert.Equal((false, true), (gates.IsRunning("exclusive"), gates.IsRunning("running")));
        gates.Open("finished");
        await gates.UntilEndedAsync("finished");
        node.Restart();
        await jobs.UntilAsync("the command is cut off and its shim has ended", () =>
            Task.FromResult(!Gates.IsAlive(gates.ShimPid("running")))
        );
        Assert.False(gates.IsRunning("running"));
        var finished = await jobs.UntilAttemptAsync("finished", "has its real result", attempt =>
            attempt["exitCode"] is not null
        );
        Assert.Equal((3, "before\nafter\n"), ((int)finished["exitCode"]!, $"{finished["output"]}"));

        await RetagAsync(node, "reloaded");
        await jobs.RunAsync(
            "revoked",
            gates.Command("revoked"),
            new { target = new { tags = new { kind = "reloaded" } }, overlap = "allow" }
        );
        await gates.UntilBegunAsync("revoked");
        await jobs.DcronAsync("node revoke worker --timeout 2m");

        Assert.Equal((int)NodeExitCode.ConfigurationError, await node.ExitCodeAsync());
        await node.Shims.UntilNoneAsync();
        Assert.False(gates.IsRunning("revoked"));
        Assert.Equal("Lost", $"{(await jobs.UntilEndedAsync("revoked"))["outcome"]}");
        Assert.All(all, job => Assert.Equal(1, gates.CountStarts(job)));
    }

    public async ValueTask DisposeAsync()
    {
        await first.DisposeAsync();
        await worker.DisposeAsync();
        await Folders.DeleteAsync(gates.Folder);
    }

    // Covers a reload with TLS, which the other reload specs lack. With TLS, the gateway also checks a linked
    // executor's claims against its certificate.
    private async Task RetagAsync(TestNode node, string kind)
    {
        await File.AppendAllTextAsync(Path.Combine(worker.Data, "node.conf"), $"\ndcron.node.tags.kind = {kind}\n");
        await node.SignalAsync("HUP");
        await first.UntilAsync("lists the linked executor with its new tag", async () =>
            await first.JsonAsync("node show worker") is var shown
            && shown.GetProperty("linked").GetBoolean()
            && shown.GetProperty("tags").GetProperty("kind").GetString() == kind
        );
    }
}
