using System.Diagnostics;
using System.Text.Json;

namespace Dcron.Benchmarks;

/// <summary>Controls a <see cref="SimulatorProcess"/>, one command at a time.</summary>
internal sealed class SimulatedExecutors(NodeUnderTest seedNode) : IDisposable
{
    public const int PoolCount = 10;

    private readonly Process process = CpuShare.Start(
        new ProcessStartInfo(
            "dotnet",
            [
                typeof(SimulatedExecutors).Assembly.Location,
                SimulatorProcess.Command,
                $"akka.cluster.seed-nodes={seedNode.Address}",
                .. seedNode.Settings,
            ]
        )
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            // Minimize the process's CPU use, because real executors would run on other machines.
            Environment =
            {
                ["DOTNET_EnableWriteXorExecute"] = "0",
                ["DOTNET_HillClimbing_Disable"] = "1",
                ["DOTNET_GCgen0size"] = "10000000",
                ["DOTNET_TieredPGO"] = "0",
                ["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0",
            },
        },
        seedNode.HasOwnCpuShare
    );

    public int ProcessId => process.Id;

    /// <summary>Obtains the certificate with which the executor will start.</summary>
    public Task JoinAsync(int number, string invitation) =>
        SendAsync("join", $"{number}", seedNode.Endpoint.Authority, invitation);

    /// <summary>Executors that start from now on watch the file <c>crontab</c> in this directory.</summary>
    public Task WatchCrontabAsync(string folder) => SendAsync("watch", folder);

    public Task ScanCrontabsAsync() => SendAsync("scan");

    public Task StartAsync(int first, int count) => SendAsync("start", $"{first}", $"{count}");

    public Task StopAsync(int number) => SendAsync("stop", $"{number}");

    /// <summary>Waits until every executor has received a scheduler's hello message.</summary>
    public Task WaitForAllHellosAsync() => SendAsync("await-hellos");

    /// <summary>Discards the hello messages received so far, so that the next wait detects a new scheduler.</summary>
    public Task ResetHellosAsync() => SendAsync("reset-hellos");

    public async Task<SimulatedStart[]> ReadStartsAsync() =>
        JsonSerializer.Deserialize<SimulatedStart[]>(await SendAsync("starts"))!;

    public void Dispose()
    {
        process.Kill();
        process.WaitForExit();
        process.Dispose();
    }

    private async Task<string> SendAsync(params string[] words)
    {
        using var timeout = new CancellationTokenSource(Schedulers.WaitTimeout, TimeProvider.System);
        await process.StandardInput.WriteLineAsync(string.Join('\t', words));
        var line = await process.StandardOutput.ReadLineAsync(timeout.Token) ?? "the process has ended";
        return line.StartsWith(SimulatorProcess.SuccessPrefix, StringComparison.Ordinal)
            ? line[SimulatorProcess.SuccessPrefix.Length..]
            : throw new BenchException($"simulated executors, {words[0]}: {line}");
    }
}
