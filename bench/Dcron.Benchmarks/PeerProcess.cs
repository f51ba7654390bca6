using System.Diagnostics;

namespace Dcron.Benchmarks;

/// <summary>A third-party scheduler in a child process. It replies to each command with one line.</summary>
internal sealed class PeerProcess(string runtimeExecutable, string programPath, string name, bool usesPostgres)
    : IAsyncDisposable
{
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromMinutes(20);

    private PostgresProcess? postgres;
    private Process? process;

    public int ProcessId =>
        process is { HasExited: false } ? process.Id : throw new BenchException($"{name} has ended");

    public ProcessResourceUsage DatabaseServerUsage =>
        postgres is null ? default : ProcessResourceUsage.ForProcessAndChildren(postgres.ProcessId);

    public static PeerProcess CreateDotNet(string name, bool durable) =>
        new("dotnet", NodeUnderTest.FindExecutable("Dcron.Peers.dll"), name, durable);

    /// <summary>Installs Graphile Worker from npm.</summary>
    public static async Task<PeerProcess> CreateGraphileAsync()
    {
        var folder = Path.Combine(Path.GetDirectoryName(NodeUnderTest.FindExecutable("Dcron.Peers.dll"))!, "graphile");
        using var npm = Process.Start("env", ["npm", "install", "--silent", "--prefix", folder]);
        await npm.WaitForExitAsync();
        return npm.ExitCode == 0
            ? new PeerProcess("node", Path.Combine(folder, "graphile.mjs"), "graphile", usesPostgres: true)
            : throw new BenchException(
                $"npm could not install Graphile Worker in {folder}; it needs Node.js 20 or later"
            );
    }

    public async Task StartAsync()
    {
        if (!File.Exists(programPath))
            throw new BenchException($"{programPath} is not there: ./build.sh bench peers builds it");

        postgres = usesPostgres ? await PostgresProcess.StartAsync() : null;
        process = Process.Start(
            new ProcessStartInfo(runtimeExecutable, [programPath, name])
            {
                UseShellExecute = false,
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                Environment = { ["PEER_DATABASE"] = postgres?.ConnectionString },
            }
        );
    }

    public async Task<string> SendCommandAsync(string line) =>
        await TrySendCommandAsync(line, ReplyTimeout)
        ?? throw new BenchException(
            $"{name} did not answer the command '{line}' within {ReplyTimeout.TotalMinutes} minutes"
        );

    /// <summary>Returns null on timeout. The process must not be sent another command after that.</summary>
    public async Task<string?> TrySendCommandAsync(string line, TimeSpan timeout)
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
