using System.Collections.Immutable;
using System.Text;
using Dcron.Actors.Protocol;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Api.Tests;

public sealed class RunsApiSpec : ApiSpec
{
    private static readonly ExecutionId OpenExecutionId = ExecutionId.Parse("backup.20261124T070000Z");

    [Fact]
    public async Task Accepts_environment_arguments_and_force()
    {
        await Host.PutJobAsync("backup", Backup);

        var answer = await Host.SendAsync(
            HttpMethod.Post,
            "/api/jobs/backup/run",
            """{"environment":{"LEVEL":"debug","A":null},"arguments":["--full",""],"force":true}"""
        );

        Assert.Equal(202, answer.Status);
        var run = Assert.IsType<JobCommand.Run>(Client.Commands.Last());
        Assert.True(run.Force);
        Assert.Equal(
            new RunOverrides(ImmutableSortedDictionary<string, string>.Empty.Add("LEVEL", "debug"), ["--full", ""]),
            run.Overrides
        );
    }

    // A request that names an earlier rerun is resolved to the original execution, because dependent jobs know only the
    // original ID.
    [Theory]
    [InlineData("backup.20261124T070000Z")]
    [InlineData("backup.20261124T070000Z.m1")]
    public async Task A_rerun_replaces_the_original_execution_of_the_due_time(string replaced)
    {
        await Host.PutJobAsync("backup", Backup);
        var again = OpenExecutionId with { Suffix = "m1" };
        Client.Executions[again] = new ExecutionView(again, Trigger.Backfill, 1, [])
        {
            Outcome = Outcome.Failed,
            Request = RunRequest.None with { InPlaceOf = OpenExecutionId.Suffix },
        };

        var answer = await Host.SendAsync(
            HttpMethod.Post,
            "/api/jobs/backup/run",
            $$"""{"inPlaceOf":"{{replaced}}"}"""
        );

        Assert.Equal(
            (202, OpenExecutionId),
            (answer.Status, Assert.IsType<JobCommand.Run>(Client.Commands.Last()).InPlaceOf)
        );
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"environment":{},"arguments":[],"force":false}""")]
    [InlineData("""{"environment":null}""")]
    public async Task Runs_the_job_without_overrides_when_the_request_has_none(string body)
    {
        await Host.PutJobAsync("backup", Backup);
        Assert.Equal(202, (await Host.SendAsync(HttpMethod.Post, "/api/jobs/backup/run", body)).Status);

        Assert.True(Assert.IsType<JobCommand.Run>(Client.Commands.Last()) is { Force: false, Overrides.IsEmpty: true });
    }

    [Theory]
    [InlineData("""{"enviroment":{}}""", "enviroment")]
    [InlineData("""{"force":"yes"}""", "force")]
    [InlineData("""{"inPlaceOf":"yesterday"}""", "inPlaceOf")]
    [InlineData("""{"environment":{"DCRON_JOB":"x"}}""", "environment.DCRON_JOB")]
    [InlineData("""{"environment":{"A=B":"x"}}""", "environment.A=B")]
    [InlineData("""{"arguments":"--full"}""", "arguments")]
    [InlineData("""{"arguments":[1]}""", "arguments[0]")]
    public async Task Rejects_an_invalid_run_request_and_names_the_field(string body, string field) =>
        (await Host.SendAsync(HttpMethod.Post, "/api/jobs/backup/run", body)).AssertField(field);

    [Fact]
    public async Task The_idempotency_key_determines_the_execution_id()
    {
        await Host.PutJobAsync("backup", Backup);
        foreach (
            var key in (string[])
                ["0b6a3c1e-7d1f-4c88-9c0a-000000000001", "\"0b6a3c1e-7d1f-4c88-9c0a-000000000001\"", "x"]
        )
            Assert.Equal(202, (await RunWithKeyAsync(key)).Status);

        var suffixes = Client.Commands.OfType<JobCommand.Run>().Select(r => r.Suffix).ToList();
        Assert.Equal(suffixes[0], suffixes[1]);
        Assert.NotEqual(suffixes[0], suffixes[2]);
        Assert.All(suffixes, s => Assert.Matches("^k[0-9a-f]{24}$", s));
    }

    [Theory]
    [InlineData("")]
    [InlineData("a\tb")]
    [InlineData("256")]
    public async Task Rejects_an_invalid_idempotency_key(string key) =>
        (await RunWithKeyAsync(key == "256" ? new string('a', 256) : key)).AssertProblem(400, "bad-request");

    [Fact]
    public async Task Reports_a_run_with_an_idempotency_key_as_safe_to_retry()
    {
        Client.Fault = new SchedulerUnavailableException("No scheduler answered. It is safe to repeat it.");

        Assert.Contains("safe to repeat", (await RunWithKeyAsync("k")).AssertProblem(503, "scheduler-unavailable"));
    }

    [Theory]
    [InlineData(null, "killed")]
    [InlineData("""{"reason":"it hangs"}""", "killed: it hangs")]
    [InlineData("""{"by":"ada"}""", "killed by ada")]
    [InlineData("""{"by":"ada","reason":"it hangs"}""", "killed by ada: it hangs")]
    public async Task Kills_an_unfinished_execution_and_returns_its_nodes(string? body, string reason)
    {
        StoreExecution(outcome: null);

        var answer = await Host.SendAsync(HttpMethod.Post, $"/api/executions/{OpenExecutionId}/kill", body);

        Assert.Equal(
            (202, """{"executionId":"backup.20261124T070000Z","nodes":["n1"]}"""),
            (answer.Status, answer.Text)
        );
        Assert.Equal(new JobCommand.Kill(OpenExecutionId, reason), Client.Commands.Last());
    }

    [Fact]
    public async Task Kill_returns_404_for_an_unknown_execution_and_409_for_a_finished_one()
    {
        (await Host.SendAsync(HttpMethod.Post, $"/api/executions/{OpenExecutionId}/kill")).AssertProblem(
            404,
            "execution-not-found"
        );
        StoreExecution(Outcome.Succeeded);

        Assert.Contains(
            "ended already, as Succeeded",
            (await Host.SendAsync(HttpMethod.Post, $"/api/executions/{OpenExecutionId}/kill")).AssertProblem(
                409,
                "refused"
            )
        );
    }

    [Fact]
    public async Task Refuses_a_reason_of_several_lines() =>
        (
            await Host.SendAsync(HttpMethod.Post, $"/api/executions/{OpenExecutionId}/kill", """{"reason":"a\nb"}""")
        ).AssertField("reason");

    [Fact]
    public async Task Shows_the_overrides_of_an_unfinished_run()
    {
        StoreExecution(outcome: null);
        Client.Executions[OpenExecutionId] = Client.Executions[OpenExecutionId] with
        {
            Request = new RunRequest(
                true,
                new RunOverrides(ImmutableSortedDictionary<string, string>.Empty.Add("A", "b"), ["c"])
            ),
        };

        var json = (await Host.GetAsync($"/api/executions/{OpenExecutionId}")).Json;

        Assert.True(json.GetProperty("forced").GetBoolean());
        Assert.Equal("b", json.GetProperty("environment").GetProperty("A").GetString());
        Assert.Equal("c", json.GetProperty("arguments")[0].GetString());
    }

    private Task<BufferedResponse> RunWithKeyAsync(string key) =>
        Host.SendAsync(
            HttpMethod.Post,
            "/api/jobs/backup/run",
            new StringContent("{}", Encoding.UTF8, "application/json"),
            request => request.Headers.TryAddWithoutValidation("Idempotency-Key", key)
        );

    private void StoreExecution(Outcome? outcome) =>
        Client.Executions[OpenExecutionId] = new ExecutionView(
            OpenExecutionId,
            Trigger.Schedule,
            1,
            [new AttemptView(new AttemptId(OpenExecutionId, "n1", 1), AttemptState.Running, null, null, null)]
        )
        {
            Outcome = outcome,
        };
}
