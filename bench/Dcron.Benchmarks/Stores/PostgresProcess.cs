using System.Diagnostics;
using System.Security.Cryptography;

namespace Dcron.Benchmarks;

/// <summary>A PostgreSQL server on loopback, with its data in a temporary directory. Every commit is flushed to
/// disk.</summary>
internal sealed class PostgresProcess : IAsyncDisposable
{
    private const string DebianInstallRoot = "/usr/lib/postgresql";

    private readonly string directory = Directory.CreateTempSubdirectory("dcron-bench-postgres-").FullName;
    private readonly string password = RandomNumberGenerator.GetHexString(32);
    private readonly int port = FreePorts.Next();
    private Process? server;

    public string ConnectionString =>
        $"Host=127.0.0.1;Port={port};Database=postgres;Username=bench;Password={password}";

    public int ProcessId => server!.Id;

    /// <exception cref="BenchException">PostgreSQL is not installed, or does not become ready.</exception>
    public static async Task<PostgresProcess> StartAsync()
    {
        var postgres = new PostgresProcess();
        try
        {
            await postgres.StartServerAsync();
            return postgres;
        }
        catch (BenchException)
        {
            await postgres.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (server is { HasExited: false })
        {
            await RunCommandAsync(["kill", "-QUIT", $"{server.Id}"]);
            await server.WaitForExitAsync();
        }

        server?.Dispose();
        Directory.Delete(directory, recursive: true);
    }

    private async Task StartServerAsync()
    {
        var data = Path.Combine(directory, "data");
        var secret = Path.Combine(directory, "password");
        await File.WriteAllTextAsync(secret, password);
        if (Environment.IsPrivilegedProcess)
            await RunCommandAsync(["chown", "-R", "nobody", directory]);
        await RunCommandAsync([
            .. GetToolCommand("initdb"),
            "-D",
            data,
            "-U",
            "bench",
            "-A",
            "password",
            $"--pwfile={secret}",
            "-E",
            "UTF8",
            "--locale=C",
            "--no-sync",
        ]);
        server = StartProcess([
            .. GetToolCommand("postgres"),
            "-D",
            data,
            "-p",
            $"{port}",
            "-h",
            "127.0.0.1",
            "-k",
            "",
            "-c",
            "shared_buffers=512MB",
            "-c",
            "max_wal_size=4GB",
            "-c",
            "max_connections=300",
        ]);
        for (var line = ""; !line.Contains("ready to accept connections", StringComparison.Ordinal); )
            line = await server.StandardError.ReadLineAsync()
                ?? throw new BenchException($"postgres did not start: {line}");
        // Discard the output, or the server would block on a full pipe.
        _ = server.StandardError.BaseStream.CopyToAsync(Stream.Null);
    }

    // PostgreSQL's tools refuse to run as root, so drop privileges if necessary.
    private static string[] GetToolCommand(string name)
    {
        var versions = Directory.Exists(DebianInstallRoot)
            ? Directory.GetDirectories(DebianInstallRoot).OrderDescending().Select(d => Path.Combine(d, "bin"))
            : [];
        var path = (Environment.GetEnvironmentVariable("PATH") ?? "")
            .Split(':')
            .Concat(versions)
            .Select(d => Path.Combine(d, name))
            .FirstOrDefault(File.Exists)
            ?? throw new BenchException($"PostgreSQL's {name} is not there: ./build.sh deps installs it");
        return Environment.IsPrivilegedProcess
            ? ["setpriv", "--reuid=nobody", "--regid=65534", "--clear-groups", path]
            : [path];
    }

    private static Process StartProcess(string[] command) =>
        Process.Start(
            new ProcessStartInfo(command[0], command[1..])
            {
                UseShellExecute = false,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                WorkingDirectory = "/",
            }
        )!;

    private static async Task RunCommandAsync(string[] command)
    {
        using var tool = StartProcess(command);
        var output = await Task.WhenAll(tool.StandardOutput.ReadToEndAsync(), tool.StandardError.ReadToEndAsync());
        await tool.WaitForExitAsync();
        if (tool.ExitCode != 0)
            throw new BenchException($"'{string.Join(' ', command)}' ended with {tool.ExitCode}: {output[1]}");
    }
}
