namespace Dcron.Cli.Tests;

public sealed class ExportImportSpec
{
    private const string JobLines =
        "{\"name\":\"a\",\"schedule\":\"@daily\"}\n{\"name\":\"b\",\"schedule\":\"@hourly\"}\n";

    private const string ApplyResponse = """
        {"dryRun":false,"summary":{"created":1,"changed":0,"unchanged":1,"deleted":1,"refused":0},
         "items":[{"item":1,"job":"a","result":"created"},{"item":2,"job":"b","result":"unchanged"},{"job":"old","result":"deleted","unreached":["n2"]}],"next":null}
        """;

    [Fact]
    public async Task Import_rejects_a_file_that_is_not_UTF_8()
    {
        var file = Path.GetTempFileName();
        try
        {
            File.WriteAllBytes(
                file,
                System.Text.Encoding.Latin1.GetBytes(
                    """[{"name": "a", "schedule": "@daily", "work": {"kind": "shell", "command": "echo Größe"}}]"""
                )
            );

            var run = await CliRun.RunAsync(["import", file]);

            Assert.Equal(2, run.ExitCode);
            Assert.Contains("is not valid UTF-8; in windows-1252, line 1, column", run.Error, StringComparison.Ordinal);
        }
        finally
        {
            File.Delete(file);
        }
    }

    [Fact]
    public async Task Exports_jobs_as_json_lines_or_yaml()
    {
        await using var server = await FakeServer.StartAsync(_ => (200, JobLines));

        var lines = await server.RunAsync("export", "--owner", "team a");
        var yaml = await server.RunAsync("export", "-o", "yaml");

        Assert.Equal("GET /api/jobs:export?owner=team%20a", server.Requests.First().Request);
        Assert.Equal((0, JobLines, "2 jobs\n"), (lines.ExitCode, lines.Out, lines.Error));
        Assert.Equal("- name: a\n  schedule: \"@daily\"\n- name: b\n  schedule: \"@hourly\"\n", yaml.Out);
    }

    [Theory]
    [InlineData(JobLines, JobLines, "application/x-ndjson")]
    [InlineData("\n[{\"name\":\"a\"}]", "\n[{\"name\":\"a\"}]", "application/json")]
    [InlineData("- name: a\n- name: b\n", "{\"name\":\"a\"}\n{\"name\":\"b\"}\n", "application/x-ndjson")]
    public async Task Import_sends_json_unchanged_and_converts_yaml_to_json(string text, string body, string type)
    {
        await using var server = await FakeServer.StartAsync(_ => (200, ApplyResponse));

        var run = await server.RunAsync(text, ["import", "-"]);

        Assert.Equal(("POST /api/jobs:apply", body), Assert.Single(server.Requests));
        Assert.Equal(type, server.Headers["Content-Type"]);
        Assert.Equal((0, "1 created, 0 changed, 1 unchanged, 1 deleted, 0 refused\n"), (run.ExitCode, run.Out));
        Assert.Contains("Not confirmed by n2", run.Error);
    }

    [Fact]
    public async Task A_dry_run_of_import_lists_the_changes()
    {
        await using var server = await FakeServer.StartAsync(_ => (200, ApplyResponse));

        var run = await server.RunAsync(JobLines, ["import", "-", "--owner", "x", "--prune", "--dry-run"]);

        Assert.Equal("POST /api/jobs:apply?owner=x&prune=true&dryRun=true", Assert.Single(server.Requests).Request);
        Assert.Equal(
            "created a\ndeleted old\nwould be: 1 created, 0 changed, 1 unchanged, 1 deleted, 0 refused\n",
            run.Out
        );
    }

    [Fact]
    public async Task Export_reports_on_standard_error_which_state_it_omits()
    {
        await using var server = await FakeServer.StartAsync(_ => (200, JobLines));
        server.Notes =
        [
            "1 job is paused, which this export does not say.",
            "Taken out of work, which is not in this export: n2.",
        ];

        var run = await server.RunAsync("export");

        Assert.Equal((0, JobLines), (run.ExitCode, run.Out));
        Assert.Equal([.. server.Notes, "2 jobs"], run.ErrorLines);
    }

    [Fact]
    public async Task Import_prints_job_warnings_on_standard_error()
    {
        const string created = "\"result\":\"created\"";
        const string odd = created + ",\"warnings\":[\"no node has the tag dc=mars\"]";
        await using var server = await FakeServer.StartAsync(_ =>
            (200, ApplyResponse.Replace(created, odd, StringComparison.Ordinal))
        );

        var run = await server.RunAsync(JobLines, ["import", "-"]);

        Assert.Equal((0, "1 created, 0 changed, 1 unchanged, 1 deleted, 0 refused\n"), (run.ExitCode, run.Out));
        Assert.Equal("document 1, job 'a': no node has the tag dc=mars", run.ErrorLines[0]);
    }

    [Fact]
    public async Task Import_sends_the_paused_option()
    {
        await using var server = await FakeServer.StartAsync(_ => (200, ApplyResponse));

        await server.RunAsync(JobLines, ["import", "-", "--paused"]);

        Assert.Equal(("POST /api/jobs:apply?paused=true", JobLines), Assert.Single(server.Requests));
    }

    [Fact]
    public async Task Import_exits_with_1_and_lists_the_problems_of_rejected_jobs()
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (
                200,
                """{"summary":{"created":1,"changed":0,"unchanged":0,"deleted":0,"refused":2},"items":[{"item":1,"job":"a","result":"created"},{"item":2,"job":"b","result":"refused","problems":["schedule: is missing","work: is missing"]},{"item":3,"job":null,"result":"refused","problems":["is a number"]}]}"""
            )
        );

        var run = await server.RunAsync(JobLines, ["import", "-"]);

        Assert.Equal(1, run.ExitCode);
        Assert.Equal(
            [
                "dcron: 2 of 3 jobs were refused",
                "  document 2, job 'b': schedule: is missing",
                "  document 2, job 'b': work: is missing",
                "  document 3: is a number",
            ],
            run.ErrorLines
        );
    }

    [Theory]
    [InlineData("import - --prune", "--prune requires --owner")]
    [InlineData("import - --owner x --prune", "Use --yes to confirm")]
    [InlineData("import /no/such/file", "does not exist")]
    [InlineData("import -", "contains no job document")]
    public async Task Import_sends_nothing_after_a_usage_error(string call, string why)
    {
        await using var server = await FakeServer.StartAsync(_ => (200, ApplyResponse));

        var run = await server.RunAsync(call.Split(' '));

        Assert.Equal(2, run.ExitCode);
        Assert.Contains(why, run.Error);
        Assert.Empty(server.Requests);
    }
}
