using System.Diagnostics;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Dcron.Core.Trust;

namespace Dcron.Benchmarks;

/// <summary>A real dcrond process on loopback, configured by single.conf, with SQLite in a temporary
/// directory.</summary>
internal sealed class NodeUnderTest : IAsyncDisposable
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(120);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(120);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private const int MaxConnections = 256;

    private readonly string directory = Directory.CreateTempSubdirectory("dcron-bench-").FullName;
    private readonly int[] ports = FreePorts.Next(2);
    private readonly List<string> log;
    private Process? process;
    private Token? token;

    /// <param name="settings">Node settings in the format of <c>--set</c>.</param>
    public NodeUnderTest(DcronBuild build, IReadOnlyList<string> settings, List<string>? log = null)
    {
        Build = build;
        Settings = settings;
        this.log = log ?? [];
        var handler = new SocketsHttpHandler { MaxConnectionsPerServer = MaxConnections };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, _, _) =>
            IsClusterCertificate(certificate);
        Http = new HttpClient(handler) { BaseAddress = Endpoint, Timeout = TimeSpan.FromMinutes(5) };
    }

    public Uri Endpoint => new($"{(token is null ? "http" : "https")}://127.0.0.1:{ports[0]}/");

    /// <summary>The Akka address that other nodes connect to.</summary>
    public string Address => $"akka.tcp://dcron@127.0.0.1:{ports[1]}";

    public DcronBuild Build { get; }

    public IReadOnlyList<string> Settings { get; }

    public HttpClient Http { get; }

    /// <summary>Null if the node is not running.</summary>
    public int? ProcessId => process is { HasExited: false } running ? running.Id : null;

    public int RunningProcessId =>
        ProcessId
        ?? throw new BenchException($"the node ended with {process?.ExitCode}: {string.Join(" | ", Log.TakeLast(3))}");

    /// <summary>Returns a path in the node's temporary directory.</summary>
    public string GetFilePath(string name) => Path.Combine(directory, name);

    public IReadOnlyList<string> Log
    {
        get
        {
            lock (log)
                return [.. log];
        }
    }

    /// <summary>Size of the databases, in MiB.</summary>
    public double StoredMiB =>
        Directory.EnumerateFiles(directory, "*.db*").Sum(f => new FileInfo(f).Length) / 1024.0 / 1024;

    /// <summary>Size of all files in the data directory, in MiB.</summary>
    public double DataMiB =>
        new DirectoryInfo(directory).EnumerateFiles("*", SearchOption.AllDirectories).Sum(f => f.Exists ? f.Length : 0)
        / 1024.0
        / 1024;

    /// <summary>Runs <c>dcrond init</c> before the first start, and gives <see cref="Http"/> the administrator's
    /// token.</summary>
    public async Task InitAsync(IReadOnlyList<string> extraSettings)
    {
        var words = await RunProgramAsync(
            "dcrond.dll",
            ["init", "--address", "127.0.0.1", .. BuildSetArguments(extraSettings)]
        );
        if (!words.Any(word => Token.TryParse(word, out token, out _)))
            throw new BenchException("dcrond init printed no token");
        UseToken(token!);
    }

    /// <summary>Joins the node to a cluster before its first start, and shares the administrator's token.</summary>
    public async Task JoinAsync(NodeUnderTest first, IReadOnlyList<string> extraSettings, string roles = "executor")
    {
        UseToken(first.token!);
        var line = await first.RunProgramAsync("dcron.dll", ["node", "invite", "--roles", roles]);
        await RunProgramAsync(
            "dcrond.dll",
            [.. line.SkipWhile(word => word != "dcrond").Skip(1).Take(3), .. BuildSetArguments(extraSettings)]
        );
    }

    /// <summary>
    /// Starts the node, reusing the data of any earlier run, and returns how long it took to become ready.
    /// </summary>
    /// <param name="extraSettings">Scenario-specific settings in the format of <c>--set</c>.</param>
    public async Task<TimeSpan> StartAsync(params IReadOnlyList<string> extraSettings)
    {
        var since = TimeProvider.System.GetTimestamp();
        StartWithoutWaiting(extraSettings);
        await UntilAsync("the node is ready", StartTimeout, async () =>
            (await Http.GetAsync("health/ready")).IsSuccessStatusCode
        );
        return TimeProvider.System.GetElapsedTime(since);
    }

    /// <summary>Starts the node without waiting for readiness, for nodes that have no HTTP API.</summary>
    public void StartWithoutWaiting(IReadOnlyList<string> extraSettings)
    {
        var config =
            GetFilePath("node.conf") is var own && File.Exists(own)
                ? own
                : Path.Combine(Path.GetDirectoryName(Build.FindProgram("dcrond.dll"))!, "hocon", "single.conf");
        process = Launch("dcrond.dll", ["--config", config, .. BuildSetArguments(extraSettings)]);
        CaptureOutput(process, AppendToLog);
    }

    /// <summary>Creates a node that shares this node's build, settings and log.</summary>
    public NodeUnderTest CreateSibling() => new(Build, Settings, log);

    /// <summary>Sends SIGTERM, and returns how long the node took to exit.</summary>
    public async Task<TimeSpan> StopAsync()
    {
        var since = TimeProvider.System.GetTimestamp();
        _ = RunningProcessId;
        await SignalAsync("TERM");
        using var deadline = new CancellationTokenSource(StopTimeout, TimeProvider.System);
        await process!.WaitForExitAsync(deadline.Token);
        return TimeProvider.System.GetElapsedTime(since);
    }

    /// <summary>Does nothing if the node is not running.</summary>
    public async Task SignalAsync(string signal)
    {
        if (ProcessId is not { } running)
            return;
        using var kill = Process.Start("kill", [$"-{signal}", $"{running}"]);
        await kill.WaitForExitAsync();
    }

    /// <summary>Kills the node with SIGKILL, without a graceful shutdown.</summary>
    public async Task KillAsync()
    {
        if (process is not { HasExited: false } running)
            return;
        running.Kill();
        await running.WaitForExitAsync();
    }

    /// <summary>Polls until the condition is true. HTTP errors count as false.</summary>
    public async Task UntilAsync(string what, TimeSpan within, Func<Task<bool>> isTrue)
    {
        var since = TimeProvider.System.GetTimestamp();
        while (TimeProvider.System.GetElapsedTime(since) < within)
        {
            _ = RunningProcessId;
            try
            {
                if (await isTrue())
                    return;
            }
            catch (Exception e) when (e is HttpRequestException or SocketException)
            {
                // The node is not listening yet.
            }

            await Task.Delay(PollInterval, TimeProvider.System);
        }

        throw new BenchException($"after {within.TotalSeconds:0} s still not: {what}");
    }

    /// <summary>Runs the CLI under script(1), because it prints other views to a pipe.</summary>
    public Task RunOnTerminalAsync(string arguments)
    {
        var command = $"dotnet '{Build.FindProgram("dcron.dll")}' {arguments}";
        var start = new ProcessStartInfo("script", ["--quiet", "--return", "--command", command, "/dev/null"])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        return RunToEndAsync(start, $"dcron {arguments}");
    }

    /// <inheritdoc cref="CpuShare"/>
    public bool HasOwnCpuShare { get; set; }

    /// <summary>Starts a program, with its output redirected.</summary>
    public Process Launch(string program, IEnumerable<string> arguments) =>
        CpuShare.Start(CreateStartInfo(program, arguments), HasOwnCpuShare);

    public static void CaptureOutput(Process process, Action<string> onLine)
    {
        process.OutputDataReceived += HandleLine;
        process.ErrorDataReceived += HandleLine;
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();

        void HandleLine(object sender, DataReceivedEventArgs e)
        {
            if (e.Data is { } line)
                onLine(line);
        }
    }

    public async ValueTask DisposeAsync()
    {
        // Kill the node's shims too. A shim outlives its node, and its commands would disturb the next measurement.
        var shims = ProcessId is { } running ? ProcessStats.FindShims(running) : [];
        await KillAsync();
        foreach (var shim in shims)
        {
            using var kill = Process.Start(
                new ProcessStartInfo("kill", ["-KILL", $"{shim}"])
                {
                    UseShellExecute = false,
                    RedirectStandardError = true,
                }
            )!;
            await kill.WaitForExitAsync();
        }

        process?.Dispose();
        Http.Dispose();
        Directory.Delete(directory, recursive: true);
    }

    private void UseToken(Token administrator)
    {
        token = administrator;
        Http.BaseAddress = Endpoint;
        Http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", administrator.Text);
    }

    private bool IsClusterCertificate(X509Certificate? certificate) =>
        certificate is X509Certificate2 own
        && CertificateChains.ValidateByFingerprint(own, token!.Fingerprint!, [], now: null) is null;

    // Returns the words that the program prints. The environment isolates it from the user's own contexts and cluster.
    private Task<string[]> RunProgramAsync(string program, string[] arguments) =>
        RunToEndAsync(CreateStartInfo(program, arguments), $"{program} {arguments[0]}");

    private async Task<string[]> RunToEndAsync(ProcessStartInfo start, string name)
    {
        start.Environment["XDG_CONFIG_HOME"] = directory;
        start.Environment["DCRON_ENDPOINT"] = $"{Endpoint}";
        start.Environment["DCRON_TOKEN"] = token?.Text;
        using var run = Process.Start(start)!;
        var output = await Task.WhenAll(run.StandardOutput.ReadToEndAsync(), run.StandardError.ReadToEndAsync());
        await run.WaitForExitAsync();
        return run.ExitCode == 0
            ? output[0].Split(' ', '\n')
            : throw new BenchException($"{name} ended with {run.ExitCode}: {output[output[1].Length > 0 ? 1 : 0]}");
    }

    private ProcessStartInfo CreateStartInfo(string program, IEnumerable<string> arguments) =>
        new("dotnet", [Build.FindProgram(program), .. arguments])
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };

    private IEnumerable<string> BuildSetArguments(IReadOnlyList<string> extraSettings)
    {
        string[] all =
        [
            $"dcron.data-dir={directory}",
            $"dcron.http.port={ports[0]}",
            $"akka.remote.dot-netty.tcp.port={ports[1]}",
            "dcron.node.name=bench",
            "dcron.log.level=warning",
            "dcron.log.format=text",
            // The timeout is long, because the node may have to count a million executions while all cores are busy.
            "dcron.client.timeout=60s",
            .. extraSettings,
            .. Settings,
        ];
        return all.SelectMany(s => new[] { "--set", s });
    }

    private void AppendToLog(string line)
    {
        lock (log)
            log.Add(line);
    }
}
