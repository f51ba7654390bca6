using Dcron.Testing.Processes;
using Xunit.Sdk;
using Xunit.v3;

namespace Dcron.SystemTests.Packages.Windows;

[TestCaseOrderer(typeof(StopsLast))]
public sealed partial class WindowsSpec
{
    [Fact]
    public async Task Refuses_to_install_a_service_without_authentication_by_default()
    {
        await SaysAsync(78, "Run 'dcrond init'", "install", "--service-name", "open");
        await SaysAsync(69, "The service open does not exist", "status", "--service-name", "open");
    }

    [Fact]
    public async Task Reports_why_a_service_does_not_start()
    {
        string[] second = ["--service-name", "second"];
        node.Write("second.conf", "include \"node.conf\"");
        await SaysAsync(0, "is installed", ["install", .. second, "--config", "second.conf"]);

        node.Write("second.conf", "dcron.http.prot = 1");
        await SaysAsync(78, "dcron.http.prot", ["start", .. second]);
        await Until.SeenAsync("it to give up", () => node.Wine.Call("sc", "query", "second").OutputAsync(), said => said.Contains("STOPPED"));
        await Until.TrueAsync("its process to end", () => Task.FromResult(node.Wine.Processes("second.conf") is []));

        node.Write("second.conf", "include \"node.conf\"");
        await SaysAsync(75, $"{node.Api.Port} is in use", ["start", .. second]);
    }

    [Fact]
    public async Task Lives_through_a_crash_Ctrl_C_and_a_stop_of_its_service()
    {
        await node.Api.SendAsync(HttpMethod.Put, "/api/jobs/tick", """{"schedule": "*/2 * * * * *", "timezone": "Europe/Berlin", "work": {"kind": "noop"}}""");
        var orphan = await CrashAsync();

        await node.StartInConsoleAsync();
        await node.UntilWaitingAsync("orphan", 0);
        Assert.NotEqual("Succeeded", (await node.EndOfAsync(orphan)).Outcome);
        await InterruptAsync();

        await SaysAsync(0, "is installed", ["install", .. node.Options]);
        await SaysAsync(0, "is running.", "start");
        await node.Api.ReadyAsync();
        var before = TimeProvider.System.GetUtcNow();
        await Until.SeenAsync("the job of the first life to fire", LastTickAsync, tick => tick > before);
        await StopServiceAsync();

        await SaysAsync(0, "was removed", "uninstall");
        await Until.SeenAsync("it to be gone", () => node.Wine.Dcrond("service", "status").RunAsync(), ended => ended.Said.Contains("does not exist"));
    }

    private async Task<string> CrashAsync()
    {
        var orphan = await node.BeginAsync(new { command = "tree.cmd orphan" });
        // The node reads output only after it has recorded the process in the start ledger.
        await Until.SeenAsync("its output", () => node.Api.SendAsync(HttpMethod.Get, $"/api/executions/{orphan}/output"), text => text.Contains("grown"));
        await node.UntilWaitingAsync("orphan", 2);

        await new Command("sh", "-c", $"kill -KILL {node.InConsole!.Id}").OutputAsync();
        await Until.TrueAsync("the crash", () => Task.FromResult(node.InConsole.HasEnded));
        await node.UntilWaitingAsync("orphan", 2);
        return orphan;
    }

    private async Task InterruptAsync()
    {
        await BeginWaitingAsync("first");
        var interrupted = node.InConsole!.StopAsync("INT");
        await node.InConsole.SaysAsync("Draining");
        await node.OpenAsync("first");
        Assert.Equal(0, (await interrupted).ExitCode);
        Assert.True(Directory.Exists(node.Wine.PathOf($@"{Wine.Home}\first-done")));
    }

    private async Task StopServiceAsync()
    {
        await BeginWaitingAsync("last");
        var stopped = SaysAsync(0, "is stopped", "stop");
        await Until.SeenAsync("the drain", () => Task.FromResult(ServiceLog()), log => log.Contains("Draining"));
        await SaysAsync(69, "is stopping", "status");
        await node.OpenAsync("last");
        await stopped;
        Assert.True(Directory.Exists(node.Wine.PathOf($@"{Wine.Home}\last-done")));
        Assert.Contains("dcrond has stopped", ServiceLog());
    }

    private async Task BeginWaitingAsync(string gate)
    {
        var execution = await node.BeginAsync(new { command = $"{WindowsNode.WaitFor(gate)} & mkdir {gate}-done" });
        await Until.SeenAsync($"work to wait for {gate}", () => node.Api.GetAsync($"/api/executions/{execution}"), _ => node.Waiting(gate) == 1);
    }

    private async Task<DateTimeOffset?> LastTickAsync() => (await node.Api.GetAsync("/api/jobs/tick/executions"))["items"]!.AsArray()
        .Where(tick => (string?)tick!["outcome"] == "Succeeded").Max(tick => (DateTimeOffset?)tick!["due"]);

    private string ServiceLog() => string.Concat(Directory.GetFiles(node.Wine.PathOf($@"{Wine.Home}\Daten für Dcron\logs")).Select(File.ReadAllText));

    private async Task SaysAsync(int code, string text, params string[] arguments)
    {
        var ended = await node.Wine.Dcrond(["service", .. arguments]).RunAsync();
        Assert.True(ended.ExitCode == code && ended.Said.Contains(text), ended.ToString());
    }

    /// <summary>Runs the crash and stop test last, because it leaves no running node.</summary>
    public sealed class StopsLast : ITestCaseOrderer
    {
        public IReadOnlyCollection<T> OrderTestCases<T>(IReadOnlyCollection<T> testCases)
            where T : notnull, ITestCase =>
            [.. testCases.OrderBy(test => test.TestMethodName == nameof(Lives_through_a_crash_Ctrl_C_and_a_stop_of_its_service))];
    }
}
