using System.Text.Json;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>One real node with <c>single.conf</c> and its own data directory, and helpers that run the CLI against
/// it.</summary>
public sealed class OneNode : IAsyncLifetime
{
    public const string Name = "only";

    /// <summary>Sets the client timeout to the product's default, for specs that wait for a request to time
    /// out.</summary>
    public const string DefaultTimeoutSetting = "dcron.client.timeout=10s";

    // This timeout is long enough for a busy machine, but stays below the CLI's own timeout of 30 s.
    private const string LongTimeoutSetting = "dcron.client.timeout=25s";

    private readonly string[] settings;
    private TestNode? process;

    public OneNode()
        : this([]) { }

    /// <param name="settings">Settings in <c>--set</c> syntax.</param>
    internal OneNode(params string[] settings) => this.settings = settings;

    internal bool IsInProcess { get; init; }

    internal string ConfigFile { get; init; } = "single.conf";

    /// <summary>Environment variables for the node, in addition to those that it inherits.</summary>
    internal Dictionary<string, string> Environment { get; } = [];

    /// <summary>Whether to run <c>dcron</c> as a separate process, to test the executable. Running it in the test
    /// process is much faster.</summary>
    internal bool StartsCliProcess { get; set; }

    public string Directory { get; } = System.IO.Directory.CreateTempSubdirectory("dcron-one-").FullName;

    public TestNode Process => process ?? throw new InvalidOperationException("The node has not been started.");

    public HttpClient Http => Process.Http;

    public static Task<OneNode> StartAsync(params string[] settings) => StartAsync(new OneNode(settings));

    public static Task<OneNode> StartInProcessAsync(params string[] settings) =>
        StartAsync(new OneNode(settings) { IsInProcess = true });

    private static async Task<OneNode> StartAsync(OneNode node)
    {
        try
        {
            await node.InitializeAsync();
            return node;
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    public async ValueTask InitializeAsync()
    {
        var ports = FreePorts.Next(2);
        process = TestNode.Start(
            IsInProcess ? InProcessNode.FromCommand : TestNode.AsProcess,
            Name,
            ports[0],
            ports[1],
            Path.Combine(Directory, "data"),
            [LongTimeoutSetting, .. settings],
            Environment,
            TestNode.ConfigPath(ConfigFile)
        );
        await process.UntilReadyAsync();
    }

    /// <summary>Runs <c>dcron</c> against this node, and expects it to succeed.</summary>
    public async Task<ProgramRun> DcronAsync(params string[] arguments)
    {
        var run = await TryDcronAsync(arguments);
        Assert.True(
            run.ExitCode == 0,
            $"dcron {string.Join(' ', arguments)} ended with {run.ExitCode}: {run.Error}\n{Process.Log}"
        );
        return run;
    }

    public Task<ProgramRun> TryDcronAsync(params string[] arguments) => DcronWithInputAsync("", arguments);

    public async Task<ProgramRun> DcronWithInputAsync(string input, params string[] arguments)
    {
        var endpoint = Process.Http.BaseAddress!.ToString();
        if (StartsCliProcess)
            return await ProgramRun.RunDcronAsync(endpoint, input, arguments);
        var run = await CliRun.RunAsync(arguments, input, endpoint, terminal =>
            terminal with
            {
                Clock = new UtcClock(),
            }
        );
        return new ProgramRun(run.ExitCode, run.Out, run.Error);
    }

    /// <summary>Runs the job through the CLI, and waits for the execution to finish.</summary>
    public async Task<JsonElement> RunJobAsync(string job)
    {
        var id = (await DcronAsync("job", "run", job)).Out.Trim();
        return await WaitForResultAsync(id);
    }

    /// <summary>Waits until the execution has an outcome and its history is written, and returns it from the
    /// API.</summary>
    public async Task<JsonElement> WaitForResultAsync(string execution)
    {
        JsonElement shown = default;
        await UntilAsync($"execution {execution} has ended", async () =>
        {
            shown = await Process.GetAsync($"/api/executions/{execution}");
            return shown.GetProperty("outcome").ValueKind != JsonValueKind.Null
                && shown
                    .GetProperty("attempts")
                    .EnumerateArray()
                    .All(a => a.GetProperty("state").GetString() == "ended");
        });
        return shown;
    }

    public Task UntilAsync(string phase, Func<Task<bool>> condition) =>
        Until.TrueAsync(phase, condition, () => Process.Log);

    public Task UntilAsync(string phase, Func<bool> condition) => Until.TrueAsync(phase, condition, () => Process.Log);

    public async ValueTask DisposeAsync()
    {
        if (process is not null)
            await process.DisposeAsync();
        await Folders.DeleteAsync(Directory);
    }

    private sealed class UtcClock : TimeProvider
    {
        public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;
    }
}
