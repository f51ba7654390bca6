using System.Diagnostics;

namespace Dcron.Benchmarks;

/// <summary>A third-party scheduler in a child process. It replies to each command with one line.</summary>
internal sealed class PeerProcess(string runtime, string program, string name, bool durable) : IAsyncDisposable
{
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromMinutes(20);

    private PostgresProcess? postgres;
    private Process? process;

    public int ProcessId =>
        process is { HasExited: false } ? process.Id : throw new BenchException($"{name} has ended");

    public Spent ServerUsage => postgres is null ? default : Spent.ForProcessAndChildren(postgres.ProcessId);

    public static PeerProcess CreateDotNet(string name, bool durable) =>
        new("dotnet", NodeUnderTest.FindExecutable("Dcron.Peers.dll"), name, durable);

    /// <summary>Installs Graphile Worker from npm.</summary>
    public static async Task<PeerProcess> CreateGraphileAsync()
    {
        var folder = Path.Combine(Path.GetDirectoryName(NodeUnderTest.FindExecutable("Dcron.Peers.dll"))!, "graphile");
        using var npm = Process.Start("env", ["npm", "install", "--silent", "--prefix", folder]);
        await npm.WaitForExitAsync();
        return npm.ExitCode == 0
            ? new PeerProcess("node", Path.Combine(folder, "graphile.mjs"), "graphile", durable: true)
            : throw new BenchException(
                $"npm could not install Graphile Worker in {folder}; it needs Node.js 20 or later"
            );
    }

    public async Task StartAsync()
    {
        if (!File.Exists(program))
            throw new BenchException($"{program} is not there: ./build.sh bench peers builds it");

        postgres = durable ? await PostgresProcess.StartAsync() : null;
        process = Process.Start(
            new ProcessStartInfo(runtime, [program, name])
            {
                UseShellExecute = false,
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                Environment = { ["PEER_DATABASE"] = postgres?.ConnectionString },
            }
        );
    }

    public async Task<string> AskAsync(string line) =>
        await TryAskAsync(line, ReplyTimeout)
        ?? throw new BenchException(
            $"{name} did not answer the command '{line}' within {ReplyTimeout.TotalMinutes} minutes"
        );

    /// <summary>Returns null on timeout. The process must not be sent another command after that.</summary>
    public async Task<string?> TryAskAsync(string line, TimeSpan timeout)
    {
        using var deadline = new CancellationTokenSource(timeout, TimeProvider.System);
        await process!.StandardInput.WriteLineAsync(line);
        try
        {
            return await process.StandardOutput.ReadLineAsync(deadline.Token)
                ?? throw new BenchException($"{name} exited during the command '{line}'");
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (process is not null)
        {
            process.Kill();
            await process.WaitForExitAsync();
            process.Dispose();
        }

        if (postgres is not null)
            await postgres.DisposeAsync();
    }
}
