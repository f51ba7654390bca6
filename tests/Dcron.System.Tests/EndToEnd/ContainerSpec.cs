using System.Diagnostics;
using System.Globalization;
using System.Net.Http.Json;
using System.Text.Json;
using Dcron.Testing.Processes;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>Runs a node as PID 1 of a PID namespace, as in a container.</summary>
public sealed class ContainerSpec : IAsyncDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("dcron-first-").FullName;
    private readonly HttpClient http = new();
    private Process? unshareProcess;
    private int initPid;

    [Fact]
    public async Task As_PID_1_dcrond_preserves_job_exit_codes_and_exits_when_its_node_exits()
    {
        await StartAsync();
        var node = await FindNodePidAsync();
        await SignalAsync("HUP", initPid);
        await SignalAsync("USR1", initPid);

        Assert.Equal(3, (await WaitForResultAsync(await RunJobAsync("exit 3"))).GetProperty("exitCode").GetInt32());
        Assert.Equal(node, await FindNodePidAsync());

        // Without adoption, SIGUSR2 causes a graceful shutdown.
        await SignalAsync("USR2", initPid);
        Assert.Equal(0, await WaitForExitCodeAsync());
    }

    [Fact]
    public async Task As_PID_1_with_adoption_dcrond_restarts_its_node_and_keeps_commands_running()
    {
        await StartAsync("dcron.executor.orphans=adopt");
        var execution = await RunJobAsync(
            $"echo before; touch {folder}/began; until [ -e {folder}/go ]; do sleep 0.1; done; echo after; exit 3"
        );
        await Until.TrueAsync("the command has started", () => File.Exists($"{folder}/began"));

        await AssertSignalRestartsNodeAsync("KILL", await FindNodePidAsync());
        await AssertSignalRestartsNodeAsync("USR2", initPid);
        await File.WriteAllTextAsync($"{folder}/go", "");

        var attempt = await WaitForResultAsync(execution, hasOutput: true);
        Assert.Equal(
            (3, "before\nafter\n"),
            (attempt.GetProperty("exitCode").GetInt32(), attempt.GetProperty("output").GetString())
        );
        await SignalAsync("TERM", initPid);
        Assert.Equal(0, await WaitForExitCodeAsync());
    }

    public async ValueTask DisposeAsync()
    {
        if (unshareProcess is { HasExited: false })
            unshareProcess.Kill();
        unshareProcess?.Dispose();
        http.Dispose();
        await Folders.DeleteAsync(folder);
    }

    private static async Task<int> FindChildPidAsync(int parent, string name) =>
        int.Parse(
            await new Command("pgrep", "--parent", $"{parent}", "--exact", name).OutputAsync(),
            CultureInfo.InvariantCulture
        );

    private static async Task SignalAsync(string signal, int pid) =>
        await new Command("kill", $"-{signal}", $"{pid}").OutputAsync();

    private async Task StartAsync(params string[] more)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && Environment.UserName == "root", "needs root on Linux");
        var ports = FreePorts.Next(2);
        http.BaseAddress = new Uri($"http://127.0.0.1:{ports[0]}");
        string[] settings =
        [
            $"dcron.http.port={ports[0]}",
            $"akka.remote.dot-netty.tcp.port={ports[1]}",
            $"dcron.data-dir={folder}",
            .. more,
        ];
        unshareProcess = Process.Start(
            new ProcessStartInfo(
                "unshare",
                [
                    "--fork",
                    "--pid",
                    "--mount-proc",
                    "--kill-child",
                    "dotnet",
                    TestNode.Program,
                    "--config",
                    TestNode.ConfigPath("single.conf"),
                    .. settings.SelectMany(s => new[] { "--set", s }),
                ]
            )
            {
                UseShellExecute = false,
            }
        )!;
        await UntilReadyAsync();
        initPid = await FindChildPidAsync(unshareProcess.Id, "dotnet");
    }

    // Matches by name, because PID 1 also inherits the shims of earlier nodes.
    private Task<int> FindNodePidAsync() => FindChildPidAsync(initPid, "dotnet");

    private Task UntilReadyAsync() =>
        Until.TrueAsync("the node is ready", async () => (await http.GetAsync("/health/ready")).IsSuccessStatusCode);

    private async Task AssertSignalRestartsNodeAsync(string signal, int target)
    {
        var old = await FindNodePidAsync();
        await SignalAsync(signal, target);
        await Until.TrueAsync("the node has exited", () => !Directory.Exists($"/proc/{old}"));
        await UntilReadyAsync();
    }

    private async Task<string> RunJobAsync(string command)
    {
        (
            await http.PutAsJsonAsync(
                "/api/jobs/one",
                new { schedule = "@manually", work = new { kind = "shell", command } }
            )
        ).EnsureSuccessStatusCode();
        var run = await (await http.PostAsync("/api/jobs/one/run", null))
            .EnsureSuccessStatusCode()
            .Content.ReadFromJsonAsync<JsonElement>();
        return run.GetProperty("executionId").GetString()!;
    }

    /// <returns>The only attempt of the execution.</returns>
    private async Task<JsonElement> WaitForResultAsync(string execution, bool hasOutput = false)
    {
        var ended = default(JsonElement);
        await Until.TrueAsync(
            "the job has ended",
            async () =>
            {
                ended = await http.GetFromJsonAsync<JsonElement>($"/api/executions/{execution}");
                return ended.GetProperty("outcome").ValueKind == JsonValueKind.String
                    && (!hasOutput || $"{ended.GetProperty("attempts")[0].GetProperty("output")}".Length > 0);
            },
            () => $"{ended}"
        );
        return Assert.Single(ended.GetProperty("attempts").EnumerateArray());
    }

    private async Task<int> WaitForExitCodeAsync()
    {
        await unshareProcess!.WaitForExitAsync().WaitAsync(Patience, TimeProvider.System);
        return unshareProcess.ExitCode;
    }
}
