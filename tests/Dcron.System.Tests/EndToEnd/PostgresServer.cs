using System.Diagnostics;
using Npgsql;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>A PostgreSQL server on a free loopback port, with a temporary directory. It stops when it is disposed or
/// the test process dies.</summary>
public sealed class PostgresServer : IAsyncDisposable
{
    public const string Password = "a-test's \"password\"; with=marks";
    private const string User = "dcron";

    // Stops the server when standard input closes, which also happens if the test process is killed.
    private const string UntilStdinCloses =
        "exec 3<&0; \"$@\" </dev/null & server=$!; cat <&3 >/dev/null; kill -INT $server; wait $server";

    private readonly string folder;
    private readonly Process process;
    private readonly List<string> log = [];

    private PostgresServer(string folder, int port, Process process)
    {
        this.folder = folder;
        Port = port;
        this.process = process;
    }

    public int Port { get; }

    public string ConnectionString(string database = "postgres", string password = Password) =>
        new NpgsqlConnectionStringBuilder
        {
            Host = "127.0.0.1",
            Port = Port,
            Username = User,
            Password = password,
            Database = database,
            Timeout = 30,
        }.ToString();

    /// <param name="durable">Enables fsync. Without it the server is faster, and only a machine crash loses
    /// data.</param>
    /// <exception cref="InvalidOperationException">PostgreSQL is not installed, or failed to start.</exception>
    public static async Task<PostgresServer> StartAsync(bool durable = false)
    {
        var binaries = FindBinaries();
        var home = Directory.CreateTempSubdirectory("dcron-postgres-").FullName;
        try
        {
            var data = Path.Combine(home, "data");
            var passwordFile = Path.Combine(home, "password");
            await File.WriteAllTextAsync(passwordFile, Password);
            if (Environment.IsPrivilegedProcess)
                await RunAsync(["chown", "-R", GetAccountName(), home]);
            await RunAsync([
                .. DropPrivilegesPrefix(),
                Path.Combine(binaries, "initdb"),
                "-D",
                data,
                "-U",
                User,
                "-A",
                "scram-sha-256",
                $"--pwfile={passwordFile}",
                "-E",
                "UTF8",
                "--locale=C",
                "--no-sync",
            ]);

            var port = FreePorts.Next();
            var fsync = durable ? "on" : "off";
            var started = Launch([
                "sh",
                "-c",
                UntilStdinCloses,
                "sh",
                .. DropPrivilegesPrefix(),
                Path.Combine(binaries, "postgres"),
                "-D",
                data,
                "-p",
                $"{port}",
                "-h",
                "127.0.0.1",
                "-k",
                "",
                "-c",
                $"fsync={fsync}",
                "-c",
                "max_connections=500",
            ]);
            var server = new PostgresServer(home, port, started);
            await server.UntilReadyAsync();
            return server;
        }
        catch
        {
            Directory.Delete(home, recursive: true);
            throw;
        }
    }

    /// <summary>Creates an empty database and returns its connection string.</summary>
    public async Task<string> CreateDatabaseAsync(string name)
    {
        await using var connection = new NpgsqlConnection(ConnectionString());
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand($"CREATE DATABASE \"{name}\"", connection);
        await command.ExecuteNonQueryAsync();
        return ConnectionString(name);
    }

    /// <summary>Performs a fast, clean shutdown. The directory remains until disposal.</summary>
    public async Task StopAsync()
    {
        NpgsqlConnection.ClearAllPools();
        process.StandardInput.Close();
        await process.WaitForExitAsync().WaitAsync(Patience, TimeProvider.System);
    }

    public async ValueTask DisposeAsync()
    {
        if (!process.HasExited)
            await StopAsync();
        process.Dispose();
        await Folders.DeleteAsync(folder);
    }

    private async Task UntilReadyAsync()
    {
        var ready = new TaskCompletionSource();
        process.ErrorDataReceived += (_, e) =>
        {
            if (e.Data is not { } line)
                return;
            lock (log)
                log.Add(line);
            if (line.Contains("ready to accept connections", StringComparison.Ordinal))
                ready.TrySetResult();
            if (line.Contains("FATAL", StringComparison.Ordinal))
                ready.TrySetException(new InvalidOperationException("postgres did not start: " + line));
        };
        process.OutputDataReceived += (_, _) => { };
        process.BeginErrorReadLine();
        process.BeginOutputReadLine();
        try
        {
            await ready.Task.WaitAsync(Patience, TimeProvider.System);
        }
        catch (Exception e)
        {
            process.StandardInput.Close();
            string output;
            lock (log)
                output = string.Join('\n', log);
            throw new InvalidOperationException(
                $"postgres was not ready within {Patience.TotalSeconds} s. It said:\n{output}",
                e
            );
        }
    }

    private static string FindBinaries()
    {
        var onPath = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator);
        var debian = Directory.Exists("/usr/lib/postgresql")
            ? Directory.GetDirectories("/usr/lib/postgresql").Order().Reverse().Select(d => Path.Combine(d, "bin"))
            : [];
        return onPath
            .Where(d => d.Length > 0)
            .Concat(debian)
            .FirstOrDefault(d => File.Exists(Path.Combine(d, "initdb")) && File.Exists(Path.Combine(d, "postgres")))
            ?? throw new InvalidOperationException(
                "No PostgreSQL server is installed here (initdb and postgres are neither on PATH nor under /usr/lib/postgresql): run ./build.sh deps"
            );
    }

    // postgres refuses to run as root.
    private static string[] DropPrivilegesPrefix() =>
        Environment.IsPrivilegedProcess
            ? ["setpriv", $"--reuid={GetAccountName()}", $"--regid={GetGroupName()}", "--clear-groups"]
            : [];

    private static string GetAccountName() => HasEntry("/etc/passwd", "postgres") ? "postgres" : "nobody";

    private static string GetGroupName() =>
        HasEntry("/etc/passwd", "postgres") ? "postgres"
        : HasEntry("/etc/group", "nogroup") ? "nogroup"
        : "nobody";

    private static bool HasEntry(string file, string name) =>
        File.ReadLines(file).Any(line => line.StartsWith(name + ":", StringComparison.Ordinal));

    private static Process Launch(string[] command)
    {
        var start = new ProcessStartInfo(command[0])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = "/",
        };
        foreach (var argument in command.Skip(1))
            start.ArgumentList.Add(argument);
        return Process.Start(start) ?? throw new InvalidOperationException($"{command[0]} did not start.");
    }

    private static async Task RunAsync(string[] command)
    {
        using var tool = Launch(command);
        tool.StandardInput.Close();
        var output = Task.WhenAll(tool.StandardOutput.ReadToEndAsync(), tool.StandardError.ReadToEndAsync());
        await tool.WaitForExitAsync().WaitAsync(Patience, TimeProvider.System);
        if (tool.ExitCode != 0)
            throw new InvalidOperationException(
                $"'{string.Join(' ', command)}' ended with {tool.ExitCode}: {string.Join('\n', await output)}"
            );
    }
}
