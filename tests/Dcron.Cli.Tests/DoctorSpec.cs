namespace Dcron.Cli.Tests;

/// <summary>Covers the checks that <c>dcron doctor</c> adds to the server's findings, which FindingsApiSpec
/// covers.</summary>
public sealed class DoctorSpec
{
    private const string VersionsFinding =
        """{"check":"versions","code":"ok","severity":"ok","subject":"cluster","cause":"9.0.0 on all nodes"}""";

    [Fact]
    public async Task Shows_an_unknown_finding_from_a_newer_server_and_warns_of_the_version_mismatch()
    {
        const string Unknown =
            """{"check":"moon","code":"full","severity":"dire","subject":"job/j","cause":"it howls","remedy":"Wait."}""";

        var run = await RunAsync((200, $$"""{"version":"9.0.0","findings":[{{VersionsFinding}},{{Unknown}}]}"""));

        Assert.Equal(0, run.ExitCode);
        Assert.Matches(
            @"versions +warning +the nodes run 9\.0\.0, but this dcron is .*\nmoon +warning +j: it howls\. Wait\.",
            run.Out
        );
    }

    [Fact]
    public async Task For_release_0_3_a_check_has_its_worst_status_and_failed_runs_have_no_row()
    {
        const string Findings = """
            {"findings":[{"check":"work","severity":"warning","subject":"job/a","cause":"hung","remedy":"Kill it."},
            {"check":"jobs","severity":"warning","subject":"job/b","cause":"exit code 1"},
            {"check":"work","severity":"critical","subject":"job/c","cause":"refused","remedy":"Edit it."}]}
            """;
        await using var server = await FakeServer.StartAsync(_ => (200, Findings));

        var run = await server.RunAsync("doctor", "--compat", "0.3");

        Assert.Equal(1, run.ExitCode);
        Assert.Matches(@"\nendpoint .*\nwork +fail +c: refused; a: hung\. Edit it\.\n$", run.Out);
    }

    [Theory]
    [InlineData(404, "versions +warning +this node runs an earlier release")]
    [InlineData(404, "nodes +fail +no node has the executor role.*\nrestore +fail +Jobs may be missing")]
    [InlineData(503, "nodes +fail +No scheduler")]
    public async Task Falls_back_to_readiness_checks_when_findings_are_unavailable(int status, string row)
    {
        var run = await RunAsync((status, """{"detail":"No scheduler."}"""));

        Assert.Equal(1, run.ExitCode);
        Assert.StartsWith("Cause  Stalled: a (slots-full)\n", run.Out, StringComparison.Ordinal);
        Assert.Matches(row, run.Out);
    }

    [Fact]
    public async Task Fails_the_endpoint_check_when_the_server_is_unreachable()
    {
        var run = await CliRun.RunAsync(["doctor", "-o", "json", "--endpoint", "http://127.0.0.1:1"]);

        Assert.Equal(1, run.ExitCode);
        Assert.StartsWith(
            """[{"check":"endpoint","status":"fail","finding":"http://127.0.0.1:1 cannot be reached: the connection was refused.""",
            run.Out
        );
    }

    private static async Task<CliRun> RunAsync((int Status, string Body) findings)
    {
        const string Ready = """
            {"status":"ok","checks":{"scheduler":{"status":"ok","detail":"a"},"work":{"status":"warning","detail":"Stalled: a (slots-full)","critical":true}}}
            """;
        await using var server = await FakeServer.StartAsync(request =>
            request.Split('?')[0] switch
            {
                "GET /api/findings" => findings,
                "GET /api/nodes" => (200, """{"items":[{"name":"a","roles":["scheduler"]}]}"""),
                "GET /api/cluster" => (200, """{"pauses":[{"id":"all","by":"backup restore","reason":"restoring"}]}"""),
                _ => (200, Ready),
            }
        );
        return await server.RunAsync("doctor");
    }
}
