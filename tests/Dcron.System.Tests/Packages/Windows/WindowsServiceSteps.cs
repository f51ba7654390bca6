using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Packages.Windows;

/// <summary>Steps of <see cref="WindowsSpec"/> that crash, stop and manage the node.</summary>
internal sealed class WindowsServiceSteps(WindowsNode node)
{
    /// <returns>The ID of the execution whose processes outlive the node.</returns>
    public async Task<string> CrashDuringJobAsync()
    {
        var orphan = await node.StartJobAsync(new { command = "tree.cmd orphan" });
        // Output proves that the process is recorded in the node's start ledger, because the node reads output only
        // after recording the start.
        await Until.SeenAsync(
            "its output",
            () => node.Api.SendAsync(HttpMethod.Get, $"/api/executions/{orphan}/output"),
            text => text.Contains("grown")
        );
        await node.UntilWaitingAsync("orphan", 2);

        await new Command("sh", "-c", $"kill -KILL {node.ConsoleProcess!.Id}").OutputAsync();
        await Until.TrueAsync("the crash", () => Task.FromResult(node.ConsoleProcess.HasEnded));
        await node.UntilWaitingAsync("orphan", 2);
        return orphan;
    }

    public async Task AssertCtrlCDrainsAsync()
    {
        await StartWaitingJobAsync("first");
        var interrupted = node.ConsoleProcess!.StopAsync("INT");
        await node.ConsoleProcess.WaitForOutputAsync("Draining");
        await node.OpenGateAsync("first");
        Assert.Equal(0, (await interrupted).ExitCode);
        Assert.True(Directory.Exists(node.Wine.PathOf($@"{Wine.Home}\first-done")));
    }

    public async Task AssertServiceStopDrainsAsync()
    {
        await StartWaitingJobAsync("last");
        var stopped = AssertServiceCommandAsync(0, "is stopped", "stop");
        await Until.SeenAsync("the drain", () => Task.FromResult(ReadServiceLog()), log => log.Contains("Draining"));
        await AssertServiceCommandAsync(69, "is stopping", "status");
        await node.OpenGateAsync("last");
        await stopped;
        Assert.True(Directory.Exists(node.Wine.PathOf($@"{Wine.Home}\last-done")));
        Assert.Contains("dcrond has stopped", ReadServiceLog());
    }

    public async Task<DateTimeOffset?> GetLastTickAsync() =>
        (await node.Api.GetAsync("/api/jobs/tick/executions"))["items"]!
            .AsArray()
            .Where(tick => (string?)tick!["outcome"] == "Succeeded")
            .Max(tick => (DateTimeOffset?)tick!["due"]);

    public async Task AssertServiceCommandAsync(int code, string text, params string[] arguments)
    {
        var ended = await node.Wine.Dcrond(["service", .. arguments]).RunAsync();
        Assert.True(ended.ExitCode == code && ended.CombinedOutput.Contains(text), ended.ToString());
    }

    private async Task StartWaitingJobAsync(string gate)
    {
        var execution = await node.StartJobAsync(
            new { command = $"{WindowsNode.WaitCommand(gate)} & mkdir {gate}-done" }
        );
        await Until.SeenAsync(
            $"work to wait for {gate}",
            () => node.Api.GetAsync($"/api/executions/{execution}"),
            _ => node.CountWaiting(gate) == 1
        );
    }

    private string ReadServiceLog() =>
        string.Concat(
            Directory.GetFiles(node.Wine.PathOf($@"{Wine.Home}\Daten für Dcron\logs")).Select(File.ReadAllText)
        );
}
