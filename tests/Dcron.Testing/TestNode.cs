using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Dcron.Testing.Processes;

namespace Dcron.Testing;

/// <summary>One real dcrond on loopback. It runs as a separate process unless it is started with <c>InProcessNode</c>,
/// which is much cheaper and suffices if the node needs no kill, signals, shim, variables or metrics of its
/// own.</summary>
public sealed class TestNode : IAsyncDisposable
{
    /// <summary>Tolerates long heartbeat pauses, so that a node starved of CPU is not downed. This is the default for
    /// test nodes. A crash is still detected at once by the node's closed port.</summary>
    public const string ToleratesPauses = "akka.cluster.failure-detector.acceptable-heartbeat-pause=2m";

    /// <summary>Sets the acceptable heartbeat pause to the product's default, for specs that test failure
    /// detection.</summary>
    public const string DetectsPauses = "akka.cluster.failure-detector.acceptable-heartbeat-pause=3s";

    private readonly Command command;
    private Func<Command, INodeRun> start;
    private string earlierLog = "";

    /// <summary>Starts this command, which may be another release or build of dcrond. The static methods start the one
    /// under test.</summary>
    public TestNode(string name, HttpClient http, Command command, Func<Command, INodeRun>? start = null)
    {
        Dictionary<string, string?> variables = new()
        {
            // Jobs inherit the node's environment, so remove the variables of the test harness.
            ["DCRON_PUBLISHED"] = null,
            ["DCRON_PACKED"] = null,
            ["DCRON_TEST_CACHE"] = null,
            [TestShims.Variable] = Shims.Value,
            // This variable makes the browser's console show errors of the web UI in full.
            ["ASPNETCORE_DETAILEDERRORS"] = "true",
        };
        foreach (var (key, value) in command.Variables)
            variables[key] = value;
        Name = name;
        Http = http;
        this.command = command with { Variables = variables };
        Http.Timeout = TimeSpan.FromSeconds(90);
        this.start = start ?? AsProcess;
        Run = this.start(this.command);
    }

    public INodeRun Run { get; private set; }

    public string Name { get; }

    public int Port { get; private init; }

    public HttpClient Http { get; }

    public string Log => earlierLog + Run.CombinedOutput;

    /// <summary>The shims of the current and all earlier runs of this node.</summary>
    public TestShims Shims { get; } = new();

    public int Id => Process.Id;

    public bool HasExited => Run.HasEnded;

    private RunningCommand Process =>
        Run as RunningCommand ?? throw new InvalidOperationException($"{Name} runs inside the test's process.");

    public static INodeRun AsProcess(Command command) => command.Start();

    /// <param name="settings">Values for <c>--set</c>.</param>
    public static TestNode Start(
        string name,
        int port,
        int httpPort,
        string dataDir,
        IEnumerable<string> settings,
        params string[] configs
    ) => Start(AsProcess, name, port, httpPort, dataDir, settings, configs);

    /// <param name="settings">Values for <c>--set</c>.</param>
    public static TestNode Start(
        Func<Command, INodeRun> start,
        string name,
        int port,
        int httpPort,
        string dataDir,
        IEnumerable<string> settings,
        params string[] configs
    ) => Start(start, name, port, httpPort, dataDir, settings, new Dictionary<string, string>(), configs);

    /// <param name="settings">Values for <c>--set</c>.</param>
    /// <param name="environment">Variables to add to the inherited environment.</param>
    public static TestNode Start(
        Func<Command, INodeRun> start,
        string name,
        int port,
        int httpPort,
        string dataDir,
        IEnumerable<string> settings,
        IReadOnlyDictionary<string, string> environment,
        params string[] configs
    )
    {
        string[] own =
        [
            $"dcron.node.name={name}",
            $"akka.remote.dot-netty.tcp.port={port}",
            $"dcron.http.port={httpPort}",
            $"dcron.data-dir={dataDir}",
            "dcron.log.format=text",
            ToleratesPauses,
        ];
        string[] arguments =
        [
            .. configs.SelectMany(c => new[] { "--config", c }),
            .. own.Concat(settings).SelectMany(s => new[] { "--set", s }),
        ];
        var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{httpPort}") };
        return new TestNode(name, http, CreateCommand(["dotnet", Program, .. arguments], environment), start)
        {
            Port = port,
        };
    }

    /// <summary>
    /// Starts a node from the node.conf that <c>init</c> or <c>join</c> wrote, on the address configured there.
    /// </summary>
    /// <param name="wrapper">A wrapper command that runs dcrond.</param>
    public static TestNode StartFromNodeConf(string name, string dataDir, HttpClient http, params string[] wrapper) =>
        new(
            name,
            http,
            CreateCommand([
                .. wrapper,
                "dotnet",
                Program,
                "--config",
                Path.Combine(dataDir, "node.conf"),
                "--set",
                "dcron.log.format=text",
            ])
        );

    /// <summary>Starts a node with exactly these arguments.</summary>
    public static TestNode StartWith(
        string name,
        HttpClient http,
        string[] arguments,
        IReadOnlyDictionary<string, string> environment
    ) => new(name, http, CreateCommand(["dotnet", Program, .. arguments], environment));

    public static string Program => Path.Combine(InstallDirectory, "dcrond.dll");

    // To test another release, set DCRON_PUBLISHED to the output directory of ./build.sh publish.
    private static string InstallDirectory =>
        Environment.GetEnvironmentVariable("DCRON_PUBLISHED") is { Length: > 0 } published
            ? Path.Combine(published, "dcrond")
            : AppContext.BaseDirectory;

    public static string ConfigPath(string name) => Path.Combine(InstallDirectory, "hocon", name);

    public Task UntilReadyAsync() =>
        Until.TrueAsync(
            $"{Name} is ready",
            async () =>
            {
                if (Run.HasEnded)
                    throw new InvalidOperationException($"{Name} ended with {Run.ExitCode}:\n{Log}");
                using var answer = await Http.GetAsync("/health/ready");
                return answer.IsSuccessStatusCode;
            },
            () => Log
        );

    /// <summary>Waits until the current process has logged this text, and fails as soon as it has ended without
    /// it.</summary>
    public Task UntilLoggedAsync(string text) => Process.WaitForOutputAsync(text);

    public Task UntilResponseContainsAsync(string path, string text) =>
        Until.SeenAsync(
            $"{path} of {Name} contains {text}",
            () => Http.GetStringAsync(path),
            answer => answer.Contains(text, StringComparison.Ordinal)
        );

    /// <summary>Sends SIGKILL. The shim and the commands keep running, as after a real crash.</summary>
    public Task KillAsync() => Process.KillAsync();

    /// <param name="name">A signal name, such as <c>STOP</c>.</param>
    public Task SignalAsync(string name) => Process.SignalAsync(name);

    /// <summary>Sends the signal, and returns the exit code.</summary>
    public async Task<int> TerminateAsync(string signal = "TERM") => (await Run.StopAsync(signal)).ExitCode;

    /// <summary>Waits for the node to exit by itself.</summary>
    public async Task<int> ExitCodeAsync() => (await Run.WaitForExitAsync()).ExitCode;

    /// <summary>Starts the node again with the same settings.</summary>
    /// <param name="launcher">How to launch the node. Null to launch it as before.</param>
    public void Restart(Func<Command, INodeRun>? launcher = null)
    {
        start = launcher ?? start;
        earlierLog = Log;
        Run = start(command);
    }

    /// <summary>Shuts the node down gracefully, restarts it and waits until it is ready.</summary>
    public async Task RestartAsync()
    {
        Assert.True(await TerminateAsync() == 0, Log);
        Restart();
        await UntilReadyAsync();
    }

    public async Task<JsonElement> GetAsync(string path)
    {
        using var answer = await SendWithRetryAsync(() => Http.GetAsync(path));
        if (!answer.IsSuccessStatusCode)
            throw new HttpRequestException(
                $"{Name}: GET {path}: {(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync()}\n{Log}",
                null,
                answer.StatusCode
            );
        return await answer.Content.ReadFromJsonAsync<JsonElement>();
    }

    public async Task PutJobAsync(string name, object document)
    {
        using var answer = await SendWithRetryAsync(() => Http.PutAsJsonAsync($"/api/jobs/{name}", document));
        if (!answer.IsSuccessStatusCode)
            throw new InvalidOperationException(
                $"PUT {name}: {(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync()}"
            );
    }

    public async ValueTask DisposeAsync()
    {
        // Also kill the node's jobs, which would outlive it and may sleep for a long time.
        await Run.DisposeAsync();
        await Shims.DisposeAsync();
        Http.Dispose();
    }

    // Retries on 503, which a node on a busy machine may return.
    private static async Task<HttpResponseMessage> SendWithRetryAsync(Func<Task<HttpResponseMessage>> send)
    {
        var since = TimeProvider.System.GetTimestamp();
        while (true)
        {
            var answer = await send();
            if (
                answer.StatusCode != HttpStatusCode.ServiceUnavailable
                || TimeProvider.System.GetElapsedTime(since) > Until.Patience
            )
                return answer;
            answer.Dispose();
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System);
        }
    }

    private static Command CreateCommand(string[] line, IReadOnlyDictionary<string, string>? environment = null) =>
        new(line[0], line[1..])
        {
            Folder = Environment.CurrentDirectory,
            Variables = environment?.ToDictionary(variable => variable.Key, string? (variable) => variable.Value) ?? [],
        };
}
