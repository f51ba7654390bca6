using System.Text.Json;
using System.Text.Json.Nodes;

namespace Dcron.SystemTests.Adoption;

/// <summary>Runs shell jobs once each through the command line, and reads their executions by the job's name.</summary>
/// <param name="dcron">Runs the CLI with a command line and standard input.</param>
internal sealed class JobDriver(Func<string, string, Task<CliRun>> dcron, Func<string> logs)
{
    private const int Unreachable = 3;

    private readonly Dictionary<string, string> executions = [];

    /// <summary>Creates a driver that calls a node's API without authentication.</summary>
    public static JobDriver ForNode(Func<TestNode> getNode, Func<string> logs) =>
        new(
            (line, input) =>
                CliRun.RunAsync(line.Split(' '), input, $"{getNode().Http.BaseAddress}", terminal =>
                    terminal with
                    {
                        Clock = TimeProvider.System,
                    }
                ),
            logs
        );

    public string GetExecutionId(string job) => executions[job];

    /// <summary>Runs a CLI command, retrying while there is no scheduler or the scheduler does not know a new executor
    /// yet.</summary>
    public async Task<CliRun> TryDcronAsync(string line, string input = "")
    {
        CliRun? run = null;
        await UntilAsync($"an answer to '{line}'", async () =>
            (run = await dcron(line, input)).ExitCode != Unreachable
            && !run.Error.Contains("no eligible node", StringComparison.Ordinal)
        );
        return run!;
    }

    public async Task<string> DcronAsync(string line, string input = "") =>
        TestMachine.AssertSucceeded(await TryDcronAsync(line, input));

    /// <param name="fields">Further fields of the job. Without <c>schedule</c> and <c>after</c> it only runs
    /// manually.</param>
    public Task ApplyAsync(string job, string command, object? fields = null)
    {
        var document = JsonSerializer.SerializeToNode(fields ?? new { })!.AsObject();
        document["name"] = job;
        document["work"] ??= new JsonObject();
        document["work"]!["kind"] = "shell";
        document["work"]!["command"] = command;
        if (!document.ContainsKey("after"))
            document["schedule"] ??= "@manually";
        return DcronAsync("job apply -f -", document.ToJsonString());
    }

    public async Task RunAsync(string job, string command, object? fields = null)
    {
        await ApplyAsync(job, command, fields);
        await RunAgainAsync(job, job);
    }

    /// <param name="alias">The name under which this execution is looked up, instead of the job's name.</param>
    public async Task RunAgainAsync(string job, string alias) =>
        executions[alias] = (await DcronAsync($"job run {job} --key {alias}")).Trim();

    public async Task<JsonNode> GetExecutionAsync(string job) =>
        JsonNode.Parse(await DcronAsync($"execution show {GetExecutionId(job)} -o json"))!;

    public async Task<JsonNode> UntilAttemptAsync(string job, string what, Func<JsonNode, bool> holds)
    {
        JsonNode? attempt = null;
        await Until.TrueAsync(
            $"{job} {what}",
            async () =>
                (attempt = (await GetExecutionAsync(job))["attempts"]!.AsArray().FirstOrDefault()) is { } one
                && holds(one),
            () => $"{attempt}\n{logs()}"
        );
        return attempt!;
    }

    /// <summary>Waits until the scheduler knows that the jobs have started.</summary>
    public async Task UntilStartedAsync(params string[] jobs)
    {
        foreach (var job in jobs)
            await UntilAttemptAsync(job, "has started", attempt => attempt["startedAt"] is not null);
    }

    /// <summary>Returns the execution once it has an outcome and its attempts have ended.</summary>
    public async Task<JsonNode> UntilEndedAsync(string job)
    {
        JsonNode? execution = null;
        await UntilAsync($"{job} has ended", async () =>
            (execution = await GetExecutionAsync(job))["outcome"] is not null
            && execution["attempts"]!.AsArray().All(one => $"{one!["state"]}" == "ended")
        );
        return execution!;
    }

    /// <summary>
    /// Waits for the outcome and then for the output, which may reach the history later, and asserts both.
    /// </summary>
    /// <param name="attempts">The expected attempts, each as outcome, exit code and output, separated by
    /// spaces.</param>
    public async Task AssertAttemptsAsync(string job, params string[] attempts)
    {
        var execution = await UntilEndedAsync(job);
        Assert.True(attempts[^1].Split(' ')[0] == $"{execution["outcome"]}", $"{execution}\n{logs()}");
        await UntilAsync($"the history has {job}", async () =>
            (execution = await GetExecutionAsync(job))["attempts"]!.AsArray().All(one => one!["output"] is not null)
        );
        Assert.Equal(
            attempts,
            execution["attempts"]!.AsArray().Select(one => $"{one!["outcome"]} {one["exitCode"]} {one["output"]}")
        );
    }

    public Task UntilAsync(string what, Func<Task<bool>> holds) => Until.TrueAsync(what, holds, logs);

    public Task UntilLoggedAsync(TestNode node, string text, int times = 1) =>
        Until.TrueAsync($"{node.Name} logs '{text}'", () => node.Log.Split(text).Length > times, logs);
}
