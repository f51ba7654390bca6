namespace Dcron.Cli.Tests;

public sealed class LogsSpec
{
    private const string Armed =
        """{"id":"a.20261124T080000Z","due":"2026-11-24T08:00:00Z","attempts":[{"node":"n1","number":1,"state":"armed"}]}""";
    private const string Skipped = """{"id":"a.20261124T070000Z","due":"2026-11-24T07:00:00Z","outcome":"Skipped"}""";

    [Theory]
    [InlineData("logs a", "06\n")]
    [InlineData("logs a --tail 0", "")]
    [InlineData("logs a --since 150m -n 1", "05\n06\n")]
    [InlineData("logs a -f", "06\n")]
    [InlineData("logs a --since 150m", "05\n06\n")]
    [InlineData("logs a.20261124T040000Z", "04\n")]
    [InlineData("job history a --since 90m -o name", "a.20261124T070000Z\na.20261124T060000Z\n")]
    public async Task Selects_past_executions_by_job_time_or_id(string call, string output)
    {
        await using var server = await FakeServer.StartAsync(request =>
            request.StartsWith("GET /api/jobs/a/executions", StringComparison.Ordinal)
                ? (
                    200,
                    $$"""{"items":[{{Armed}},{{Skipped}},{{FinishedExecution("06")}},{{FinishedExecution("05")}},{{FinishedExecution("04")}}]}"""
                )
                : (200, FinishedExecution(request[^7..^5]))
        );

        var run = await server.RunAsync(call.Split(' '));

        Assert.Equal((0, output), (run.ExitCode, run.Out));
    }

    [Fact]
    public async Task Prints_a_message_when_the_job_has_never_run()
    {
        await using var server = await FakeServer.StartAsync(_ => (200, $$"""{"items":[{{Armed}}]}"""));

        Assert.Equal(
            new CliRun(0, "", "Job 'a' has no recorded runs. Run 'dcron why a' to see why.\n"),
            await server.RunAsync("logs", "a")
        );
    }

    [Theory]
    [InlineData("queued")]
    [InlineData("unplaced")]
    [InlineData("waiting")]
    public async Task Suggests_the_why_command_for_an_execution_that_has_not_started(string state)
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (200, $$"""{"items":[{{Armed.Replace("armed", state, StringComparison.Ordinal)}}]}""")
        );

        var run = await server.RunAsync("logs", "a");

        Assert.Equal(
            new CliRun(
                0,
                "",
                "a.20261124T080000Z has not started yet. Run 'dcron why a' to see what it is waiting for.\n"
            ),
            run
        );
    }

    [Fact]
    public async Task Gives_the_reason_for_a_failure_without_output()
    {
        const string failed = """
            {"id":"a.20261124T060000Z","outcome":"Failed","attempts":[{"node":"n1","number":1,"outcome":"Failed","reason":"no secret 'db'","output":""}]}
            """;
        await using var server = await FakeServer.StartAsync(request =>
            (
                200,
                request.StartsWith("GET /api/jobs/", StringComparison.Ordinal) ? $$"""{"items":[{{failed}}]}""" : failed
            )
        );

        var run = await server.RunAsync("logs", "a");

        Assert.Equal(
            new CliRun(
                0,
                "",
                "==> a.20261124T060000Z (Failed) <==\nn1, attempt 1: no output recorded (Failed): no secret 'db'\n"
            ),
            run
        );
    }

    [Fact]
    public async Task Waits_for_the_first_run_when_following()
    {
        var answers = new Queue<string>([
            $$"""{"items":[{{Armed}}]}""",
            $$"""{"items":[{{FinishedExecution("08")}}]}""",
            FinishedExecution("08"),
        ]);
        await using var server = await FakeServer.StartAsync(_ => (200, answers.Dequeue()));

        var run = await server.RunAsync("", ["logs", "a", "-f"], terminal =>
            terminal with
            {
                Clock = TimeProvider.System,
            }
        );

        Assert.Equal((0, "08\n"), (run.ExitCode, run.Out));
    }

    [Fact]
    public async Task Follows_a_running_attempt_starting_at_its_last_lines()
    {
        const string id = "a.20261124T060000Z";
        var state = "running";
        await using var server = await FakeServer.StartAsync(request =>
        {
            if (request.Contains("follow=true", StringComparison.Ordinal))
            {
                state = "ended";
                return (
                    200,
                    "event: output\ndata: {\"offset\":0,\"skipped\":0,\"text\":\"1\\n2\\n3\\n4\\n\"}\n\nevent: end\ndata: {}\n\n"
                );
            }

            if (request.Contains("/output", StringComparison.Ordinal))
                return (200, "1\n2\n3\n");
            var outcome = state == "ended" ? "\"Succeeded\"" : "null";
            return (
                200,
                $$"""
                {"id":"{{id}}","outcome":{{outcome}},
                 "attempts":[{"node":"n1","number":1,"state":"{{state}}","startedAt":"2026-11-24T06:00:00Z","outcome":{{outcome}}}]}
                """
            );
        });

        var run = await server.RunAsync("", ["logs", id, "-f", "-n", "1"], terminal =>
            terminal with
            {
                Clock = TimeProvider.System,
            }
        );

        Assert.Equal((0, "3\n4\n"), (run.ExitCode, run.Out));
    }

    private static string FinishedExecution(string hour) =>
        $$"""
            {"id":"a.20261124T{{hour}}0000Z","due":"2026-11-24T{{hour}}:00:00Z","outcome":"Failed",
             "attempts":[{"node":"n1","number":1,"state":"ended","outcome":"Failed","startedAt":"2026-11-24T{{hour}}:00:00Z","output":"{{hour}}\n"}]}
            """;
}
