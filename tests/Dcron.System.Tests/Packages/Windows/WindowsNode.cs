using System.Text.Json;
using System.Text.Json.Nodes;
using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Packages.Windows;

/// <summary>A node that runs in a console under Wine, with helpers to run jobs on it.</summary>
public sealed class WindowsNode : IAsyncLifetime
{
    private readonly int remotingPort = FreePorts.Next();
    private int jobCount;

    internal Wine Wine { get; } = new();

    internal NodeApi Api { get; } = new(FreePorts.Next());

    internal RunningCommand? ConsoleProcess { get; private set; }

    internal string[] Options =>
        [
            "--config",
            "node.conf",
            "--data-dir",
            @"Daten für Dcron\",
            "--set",
            $"akka.remote.dot-netty.tcp.port={remotingPort}",
        ];

    /// <summary>A command that blocks until <see cref="OpenGateAsync"/>. It uses a full path because a Wine service has
    /// no PATH.</summary>
    public static string WaitCommand(string gate) => $@"C:\windows\system32\cmd.exe /c wait.cmd {gate}";

    public async ValueTask InitializeAsync()
    {
        if (!Wine.CanRun)
            return;
        await Wine.StartAsync();
        // The script blocks forever, because a job's console gets no input.
        Write("wait.cmd", "@set /p line=<CON\n");
        // tree.cmd leaves two waiting processes, the first of them orphaned.
        Write("detach.cmd", $"@start /b {WaitCommand("%1")}\n");
        Write("tree.cmd", $"@cmd /c detach.cmd %1\n@echo grown\n@{WaitCommand("%1")}\n");
        Write(
            "node.conf",
            $"\uFEFFinclude \"single.conf\"\ndcron.http.port = {Api.Port}\ndcron.node.drain-timeout = 5m\ndcron.client.timeout = 90s\n"
        );
        await StartInConsoleAsync();
    }

    public async Task StartInConsoleAsync()
    {
        if (ConsoleProcess is not null)
            await ConsoleProcess.DisposeAsync();
        ConsoleProcess = Wine.Dcrond(Options).Start();
        await ConsoleProcess.WaitForOutputAsync("dcron is ready");
        await Api.UntilReadyAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (ConsoleProcess is not null)
            await ConsoleProcess.DisposeAsync();
        await Wine.DisposeAsync();
    }

    /// <summary>Writes a file under <see cref="Wine.Home"/> with CRLF line endings.</summary>
    public void Write(string name, string text)
    {
        var file = Wine.PathOf($@"{Wine.Home}\{name}");
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, text.ReplaceLineEndings("\r\n"));
    }

    public Task OpenGateAsync(string gate) => Wine.KillAsync($"wait.cmd\0{gate}");

    public int CountWaiting(string gate) => Wine.FindProcesses($"wait.cmd\0{gate}").Length;

    public Task UntilWaitingAsync(string gate, int processes) =>
        Until.SeenAsync(
            $"{processes} to wait for {gate}",
            () => Task.FromResult(CountWaiting(gate)),
            seen => seen == processes
        );

    /// <param name="work">The job's work. Its kind defaults to shell.</param>
    /// <param name="more">Other fields of the job.</param>
    /// <returns>The execution ID.</returns>
    public async Task<string> StartJobAsync(object work, object? more = null)
    {
        var path = $"/api/jobs/job-{Interlocked.Increment(ref jobCount)}";
        var job = JsonSerializer.SerializeToNode(more ?? new { })!;
        job["schedule"] = "@manually";
        job["work"] = JsonSerializer.SerializeToNode(work);
        job["work"]!["kind"] ??= "shell";
        await Until.SeenAsync(
            $"{path} to be taken",
            () => Api.SendAsync(HttpMethod.Put, path, job.ToJsonString()),
            _ => true
        );
        return (string)JsonNode.Parse(await Api.SendAsync(HttpMethod.Post, path + "/run"))!["executionId"]!;
    }

    internal async Task<Attempt> WaitForResultAsync(string execution)
    {
        var ended = await Until.SeenAsync(
            $"the end of {execution}",
            () => Api.GetAsync($"/api/executions/{execution}"),
            seen => seen["outcome"] is not null
        );
        return ended["attempts"]![0].Deserialize<Attempt>(JsonSerializerOptions.Web)!;
    }

    internal async Task<Attempt> RunAsync(object work, object? more = null) =>
        await WaitForResultAsync(await StartJobAsync(work, more));

    /// <summary>Runs the work, asserts that it succeeds, and returns its output lines.</summary>
    internal async Task<string[]> RunAndReadLinesAsync(object work, object? more = null)
    {
        var attempt = await RunAsync(work, more);
        Assert.True(attempt.Outcome == "Succeeded", attempt.ToString());
        return attempt.Output.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
    }

    internal Command CliCommand(params string[] arguments) =>
        Wine.CreateCommand(
            $@"{Wine.InstallDirectory}\dcron.exe",
            ["--endpoint", Api.Url, "--timeout", "3m", .. arguments]
        );
}

internal sealed record Attempt(string Outcome, int? ExitCode, string Reason = "", string Output = "");
