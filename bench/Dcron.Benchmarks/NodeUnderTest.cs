using System.Diagnostics;
using System.Net.Sockets;

namespace Dcron.Benchmarks;

/// <summary>One real dcrond on loopback with SQLite in a folder of its own, as single.conf has it.</summary>
internal sealed partial class NodeUnderTest : IAsyncDisposable
{
    private static readonly TimeSpan StartWithin = TimeSpan.FromSeconds(120);
    private static readonly TimeSpan StopWithin = TimeSpan.FromSeconds(120);
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);

    private const int MaxConnections = 256;

    private readonly string folder = Directory.CreateTempSubdirectory("dcron-bench-").FullName;
    private readonly int[] ports = FreePorts.Next(2);
    private readonly List<string> log;
    private Process? process;

    /// <param name="settings">As for <c>--set</c>.</param>
    public NodeUnderTest(IReadOnlyList<string> settings, List<string>? log = null)
    {
        (Settings, this.log) = (settings, log ?? []);
        var handler = new SocketsHttpHandler { MaxConnectionsPerServer = MaxConnections };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) => IsOwn(shown);
        Http = new HttpClient(handler) { BaseAddress = Endpoint, Timeout = TimeSpan.FromMinutes(5) };
    }

    public Uri Endpoint => new($"{(token is null ? "http" : "https")}://127.0.0.1:{ports[0]}/");

    /// <summary>Where other nodes reach it.</summary>
    public string Address => $"akka.tcp://dcron@127.0.0.1:{ports[1]}";

    public IReadOnlyList<string> Settings { get; }

    public HttpClient Http { get; }

    /// <summary>Null: it does not run.</summary>
    public int? ProcessId => process is { HasExited: false } running ? running.Id : null;

    public int RunningId => ProcessId ?? throw new BenchException($"the node ended with {process?.ExitCode}: {string.Join(" | ", Log.TakeLast(3))}");

    /// <summary>A file of the scenario's own.</summary>
    public string FileFor(string name) => Path.Combine(folder, name);

    public IReadOnlyList<string> Log
    {
        get { lock (log) return [.. log]; }
    }

    /// <summary>Size of the databases, in MiB.</summary>
    public double StoredMiB => Directory.EnumerateFiles(folder, "*.db*").Sum(f => new FileInfo(f).Length) / 1024.0 / 1024;

    /// <summary>Size of all files in the data directory, in MiB.</summary>
    public double DataMiB => new DirectoryInfo(folder).EnumerateFiles("*", SearchOption.AllDirectories).Sum(f => f.Exists ? f.Length : 0) / 1024.0 / 1024;

    /// <summary>Starts it, anew on the same data if it has run before; returns when it is ready, with the time that took.</summary>
    /// <param name="more">Settings of the scenario's own, as for <c>--set</c>.</param>
    public async Task<TimeSpan> StartAsync(params IReadOnlyList<string> more)
    {
        var since = TimeProvider.System.GetTimestamp();
        Begin(more);
        await UntilAsync("the node is ready", StartWithin, async () => (await Http.GetAsync("health/ready")).IsSuccessStatusCode);
        return TimeProvider.System.GetElapsedTime(since);
    }

    /// <summary>The same without waiting, for a node that has no HTTP to ask.</summary>
    public void Begin(IReadOnlyList<string> more)
    {
        var config = FileFor("node.conf") is var own && File.Exists(own) ? own : Path.Combine(AppContext.BaseDirectory, "hocon", "single.conf");
        process = Launch("dcrond.dll", ["--config", config, .. Options(more)]);
        Listen(process, Note);
    }

    /// <summary>With the settings and the log of this one, and a folder and ports of its own.</summary>
    public NodeUnderTest Another() => new(Settings, log);

    /// <summary>SIGTERM, and waits for the end.</summary>
    public async Task<TimeSpan> StopAsync()
    {
        var since = TimeProvider.System.GetTimestamp();
        using (var kill = Process.Start("kill", ["-TERM", $"{RunningId}"])) await kill.WaitForExitAsync();
        using var deadline = new CancellationTokenSource(StopWithin, TimeProvider.System);
        await process!.WaitForExitAsync(deadline.Token);
        return TimeProvider.System.GetElapsedTime(since);
    }

    /// <summary>kill -9: no word of farewell.</summary>
    public async Task KillAsync()
    {
        if (process is not { HasExited: false } running) return;
        running.Kill();
        await running.WaitForExitAsync();
    }

    /// <summary>Asks again and again until it is true; trouble with HTTP counts as false.</summary>
    public async Task UntilAsync(string what, TimeSpan within, Func<Task<bool>> isTrue)
    {
        var since = TimeProvider.System.GetTimestamp();
        while (TimeProvider.System.GetElapsedTime(since) < within)
        {
            _ = RunningId;
            try
            {
                if (await isTrue()) return;
            }
            catch (Exception e) when (e is HttpRequestException or SocketException)
            {
                // It does not listen yet.
            }

            await Task.Delay(Step, TimeProvider.System);
        }

        throw new BenchException($"after {within.TotalSeconds:0} s still not: {what}");
    }

    /// <summary>Starts a program, with its output redirected.</summary>
    public static Process Launch(string program, IEnumerable<string> arguments) => Process.Start(
        new ProcessStartInfo("dotnet", [Executable(program), .. arguments]) { UseShellExecute = false, RedirectStandardOutput = true, RedirectStandardError = true })!;

    /// <summary>As it was published, or where DCRON_PUBLISHED names no folder, as it lies beside this one. CI publishes no command line.</summary>
    public static string Executable(string program)
    {
        var beside = Path.Combine(AppContext.BaseDirectory, program);
        if (Environment.GetEnvironmentVariable("DCRON_PUBLISHED") is not { Length: > 0 } published) return beside;
        var path = Path.Combine(Path.GetFullPath(published), Path.GetFileNameWithoutExtension(program), program);
        return program == "dcron.dll" && !File.Exists(path) ? beside : path;
    }

    public static void Listen(Process process, Action<string> take)
    {
        process.OutputDataReceived += (_, e) => { if (e.Data is { } line) take(line); };
        process.ErrorDataReceived += (_, e) => { if (e.Data is { } line) take(line); };
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
    }

    public async ValueTask DisposeAsync()
    {
        // A shim outlives its node, and its commands would disturb the next measurement.
        var shims = ProcessId is { } running ? Measures.ShimsOf(running) : [];
        await KillAsync();
        foreach (var shim in shims)
        {
            using var kill = Process.Start(new ProcessStartInfo("kill", ["-KILL", $"{shim}"]) { UseShellExecute = false, RedirectStandardError = true })!;
            await kill.WaitForExitAsync();
        }

        process?.Dispose();
        Http.Dispose();
        Directory.Delete(folder, recursive: true);
    }

    private IEnumerable<string> Options(IReadOnlyList<string> more)
    {
        string[] all =
        [
            $"dcron.data-dir={folder}", $"dcron.http.port={ports[0]}", $"akka.remote.dot-netty.tcp.port={ports[1]}",
            "dcron.node.name=bench", "dcron.log.level=warning", "dcron.log.format=text",
            // A million executions are counted while the cores are busy.
            "dcron.client.timeout=60s", .. more, .. Settings,
        ];
        return all.SelectMany(s => new[] { "--set", s });
    }

    private void Note(string line)
    {
        lock (log) log.Add(line);
    }
}
