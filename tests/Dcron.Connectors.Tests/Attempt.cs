using System.Text.Json;
using Akka.Configuration;
using Dcron.Actors.Executor;
using Dcron.Actors.Settings;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Executions;
using Dcron.Core.Primitives;
using Dcron.Runners;
using Dcron.Runners.Attempts;
using Dcron.Runners.Output;

namespace Dcron.Connectors.Tests;

/// <summary>Runs a job's work with a node's real runners. The only available secret is <c>bus</c>.</summary>
internal sealed class Attempt
{
    public const string Password = "p@ss/word:1",
        Trace = "00-11111111111111111111111111111111-2222222222222222-01";

    private readonly OutputBuffer output = new();

    /// <param name="work">Serialized as the <c>work</c> field of the job document.</param>
    /// <param name="settings">HOCON settings under <c>dcron.executor</c>.</param>
    public Attempt(object work, string settings = "", KafkaConnector? kafka = null, CancellationToken stop = default)
    {
        Assert.Equal("", ParseJob(JsonSerializer.Serialize(work), out var job));
        var config = ConfigurationFactory
            .ParseString($"dcron.executor {{ {settings} }}")
            .WithFallback(DcronSettings.ReferenceConfig);
        var rules = NodeRules.Create(
            RunnerSettings.Read(config),
            name => name == "DCRON_SECRET_BUS" ? Password : null,
            Assert.Fail
        );
        var runners = RunnerSet.CreateWithAllRunners(
            rules,
            new GrpcConnector(),
            new NatsConnector(),
            new RabbitMqConnector(),
            kafka ?? new KafkaConnector()
        );
        Completion = runners
            .RunAsync(CreateRun(job!, output), stop)
            .AsTask()
            .WaitAsync(Patience, TimeProvider.System, CancellationToken.None);
    }

    public Task<RunEnd> Completion { get; }

    public string Output => output.ToText();

    public static Run CreateRun(JobDefinition job, OutputBuffer output)
    {
        var id = new AttemptId(
            ExecutionId.Scheduled(job.Name, new DateTimeOffset(2026, 11, 24, 7, 0, 0, TimeSpan.Zero)),
            "n1",
            1
        );
        var armed = new ArmedAttempt(
            id,
            id.Execution.Due,
            Trigger.Schedule,
            1,
            job.Work,
            null,
            job.KillGrace,
            job.History
        );
        return new Run(armed, "n1", output, TimeProvider.System) { TraceParent = Trace };
    }

    /// <returns>The validation problems, one per line.</returns>
    public static string ParseJob(string work, out JobDefinition? job)
    {
        JobDocument.TryRead(
            JsonElement.Parse($$"""{"schedule": "@daily", "work": {{work}} }"""),
            JobId.Parse("löhne"),
            out job,
            out var problems
        );
        return string.Join('\n', problems);
    }

    /// <returns>The attempt's output.</returns>
    public static async Task<string> AssertSucceedsAsync(object work, string settings = "")
    {
        var attempt = new Attempt(work, settings);
        var end = await attempt.Completion;
        Assert.True(end.Outcome == Outcome.Succeeded, end.Reason);
        return attempt.Output;
    }

    public static async Task AssertFailsAsync(object work, string reason, string settings = "")
    {
        var end = await new Attempt(work, settings).Completion;
        Assert.True(
            end.Outcome == Outcome.Failed && end.Reason.Contains(reason, StringComparison.Ordinal),
            end.ToString()
        );
    }

    public static async Task AssertStopsAsync(object work, Func<Attempt, bool> when)
    {
        using var stop = new CancellationTokenSource();
        var attempt = new Attempt(work, stop: stop.Token);
        await UntilAsync(() => when(attempt) || attempt.Completion.IsCompleted, () => attempt.Output);
        await stop.CancelAsync();
        Assert.Equal(RunEnd.Failed("stopped before the server had confirmed"), await attempt.Completion);
    }

    public static Task UntilAsync(Func<bool> condition, Func<string> seen) =>
        UntilAsync(() => Task.FromResult(condition()), seen);

    public static Task UntilAsync(Func<Task<bool>> condition, Func<string> seen) =>
        Until.TrueAsync("the expected state", condition, seen);
}
