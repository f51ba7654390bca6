using System.Text.Json;
using System.Text.Json.Nodes;
using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Packages.Windows;

/// <summary>A node that runs in a console under Wine, with helpers to run jobs on it.</summary>
public sealed class WindowsNode : IAsyncLifetime
{
    private readonly int remoting = FreePorts.Next();
    private int jobs;

    internal Wine Wine { get; } = new();

    internal NodeApi Api { get; } = new(FreePorts.Next());

    internal RunningCommand? InConsole { get; private set; }

    internal string[] Options =>
        ["--config", "node.conf", "--data-dir", @"Daten für Dcron\", "--set", $"akka.remote.dot-netty.tcp.port={remoting}"];

    /// <summary>A command that blocks until <see cref="OpenAsync"/>. It uses a full path because a Wine service has no PATH.</summary>
    public static string WaitFor(string gate) => $@"C:\windows\system32\cmd.exe /c wait.cmd {gate}";

    public async ValueTask InitializeAsync()
    {
        if (!Wine.CanRun) return;
        await Wine.StartAsync();
        // This blocks forever, because a job's console gets no input.
        Write("wait.cmd", "@set /p line=<CON\n");
        // tree.cmd leaves two waiting processes, the first of them orphaned.
        Write("detach.cmd", $"@start /b {WaitFor("%1")}\n");
        Write("tree.cmd", $"@cmd /c detach.cmd %1\n@echo grown\n@{WaitFor("%1")}\n");
        Write("node.conf", $"\uFEFFinclude \"single.conf\"\ndcron.http.port = {Api.Port}\ndcron.node.drain-timeout = 5m\ndcron.client.timeout = 90s\n");
        await StartInConsoleAsync();
    }

    public async Task StartInConsoleAsync()
    {
        if (InConsole is not null) await InConsole.DisposeAsync();
        InConsole = Wine.Dcrond(Options).Start();
        await InConsole.SaysAsync("dcron is ready");
        await Api.ReadyAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (InConsole is not null) await InConsole.DisposeAsync();
        await Wine.DisposeAsync();
    }

    /// <summary>Writes a file under <see cref="Wine.Home"/> with CRLF line endings.</summary>
    public void Write(string name, string text)
    {
        var file = Wine.PathOf($@"{Wine.Home}\{name}");
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, text.ReplaceLineEndings("\r\n"));
    }

    public Task OpenAsync(string gate) => Wine.KillAsync($"wait.cmd\0{gate}");

    public int Waiting(string gate) => Wine.Processes($"wait.cmd\0{gate}").Length;

    public Task UntilWaitingAsync(string gate, int processes) =>
        Until.SeenAsync($"{processes} to wait for {gate}", () => Task.FromResult(Waiting(gate)), seen => seen == processes);

    /// <param name="work">The job's work. Its kind defaults to shell.</param>
    /// <param name="more">Other fields of the job.</param>
    /// <returns>The execution ID.</returns>
    public async Task<string> BeginAsync(object work, object? more = null)
    {
        var (path, job) = ($"/api/jobs/job-{Interlocked.Increment(ref jobs)}", JsonSerializer.SerializeToNode(more ?? new { })!);
        (job["schedule"], job["work"]) = ("@manually", JsonSerializer.SerializeToNode(work));
        job["work"]!["kind"] ??= "shell";
        await Until.SeenAsync($"{path} to be taken", () => Api.SendAsync(HttpMethod.Put, path, job.ToJsonString()), _ => true);
        return (string)JsonNode.Parse(await Api.SendAsync(HttpMethod.Post, path + "/run"))!["executionId"]!;
    }

    internal async Task<Attempt> EndOfAsync(string execution)
    {
        var ended = await Until.SeenAsync($"the end of {execution}", () => Api.GetAsync($"/api/executions/{execution}"), seen => seen["outcome"] is not null);
        return ended["attempts"]![0].Deserialize<Attempt>(JsonSerializerOptions.Web)!;
    }

    internal async Task<Attempt> RunAsync(object work, object? more = null) => await EndOfAsync(await BeginAsync(work, more));

    /// <summary>Runs the work, asserts that it succeeds, and returns its output lines.</summary>
    internal async Task<string[]> LinesAsync(object work, object? more = null)
    {
        var attempt = await RunAsync(work, more);
        Assert.True(attempt.Outcome == "Succeeded", attempt.ToString());
        return attempt.Output.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
    }

    internal Command Dcron(params string[] arguments) => Wine.Call($@"{Wine.Programs}\dcron.exe", ["--endpoint", Api.Url, "--timeout", "3m", .. arguments]);
}

internal sealed record Attempt(string Outcome, int? ExitCode, string Reason = "", string Output = "");
