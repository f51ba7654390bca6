using System.Net;
using System.Net.Sockets;

namespace Dcron.Cli.Tests;

public sealed class CommandLineSpec
{
    [Theory]
    [InlineData("job")]
    [InlineData("jbo list")]
    [InlineData("job lst")]
    [InlineData("job list --bogus")]
    [InlineData("job list --output xml")]
    [InlineData("job list --endpoint localhost:8080")]
    [InlineData("job list --endpoint ftp://localhost")]
    [InlineData("job list --timeout soon")]
    [InlineData("job list --timeout 0s")]
    [InlineData("job delete a --dry-run")]
    [InlineData("job delete -n a")]
    [InlineData("job pause a --untill 2h")]
    [InlineData("job resume a --dry-run")]
    [InlineData("job restore a --dry-run")]
    [InlineData("token create --dry-run")]
    [InlineData("job show")]
    [InlineData("job show a b")]
    [InlineData("job show ..")]
    [InlineData("job show Nightly")]
    [InlineData("job next a --count 0")]
    [InlineData("job next a --count many")]
    [InlineData("job history a --limit 0")]
    [InlineData("job apply")]
    [InlineData("job apply -f /no/such/file")]
    [InlineData("job apply -f /")]
    [InlineData("execution show a")]
    [InlineData("execution output a.b")]
    [InlineData("crontab import")]
    [InlineData("crontab import /no/such/file")]
    [InlineData("")]
    public async Task Invalid_usage_prints_one_line_and_exits_with_2(string call)
    {
        var run = await CliRun.RunAsync(call.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        Assert.Equal((2, ""), (run.ExitCode, run.Out));
        Assert.StartsWith("dcron: ", Assert.Single(run.ErrorLines));
    }

    [Theory]
    [InlineData("job show -backup", "-backup")]
    [InlineData("job show -- --backup", "--backup")]
    [InlineData("job pause a --reason --why", "a")]
    public async Task Accepts_names_and_values_that_begin_with_a_dash(string call, string job)
    {
        await using var server = await FakeServer.StartAsync(_ => (404, """{"title":"No such job"}"""));

        var run = await server.RunAsync(call.Split(' '));

        Assert.Equal(1, run.ExitCode);
        Assert.Contains($"/api/jobs/{job}", Assert.Single(server.Requests).ToString());
    }

    [Theory]
    [InlineData("job list --deleted", false)]
    [InlineData("job list --deleted --label team=a", true)]
    [InlineData("job list --deleted --sort name", true)]
    public async Task Warns_that_the_list_of_deleted_jobs_ignores_filters(string call, bool warns)
    {
        await using var server = await FakeServer.StartAsync(_ => (200, """{"items":[],"next":null}"""));

        var run = await CliRun.RunAsync(["--endpoint", server.Url, .. call.Split(' ')]);

        Assert.Equal(
            (0, warns),
            (
                run.ExitCode,
                run.ErrorLines.Any(line => line.Contains("Filters and --sort are ignored", StringComparison.Ordinal))
            )
        );
    }

    [Fact]
    public async Task Exits_with_3_when_the_connection_is_refused()
    {
        var run = await CliRun.RunAsync(["job", "list", "--endpoint", $"http://127.0.0.1:1"]);

        Assert.Equal(3, run.ExitCode);
        Assert.Contains(
            "cannot be reached: the connection was refused. Is dcrond running there? Use --endpoint",
            Assert.Single(run.ErrorLines)
        );
    }

    [Fact]
    public async Task Exits_with_3_when_the_request_times_out()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();

        var run = await CliRun.RunAsync([
            "job",
            "list",
            "--timeout",
            "50ms",
            "--endpoint",
            $"http://{silent.LocalEndpoint}",
        ]);

        Assert.Equal(3, run.ExitCode);
        Assert.Contains("did not respond within 0.05 s", Assert.Single(run.ErrorLines));
    }

    [Theory]
    [InlineData(200, "<html>hello</html>")]
    [InlineData(200, "null")]
    [InlineData(200, """{"members":7}""")]
    [InlineData(302, "")]
    public async Task Exits_with_3_when_the_server_is_not_Dcron(int status, string body)
    {
        await using var server = await FakeServer.StartAsync(_ => (status, body));

        var run = await server.RunAsync("cluster", "show");

        Assert.Equal(3, run.ExitCode);
        Assert.Contains("does not seem to be a Dcron node", Assert.Single(run.ErrorLines));
    }

    [Fact]
    public async Task Exits_with_1_and_lists_every_field_error_when_a_request_is_rejected()
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (
                422,
                """{"title":"The document is not valid","status":422,"detail":"...","errors":{"schedule":["is missing"],"retry.attempts":["must be at least 1","is odd"]}}"""
            )
        );

        var run = await server.RunAsync("job", "run", "backup");

        Assert.Equal(1, run.ExitCode);
        Assert.Equal(
            [
                "dcron: The document is not valid (422)",
                "  schedule: is missing",
                "  retry.attempts: must be at least 1",
                "  retry.attempts: is odd",
            ],
            run.ErrorLines
        );
    }

    [Theory]
    [InlineData(
        """{"title":"No such job","detail":"There is no job 'backup'."}""",
        "dcron: There is no job 'backup' (404)"
    )]
    [InlineData("""{"title":"No such job"}""", "dcron: No such job (404)")]
    [InlineData("nginx", "without an error message")]
    public async Task Prints_the_error_message_from_the_server(string body, string line)
    {
        await using var server = await FakeServer.StartAsync(_ => (404, body));

        var run = await server.RunAsync("job", "show", "backup");

        Assert.Equal(1, run.ExitCode);
        Assert.Contains(line, Assert.Single(run.ErrorLines));
    }

    [Fact]
    public async Task Names_the_token_variable_when_authentication_is_required()
    {
        await using var server = await FakeServer.StartAsync(_ => (401, """{"detail":"There is no token."}"""));

        var run = await server.RunAsync("job", "list");

        Assert.Equal(
            (1, "dcron: There is no token (401)\n  Set DCRON_TOKEN, or use a context that has a token.\n"),
            (run.ExitCode, run.Error)
        );
    }

    [Fact]
    public async Task The_endpoint_option_overrides_the_environment_variable()
    {
        await using var server = await FakeServer.StartAsync(_ => (200, """{"items":[],"next":null}"""));

        var run = await CliRun.RunAsync(
            ["--endpoint", server.Url + "/below", "job", "list", "-o", "json"],
            endpointVariable: "http://127.0.0.1:1"
        );

        Assert.Equal((0, "[]"), (run.ExitCode, run.Out.TrimEnd()));
        Assert.Equal("GET /below/api/jobs?limit=1000", Assert.Single(server.Requests).Request);
    }
}
