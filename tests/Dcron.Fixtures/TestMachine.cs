using System.Collections;
using System.CommandLine;
using System.Text.Json;
using Dcron.Core.Trust;
using Dcron.Node;
using Dcron.Node.Configuration;

namespace Dcron.Fixtures;

/// <summary>A simulated machine with a home directory, a data directory and two loopback ports. It runs dcron and
/// dcrond in the test process.</summary>
internal sealed class TestMachine(string name) : IAsyncDisposable
{
    private readonly int[] ports = FreePorts.Next(2);
    private InProcessNode? node;

    public string Home { get; } = Directory.CreateTempSubdirectory("dcron trust-").FullName;

    public string Data => Path.Combine(Home, "data");

    public int HttpPort => ports[0];

    public int RemotingPort => ports[1];

    public string Address => $"127.0.0.1:{HttpPort}";

    public TimeProvider Clock { get; set; } = TimeProvider.System;

    public NodeConfig Config { get; private set; } = null!;

    public string Log => node?.CombinedOutput ?? "";

    /// <summary>Options that isolate this machine's data directory and ports from other machines.</summary>
    public string[] IsolationOptions =>
        [
            "--data-dir",
            Data,
            "--set",
            $"dcron.http.port={HttpPort}",
            "--set",
            $"akka.remote.dot-netty.tcp.port={RemotingPort}",
        ];

    // Gives the CLI context file the same path on Windows as on other platforms.
    private string AppData => Path.Combine(Home, ".config");

    public static string ExtractToken(CliRun run) =>
        AssertSucceeded(run).Split().Single(word => word.StartsWith(Token.Prefix, StringComparison.Ordinal));

    public static string AssertSucceeded(CliRun run)
    {
        Assert.True(run.ExitCode == 0, run.Error);
        return run.Out;
    }

    public string TrustFile(string file) => Path.Combine(Data, "trust", file);

    public async Task<CliRun> DcrondAsync(params string[] args)
    {
        var console = new InvocationConfiguration
        {
            Output = CliRun.CreateWriter(),
            Error = CliRun.CreateWriter(),
            ProcessTerminationTimeout = null,
        };
        var call = await NodeCommandLine.RunAsync(
            args,
            new Hashtable { ["HOME"] = Home, ["APPDATA"] = AppData },
            console,
            Clock
        );
        return new CliRun((int)call.ExitCode!, console.Output.ToString()!, console.Error.ToString()!);
    }

    public Task<CliRun> InitAsync(params string[] more) =>
        DcrondAsync(["init", "--address", "127.0.0.1", "--name", name, .. IsolationOptions, .. more]);

    public Task<CliRun> JoinAsync(string address, string token, params string[] more) =>
        DcrondAsync(["join", address, token, "--name", name, .. IsolationOptions, .. more]);

    public Task<CliRun> DcronAsync(string line, string input = "", params (string, string)[] variables) =>
        CliRun.RunAsync(line.Split(' '), input, change: terminal =>
            CliRun.WithVariables([("HOME", Home), ("APPDATA", AppData), .. variables])(terminal) with
            {
                Clock = Clock,
            }
        );

    public async Task<JsonElement> JsonAsync(string line) =>
        JsonElement.Parse(AssertSucceeded(await DcronAsync($"{line} -o json")));

    public async Task<string> InviteAsync(string more = "") =>
        ExtractToken(await DcronAsync($"node invite {more}".TrimEnd()));

    /// <param name="args">The dcrond arguments. If empty, the machine's node.conf is loaded.</param>
    public async Task<NodeConfig> LoadAsync(params string[] args)
    {
        var call = await NodeCommandLine.RunAsync(
            args is [] ? ["--config", Path.Combine(Data, "node.conf")] : args,
            new Hashtable(),
            new(),
            Clock
        );
        return Config = NodeConfig.Load(call.ConfigFilePaths, call.SettingOverrides, new Hashtable());
    }

    /// <inheritdoc cref="LoadAsync"/>
    public async Task StartAsync(params string[] args)
    {
        await StopAsync();
        node = new InProcessNode(await LoadAsync(args));
        await node.UntilReadyAsync();
    }

    public Task UntilLoggedAsync(string text) =>
        UntilAsync($"logs '{text}'", () => Task.FromResult(Log.Contains(text, StringComparison.Ordinal)));

    public Task UntilAsync(string what, Func<Task<bool>> holds) => Until.TrueAsync($"{name} {what}", holds, () => Log);

    public async Task StopAsync()
    {
        if (node is not null)
            await node.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        await Folders.DeleteAsync(Home);
    }
}
