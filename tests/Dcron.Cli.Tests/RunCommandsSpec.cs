namespace Dcron.Cli.Tests;

public sealed class RunCommandsSpec
{
    [Theory]
    [InlineData("job run backup", "")]
    [InlineData("job run backup --force", """{"force":true}""")]
    [InlineData("job run backup --in-place-of backup.20261124T030000Z", """{"inPlaceOf":"backup.20261124T030000Z"}""")]
    [InlineData("job run backup --env A=b --env C=d=e --env F=", """{"environment":{"A":"b","C":"d=e","F":""}}""")]
    [InlineData("job run backup -- --force -x", """{"arguments":["--force","-x"]}""")]
    [InlineData(
        "job run backup --env A=b --force -- y",
        """{"environment":{"A":"b"},"arguments":["y"],"force":true}"""
    )]
    [InlineData(
        "job run backup --input day=2027-01-31 --input note=a=b",
        """{"inputs":{"day":"2027-01-31","note":"a=b"}}"""
    )]
    [InlineData("job run backup full -3 -- --wait -- -x", """{"arguments":["full","-3","--wait","--","-x"]}""")]
    public async Task Sends_the_run_options_in_the_request_body(string call, string body)
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (202, """{"executionId":"backup.20261124T070000Z.m1"}""")
        );

        var run = await server.RunAsync(call.Split(' '));

        Assert.Equal((0, "backup.20261124T070000Z.m1"), (run.ExitCode, run.Out.TrimEnd()));
        Assert.Equal(("POST /api/jobs/backup/run", body), Assert.Single(server.Requests));
    }

    [Theory]
    [InlineData("job run backup --wait", "Use 'dcron run', which has --wait")]
    [InlineData("job run backup --dry-run -- --dry-run", "has no option '--dry-run' and passes it to the job")]
    public async Task Warns_when_an_unknown_option_is_passed_to_the_job(string call, string warning)
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (202, """{"executionId":"backup.20261124T070000Z.m1"}""")
        );

        var run = await server.RunAsync(call.Split(' '));

        Assert.Equal(0, run.ExitCode);
        Assert.Contains(warning, run.Error);
        Assert.Single(server.Requests);
    }

    [Theory]
    [InlineData(" a b ")]
    [InlineData(" a b \n")]
    [InlineData("\uFEFF a b \r\n")]
    public async Task Reads_an_input_from_a_file_without_its_trailing_newline(string text)
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (202, """{"executionId":"backup.20261124T070000Z.m1"}""")
        );

        await server.RunAsync(text, ["job", "run", "backup", "--input", "day=1", "--input-file", "pin=-"]);

        Assert.Equal(
            ("POST /api/jobs/backup/run", """{"inputs":{"day":"1","pin":" a b "}}"""),
            Assert.Single(server.Requests)
        );
    }

    [Theory]
    [InlineData("job run backup --input day", "--input must have the form NAME=VALUE")]
    [InlineData("job run backup --input-file pin", "--input-file must have the form NAME=FILE")]
    [InlineData("job run backup --input-file pin=no-such-file", "The file for input pin does not exist")]
    public async Task Starts_nothing_when_an_input_option_is_invalid(string call, string error)
    {
        await using var server = await FakeServer.StartAsync(_ => (500, "{}"));

        var run = await server.RunAsync(call.Split(' '));

        Assert.Equal(2, run.ExitCode);
        Assert.Contains(error, run.Error);
        Assert.Empty(server.Requests);
    }

    [Fact]
    public async Task Sends_the_local_user_name_as_the_requester()
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (202, """{"executionId":"backup.20261124T070000Z.m1"}""")
        );

        await server.RunAsync("", ["job", "run", "backup"], CliRun.WithVariables(("USER", "ada")));

        Assert.Equal("""{"by":"ada"}""", Assert.Single(server.Requests).Body);
    }

    [Fact]
    public async Task Refuses_a_variable_without_a_value()
    {
        await using var server = await FakeServer.StartAsync(_ => (500, "{}"));

        var run = await server.RunAsync("job", "run", "backup", "--env", "A");

        Assert.Equal(2, run.ExitCode);
        Assert.Contains("--env must have the form NAME=VALUE", run.Error);
        Assert.Empty(server.Requests);
    }

    [Theory]
    [InlineData("""["n1","n2"]""", "killing backup.20261124T070000Z on n1, n2")]
    [InlineData(
        """["n2"],"awaited":["n2"]""",
        "killing backup.20261124T070000Z on n2; n2 is offline, so the kill takes effect there when it returns"
    )]
    [InlineData("[]", "killed backup.20261124T070000Z (not assigned to any node)")]
    public async Task Kills_an_execution_and_names_its_nodes(string nodes, string output)
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (202, $$"""{"executionId":"backup.20261124T070000Z","nodes":{{nodes}}}""")
        );

        var run = await server.RunAsync(
            "execution",
            "kill",
            "backup.20261124T070000Z",
            "--reason",
            "it hangs",
            "--by",
            "ada"
        );

        Assert.Equal((0, output), (run.ExitCode, run.Out.TrimEnd()));
        Assert.Equal(
            ("POST /api/executions/backup.20261124T070000Z/kill", """{"reason":"it hangs","by":"ada"}"""),
            Assert.Single(server.Requests)
        );
    }

    [Theory]
    [InlineData("", "  node n1 is away\n")]
    [InlineData("killed by ada", "  killed by ada (pending: node n1 is away)\n")]
    public async Task Lists_an_execution_with_the_reason_when_its_attempt_waits_for_a_node_restart(
        string reason,
        string shown
    )
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (
                200,
                $$"""
                {"items":[{"id":"backup.20261124T070000Z","reason":"{{reason}}","attempts":[
                    {"node":"n1","state":"running","awaitedUntil":"2026-11-24T07:01:00Z","reason":"node n1 is away"},
                    {"node":"n2","state":"running","reason":""}]}]}
                """
            )
        );

        Assert.EndsWith(shown, (await server.RunAsync("execution", "list")).Out);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Lists_the_times_of_a_group_run_and_why_it_skipped_a_node(bool isSkippedLast)
    {
        const string Ran = """
            {"node":"n1","state":"ended","outcome":"Succeeded","reason":"",
             "startedAt":"2026-11-24T07:00:01Z","finishedAt":"2026-11-24T07:00:04Z"}
            """;
        const string Skipped = """{"node":"n2","state":"ended","outcome":"Skipped","reason":"left the target"}""";
        var attempts = isSkippedLast ? $"{Ran},{Skipped}" : $"{Skipped},{Ran}";
        await using var server = await FakeServer.StartAsync(_ =>
            (
                200,
                $$"""
                {"items":[{"id":"backup.20261124T070000Z","outcome":"Succeeded","reason":"","attempts":[{{attempts}}]}]}
                """
            )
        );

        Assert.Matches(@"2026-11-24T07:00:01Z +3s +left the target", (await server.RunAsync("execution", "list")).Out);
    }

    [Fact]
    public async Task Follow_prints_why_a_run_was_never_assigned_to_a_node()
    {
        await using var server = await FakeServer.StartAsync(request =>
            request.StartsWith("POST", StringComparison.Ordinal)
                ? (202, """{"executionId":"backup.20261124T070000Z.m1"}""")
            : request.Contains("/output", StringComparison.Ordinal) ? (404, "{}")
            : (
                200,
                """{"id":"x","outcome":"Cancelled","reason":"killed by ada","attempts":[{"node":"","number":1,"state":"ended","outcome":"Cancelled","reason":"killed by ada"}]}"""
            )
        );

        var run = await server.RunAsync("job", "run", "backup", "--follow");

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("killed by ada", run.Error);
    }

    [Theory]
    [InlineData("Succeeded", "", 0)]
    [InlineData("Failed", "exit code 3", 1)]
    public async Task Follow_streams_the_output_and_sets_the_exit_code_by_outcome(
        string outcome,
        string reason,
        int exitCode
    )
    {
        const string id = "backup.20261124T070000Z.m1";
        await using var server = await FakeServer.StartAsync(request =>
            request switch
            {
                "POST /api/jobs/backup/run" => (202, $$"""{"executionId":"{{id}}"}"""),
                $"GET /api/executions/{id}/output?follow=true&node=n1&attempt=1" => (
                    200,
                    "event: output\nid: 6\ndata: {\"offset\":0,\"skipped\":0,\"text\":\"hello\\n\"}\n\nevent: end\ndata: {}\n\n"
                ),
                _ => (
                    200,
                    $$"""{"id":"{{id}}","outcome":"{{outcome}}","reason":"{{reason}}","attempts":[{"node":"n1","number":1,"state":"ended","startedAt":"2026-11-24T07:00:00Z","outcome":"{{outcome}}"}]}"""
                ),
            }
        );

        var run = await server.RunAsync("job", "run", "backup", "--follow");

        Assert.Equal((exitCode, "hello\n"), (run.ExitCode, run.Out));
        Assert.StartsWith($"{id}\nn1, attempt 1: {outcome}\n", run.Error);
    }

    [Fact]
    public async Task Names_no_node_for_an_attempt_that_never_had_one()
    {
        const string id = "backup.20261124T070000Z.m1";
        await using var server = await FakeServer.StartAsync(request =>
            request == "POST /api/jobs/backup/run"
                ? (202, $$"""{"executionId":"{{id}}"}""")
                : (
                    200,
                    $$"""{"id":"{{id}}","outcome":"Skipped","attempts":[{"node":"","number":1,"state":"ended","outcome":"Skipped"}]}"""
                )
        );

        var run = await server.RunAsync("run", "backup", "--wait");

        Assert.Contains("attempt 1: Skipped", run.Error.Split('\n'));
    }
}
