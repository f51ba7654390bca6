using System.Diagnostics;
using System.Globalization;
using System.Net.Http.Json;
using System.Text.Json;
using Dcron.Testing.Processes;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>Runs a node as process 1 of a PID namespace, as in a container.</summary>
public sealed class ContainerSpec : IAsyncDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("dcron-first-").FullName;
    private readonly HttpClient http = new();
    private Process? outside;
    private int first;

    [Fact]
    public async Task Process_1_preserves_job_exit_codes_and_exits_with_its_node()
    {
        await StartAsync();
        var node = await NodeAsync();
        await SignalAsync("HUP", first);
        await SignalAsync("USR1", first);

        Assert.Equal(3, (await EndOfAsync(await RunAsync("exit 3"))).GetProperty("exitCode").GetInt32());
        Assert.Equal(node, await NodeAsync());

        // Without adopt, SIGUSR2 is a graceful shutdown.
        await SignalAsync("USR2", first);
        Assert.Equal(0, await ExitCodeAsync());
    }

    [Fact]
    public async Task With_adopt_process_1_restarts_its_node_and_keeps_commands_running()
    {
        await StartAsync("dcron.executor.orphans=adopt");
        var execution = await RunAsync($"echo before; touch {folder}/began; until [ -e {folder}/go ]; do sleep 0.1; done; echo after; exit 3");
        await Until.TrueAsync("the command has started", () => File.Exists($"{folder}/began"));

        await ReplacesNodeAfterAsync("KILL", await NodeAsync());
        await ReplacesNodeAfterAsync("USR2", first);
        await File.WriteAllTextAsync($"{folder}/go", "");

        var attempt = await EndOfAsync(execution, hasOutput: true);
        Assert.Equal((3, "before\nafter\n"), (attempt.GetProperty("exitCode").GetInt32(), attempt.GetProperty("output").GetString()));
        await SignalAsync("TERM", first);
        Assert.Equal(0, await ExitCodeAsync());
    }

    public async ValueTask DisposeAsync()
    {
        if (outside is { HasExited: false }) outside.Kill();
        outside?.Dispose();
        http.Dispose();
        await Folders.DeleteAsync(folder);
    }

    private static async Task<int> ChildAsync(int parent, string name) =>
        int.Parse(await new Command("pgrep", "--parent", $"{parent}", "--exact", name).OutputAsync(), CultureInfo.InvariantCulture);

    private static async Task SignalAsync(string signal, int pid) => await new Command("kill", $"-{signal}", $"{pid}").OutputAsync();

    private async Task StartAsync(params string[] more)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && Environment.UserName == "root", "needs root on Linux");
        var ports = FreePorts.Next(2);
        http.BaseAddress = new Uri($"http://127.0.0.1:{ports[0]}");
        string[] settings = [$"dcron.http.port={ports[0]}", $"akka.remote.dot-netty.tcp.port={ports[1]}", $"dcron.data-dir={folder}", .. more];
        outside = Process.Start(new ProcessStartInfo("unshare",
        [
            "--fork", "--pid", "--mount-proc", "--kill-child", "dotnet", TestNode.Program, "--config", TestNode.Conf("single.conf"),
            .. settings.SelectMany(s => new[] { "--set", s }),
        ]) { UseShellExecute = false })!;
        await UntilReadyAsync();
        first = await ChildAsync(outside.Id, "dotnet");
    }

    // Matches by name, because process 1 also inherits the shims of earlier nodes.
    private Task<int> NodeAsync() => ChildAsync(first, "dotnet");

    private Task UntilReadyAsync() =>
        Until.TrueAsync("the node is ready", async () => (await http.GetAsync("/health/ready")).IsSuccessStatusCode);

    private async Task ReplacesNodeAfterAsync(string signal, int target)
    {
        var old = await NodeAsync();
        await SignalAsync(signal, target);
        await Until.TrueAsync("the node has exited", () => !Directory.Exists($"/proc/{old}"));
        await UntilReadyAsync();
    }

    private async Task<string> RunAsync(string command)
    {
        (await http.PutAsJsonAsync("/api/jobs/one", new { schedule = "@manually", work = new { kind = "shell", command } })).EnsureSuccessStatusCode();
        var run = await (await http.PostAsync("/api/jobs/one/run", null)).EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>();
        return run.GetProperty("executionId").GetString()!;
    }

    /// <returns>The only attempt of the execution.</returns>
    private async Task<JsonElement> EndOfAsync(string execution, bool hasOutput = false)
    {
        var ended = default(JsonElement);
        await Until.TrueAsync("the job has ended", async () =>
        {
            ended = await http.GetFromJsonAsync<JsonElement>($"/api/executions/{execution}");
            return ended.GetProperty("outcome").ValueKind == JsonValueKind.String
                && (!hasOutput || $"{ended.GetProperty("attempts")[0].GetProperty("output")}".Length > 0);
        }, () => $"{ended}");
        return Assert.Single(ended.GetProperty("attempts").EnumerateArray());
    }

    private async Task<int> ExitCodeAsync()
    {
        await outside!.WaitForExitAsync().WaitAsync(Patience, TimeProvider.System);
        return outside.ExitCode;
    }
}
