using Dcron.Testing.Processes;
using Xunit.Sdk;
using Xunit.v3;

namespace Dcron.SystemTests.Packages.Windows;

[TestCaseOrderer(typeof(ShutdownTestLastOrderer))]
public sealed partial class WindowsSpec
{
    [Fact]
    public async Task Refuses_to_install_a_service_without_authentication_by_default()
    {
        await AssertServiceCommandAsync(78, "Run 'dcrond init'", "install", "--service-name", "open");
        await AssertServiceCommandAsync(69, "The service open does not exist", "status", "--service-name", "open");
    }

    [Fact]
    public async Task Reports_why_a_service_does_not_start()
    {
        string[] second = ["--service-name", "second"];
        node.Write("second.conf", "include \"node.conf\"");
        await AssertServiceCommandAsync(0, "is installed", ["install", .. second, "--config", "second.conf"]);

        node.Write("second.conf", "dcron.http.prot = 1");
        await AssertServiceCommandAsync(78, "dcron.http.prot", ["start", .. second]);
        await Until.SeenAsync(
            "it to give up",
            () => node.Wine.CreateCommand("sc", "query", "second").OutputAsync(),
            said => said.Contains("STOPPED")
        );
        await Until.TrueAsync("its process to end", () =>
            Task.FromResult(node.Wine.FindProcesses("second.conf") is [])
        );

        node.Write("second.conf", "include \"node.conf\"");
        await AssertServiceCommandAsync(75, $"{node.Api.Port} is in use", ["start", .. second]);
    }

    [Fact]
    public async Task Survives_a_crash_and_drains_on_Ctrl_C_and_service_stop()
    {
        await node.Api.SendAsync(
            HttpMethod.Put,
            "/api/jobs/tick",
            """{"schedule": "*/2 * * * * *", "timezone": "Europe/Berlin", "work": {"kind": "noop"}}"""
        );
        var orphan = await CrashAsync();

        await node.StartInConsoleAsync();
        await node.UntilWaitingAsync("orphan", 0);
        Assert.NotEqual("Succeeded", (await node.WaitForResultAsync(orphan)).Outcome);
        await InterruptAsync();

        await AssertServiceCommandAsync(0, "is installed", ["install", .. node.Options]);
        await AssertServiceCommandAsync(0, "is running.", "start");
        await node.Api.UntilReadyAsync();
        var before = TimeProvider.System.GetUtcNow();
        await Until.SeenAsync("the job of the first life to fire", GetLastTickAsync, tick => tick > before);
        await StopServiceAsync();

        await AssertServiceCommandAsync(0, "was removed", "uninstall");
        await Until.SeenAsync(
            "it to be gone",
            () => node.Wine.Dcrond("service", "status").RunAsync(),
            ended => ended.CombinedOutput.Contains("does not exist")
        );
    }

    private async Task<string> CrashAsync()
    {
        var orphan = await node.StartJobAsync(new { command = "tree.cmd orphan" });
        // The node reads output only after it has recorded the process in the start ledger.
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

    private async Task InterruptAsync()
    {
        await StartWaitingJobAsync("first");
        var interrupted = node.ConsoleProcess!.StopAsync("INT");
        await node.ConsoleProcess.WaitForOutputAsync("Draining");
        await node.OpenGateAsync("first");
        Assert.Equal(0, (await interrupted).ExitCode);
        Assert.True(Directory.Exists(node.Wine.PathOf($@"{Wine.Home}\first-done")));
    }

    private async Task StopServiceAsync()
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

    private async Task<DateTimeOffset?> GetLastTickAsync() =>
        (await node.Api.GetAsync("/api/jobs/tick/executions"))["items"]!
            .AsArray()
            .Where(tick => (string?)tick!["outcome"] == "Succeeded")
            .Max(tick => (DateTimeOffset?)tick!["due"]);

    private string ReadServiceLog() =>
        string.Concat(
            Directory.GetFiles(node.Wine.PathOf($@"{Wine.Home}\Daten für Dcron\logs")).Select(File.ReadAllText)
        );

    private async Task AssertServiceCommandAsync(int code, string text, params string[] arguments)
    {
        var ended = await node.Wine.Dcrond(["service", .. arguments]).RunAsync();
        Assert.True(ended.ExitCode == code && ended.CombinedOutput.Contains(text), ended.ToString());
    }

    /// <summary>Runs the crash and stop test last, because it leaves no running node.</summary>
    public sealed class ShutdownTestLastOrderer : ITestCaseOrderer
    {
        public IReadOnlyCollection<T> OrderTestCases<T>(IReadOnlyCollection<T> testCases)
            where T : notnull, ITestCase =>
            [
                .. testCases.OrderBy(test =>
                    test.TestMethodName == nameof(Survives_a_crash_and_drains_on_Ctrl_C_and_service_stop)
                ),
            ];
    }
}
