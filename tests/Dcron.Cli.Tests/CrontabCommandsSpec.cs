using System.Text.Json;

namespace Dcron.Cli.Tests;

public sealed class CrontabCommandsSpec
{
    private const string ValidCrontab =
        "SHELL=/bin/bash\n17 * * * * root run-parts /etc/cron.hourly\n@daily www-data echo hi\n";
    private const string InvalidCrontab = "17 * * * * root a\n61 * * * * root b\nnonsense\n@daily root c\n";

    [Fact]
    public async Task Imports_every_line_and_prints_the_counts()
    {
        await using var server = await StartEmptyServerAsync();

        var run = await server.RunAsync(
            "MAILTO=ops@example.org\n" + ValidCrontab,
            ["crontab", "import", "--system", "-", "--prefix", "etc-", "--timezone", "Europe/Berlin"]
        );

        Assert.Equal((0, "2 created, 0 updated, 0 unchanged\n"), (run.ExitCode, run.Out));
        Assert.StartsWith("standard input: line 1: job output will not be mailed", run.ErrorLines[0]);
        Assert.Equal(
            "If this crontab is still installed, remove the imported lines from it, or cron will run them too.",
            Assert.Single(run.ErrorLines[1..])
        );
        Assert.All(GetWriteRequests(server), request => Assert.StartsWith("PUT /api/jobs/etc-", request.Request));
        var job = JsonElement.Parse(server.Requests.Single(request => request.Body.Contains("run-parts")).Body);
        Assert.Equal("17 * * * *", job.GetProperty("schedule").GetString());
        Assert.Equal("Europe/Berlin", job.GetProperty("timezone").GetString());
        Assert.Equal("root", job.GetProperty("work").GetProperty("user").GetString());
        Assert.Equal("ops@example.org", job.GetProperty("owner").GetProperty("email").GetString());
    }

    [Fact]
    public async Task Sends_the_same_documents_when_the_file_is_imported_again()
    {
        await using var server = await StartEmptyServerAsync(200, """{"change":"none"}""");

        await server.RunAsync(ValidCrontab, ["crontab", "import", "--system", "-"]);
        var first = server.Requests.Order().ToArray();
        server.Requests.Clear();
        var run = await server.RunAsync(ValidCrontab, ["crontab", "import", "--system", "-"]);

        Assert.Equal(first, server.Requests.Order());
        Assert.Equal(("0 created, 0 updated, 2 unchanged\n", ""), (run.Out, run.Error));
    }

    [Fact]
    public async Task Imports_nothing_from_a_file_with_bad_lines_and_lists_each()
    {
        await using var server = await FakeServer.StartAsync(_ => (201, "{}"));

        var run = await server.RunAsync(InvalidCrontab, ["crontab", "import", "--system", "-"]);

        Assert.Equal((2, ""), (run.ExitCode, run.Out));
        Assert.Equal(
            "dcron: standard input: 2 lines cannot be imported. No jobs were imported. Use --keep-going to import the valid lines.",
            run.ErrorLines[0]
        );
        Assert.Contains(run.ErrorLines, line => line.StartsWith("  line 2: ", StringComparison.Ordinal));
        Assert.Contains(run.ErrorLines, line => line.StartsWith("  line 3: ", StringComparison.Ordinal));
        Assert.Empty(server.Requests);
    }

    [Fact]
    public async Task The_keep_going_option_imports_the_valid_lines_despite_invalid_ones()
    {
        await using var server = await StartEmptyServerAsync();

        var run = await server.RunAsync(
            InvalidCrontab,
            ["crontab", "import", "--system", "-", "--keep-going", "-o", "json"]
        );

        Assert.Equal(0, run.ExitCode);
        Assert.Contains("standard input: not imported: line 3: ", run.Error);
        var report = JsonElement.Parse(run.Out);
        Assert.Equal(2, report.GetProperty("created").GetInt32());
        Assert.Equal(
            [2, 3],
            report.GetProperty("notes").EnumerateArray().Select(note => note.GetProperty("line").GetInt32()).Distinct()
        );
    }

    [Fact]
    public async Task Rejects_an_oversized_command_before_sending_anything()
    {
        await using var server = await FakeServer.StartAsync(_ => (201, "{}"));

        var run = await server.RunAsync(
            "@daily a\n@daily echo " + new string('x', 70_000) + "\n",
            ["crontab", "import", "-"]
        );

        Assert.Equal(2, run.ExitCode);
        Assert.Contains("line 2: work.command: must not be longer than 65536 bytes", run.Error);
        Assert.Empty(server.Requests);
    }

    [Theory]
    [InlineData("")]
    [InlineData("# nothing yet\nPATH=/bin\n")]
    public async Task Fails_when_the_crontab_contains_no_jobs(string text)
    {
        var run = await CliRun.RunAsync(["crontab", "import", "-", "--timezone", "UTC"], text, "http://127.0.0.1:1");

        Assert.Equal((2, "dcron: standard input contains no jobs to import.\n"), (run.ExitCode, run.Error));
    }

    [Fact]
    public async Task Detects_and_reports_a_system_crontab()
    {
        await using var server = await StartEmptyServerAsync();

        var run = await server.RunAsync(ValidCrontab, ["crontab", "import", "-"]);

        Assert.Contains(
            "Read as a system crontab: each command runs as the user specified on its line.",
            run.ErrorLines
        );
        Assert.Contains(server.Requests, request =>
            request.Body.Contains("\"user\":\"www-data\"", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task Requires_the_system_option_when_the_format_is_ambiguous()
    {
        var run = await CliRun.RunAsync(["crontab", "import", "-"], "0 4 * * * myapp /srv/run.sh\n");
        Assert.Equal(2, run.ExitCode);
        Assert.Contains("--system=false if none does", run.Error);

        var withOption = await CliRun.RunAsync(
            ["crontab", "import", "-", "--dry-run", "--system=false"],
            "0 4 * * * myapp /srv/run.sh\n"
        );
        Assert.Equal(0, withOption.ExitCode);
        Assert.Contains("myapp /srv/run.sh", withOption.Out);
        Assert.Contains("run as the executor node's user, in that user's home directory", withOption.Error);
    }

    [Theory]
    [InlineData("--system")]
    [InlineData("--timezone=UTC")]
    public async Task Rejects_six_time_fields_before_a_user_name(string option)
    {
        var run = await CliRun.RunAsync(
            ["crontab", "import", "-", option],
            "0 0 3 * * * root /usr/bin/backup\n17 * * * * root date\n"
        );

        Assert.Equal((2, ""), (run.ExitCode, run.Out));
        Assert.Contains("line 1: a crontab line has five time fields", run.Error);
        Assert.DoesNotContain("has the schedule", run.Error);
    }

    [Fact]
    public async Task Truncates_the_error_list_for_a_file_that_is_not_a_crontab()
    {
        var run = await CliRun.RunAsync(
            ["crontab", "import", "-"],
            string.Concat(Enumerable.Repeat("Nov 24 07:00:00 host sshd[1]: " + new string('x', 5000) + "\n", 1000))
        );

        Assert.Equal(2, run.ExitCode);
        Assert.Contains("1000 lines cannot be imported", run.Error);
        Assert.Contains("and 980 more; is this a crontab?", run.Error);
        Assert.True(run.Error.Length < 20_000);
    }

    [Fact]
    public async Task A_dry_run_works_without_a_server()
    {
        var run = await CliRun.RunAsync(
            ["crontab", "import", "--dry-run", "--system", "-"],
            ValidCrontab,
            "http://127.0.0.1:1"
        );

        Assert.Equal(0, run.ExitCode);
        var lines = run.Out.Split('\n');
        Assert.Matches("^LINE +NAME +SCHEDULE +ZONE +NEXT DUE +USER +COMMAND$", lines[0]);
        Assert.Matches(
            @"^2 +\S+ +17 \* \* \* \* +UTC +2026-11-24T07:17:00Z +root +run-parts /etc/cron\.hourly$",
            lines[1]
        );
    }

    [Fact]
    public async Task Lists_the_lines_whose_jobs_the_server_refuses()
    {
        await using var server = await StartEmptyServerAsync(
            409,
            """{"title":"Refused","detail":"A circle of jobs."}"""
        );

        var run = await server.RunAsync("@daily a\n", ["crontab", "import", "-"]);

        Assert.Equal((1, "0 created, 0 updated, 0 unchanged\n"), (run.ExitCode, run.Out));
        Assert.Matches("line 1: job '.+': A circle of jobs \\(409\\)", run.Error);
    }

    [Fact]
    public async Task Exits_with_3_when_there_is_no_scheduler()
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (503, """{"title":"No scheduler","detail":"No scheduler answers."}""")
        );

        var run = await server.RunAsync("@daily a\n", ["crontab", "import", "-"]);

        Assert.Equal((3, "dcron: No scheduler answers (503)\n"), (run.ExitCode, run.Error));
    }

    [Theory]
    [InlineData("--prefix", "Upper")]
    [InlineData("--timezone", "Middle/Earth")]
    public async Task Rejects_an_invalid_prefix_or_time_zone(string option, string value)
    {
        var run = await CliRun.RunAsync(["crontab", "import", "-", option, value], "@daily a\n");

        Assert.Equal(2, run.ExitCode);
        Assert.Contains(value, Assert.Single(run.ErrorLines));
        Assert.DoesNotContain("Parameter", run.Error);
    }

    [Fact]
    public async Task Exports_the_jobs_that_a_crontab_can_express_and_reports_the_others()
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (
                200,
                """
                {"items":[{"name":"a","schedule":"0 3 * * *","work":{"kind":"shell","command":"backup","user":"root"},"revision":1,"next":[]},
                          {"name":"b","schedule":"@daily","work":{"kind":"noop"}},
                          {"name":"c","schedule":"@daily","work":{"kind":"quantum"}},
                          {"name":"d","schedule":"@daily","work":{"kind":"shell","command":"late","user":"root"},"paused":{"at":"2026-11-24T07:00:00Z"}}],"next":null}
                """
            )
        );

        var run = await server.RunAsync("crontab", "export", "--system");

        Assert.Equal(0, run.ExitCode);
        Assert.Contains("\n0 3 * * * root backup\n", run.Out);
        Assert.Contains("# b was not exported", run.Out);
        Assert.Contains("error: b appears only as a comment", run.Error);
        Assert.Contains("error: c was skipped", run.Error);
        Assert.Contains("\n#@daily root late\n", run.Out);
    }

    [Fact]
    public async Task Imports_3000_crontab_lines_with_one_write_request_each()
    {
        await using var server = await StartEmptyServerAsync();
        var crontab = string.Concat(Enumerable.Range(0, 3000).Select(i => $"{i % 60} {i % 24} * * * echo {i}\n"));

        var run = await server.RunAsync(crontab, ["crontab", "import", "-"]);

        Assert.Equal((0, "3000 created, 0 updated, 0 unchanged\n"), (run.ExitCode, run.Out));
        Assert.Equal(3000, GetWriteRequests(server).Select(request => request.Request).Distinct().Count());
        Assert.Equal(3002, server.Requests.Count);
    }

    [Fact]
    public async Task Import_retries_the_merge_when_the_job_is_edited_concurrently()
    {
        var puts = 0;
        await using var server = await FakeServer.StartAsync(request =>
            request switch
            {
                "GET /api/jobs/a" => (200, JobJson(puts == 0 ? "" : ""","timeout":"5m" """)),
                "PUT /api/jobs/a" => ++puts == 1 ? (412, "{}") : (200, """{"change":"updated"}"""),
                _ => RespondToRead(request),
            }
        );
        server.ETag = "\"7-a\"";

        var run = await server.RunAsync("# dcron: name=a\n@hourly date\n", ["crontab", "import", "-"]);

        Assert.Equal(
            (0, "0 created, 1 updated, 0 unchanged\n", "\"7-a\""),
            (run.ExitCode, run.Out, server.Headers["If-Match"])
        );
        var stored = JsonElement.Parse(GetWriteRequests(server).Last().Body);
        Assert.Equal(
            ("@hourly", "5m"),
            (stored.GetProperty("schedule").GetString(), stored.GetProperty("timeout").GetString())
        );
    }

    [Fact]
    public async Task Does_not_prune_a_job_whose_source_label_is_removed_concurrently()
    {
        var tracked = JobJson(""","labels":{"crontab-source":"app"},"foreign":{"crontab":"{\"job\":\"a\"}"}""");
        string? condition = null;
        FakeServer? started = null;
        await using var server = started = await FakeServer.StartAsync(request =>
        {
            if (request == "DELETE /api/jobs/a")
                condition = started!.Headers["If-Match"];
            return request switch
            {
                "GET /api/jobs/a" => (200, condition is null ? tracked : JobJson("")),
                "DELETE /api/jobs/a" => (412, "{}"),
                "GET /api/whoami" => RespondToRead(request),
                _ => (200, $$"""{"items":[{{tracked}}]}"""),
            };
        });
        server.ETag = "\"7-a\"";

        var run = await server.RunAsync("", ["crontab", "import", "-", "--source", "app", "--prune", "--yes"]);

        Assert.Equal(
            (0, "0 created, 0 updated, 0 unchanged, 0 deleted\n", "\"7-a\""),
            (run.ExitCode, run.Out, condition)
        );
        Assert.Single(GetWriteRequests(server));
    }

    [Fact]
    public async Task Does_not_overwrite_a_job_with_fields_of_a_newer_release()
    {
        await using var server = await FakeServer.StartAsync(request =>
            request == "GET /api/jobs/a" ? (200, JobJson(""","quantum":true""")) : RespondToRead(request)
        );

        var run = await server.RunAsync("# dcron: name=a\n@hourly date\n", ["crontab", "import", "-"]);

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("cannot read and would lose: quantum", run.Error);
        Assert.Empty(GetWriteRequests(server));
    }

    [Theory]
    [InlineData("- --prune", "--prune requires --source NAME for standard input")]
    [InlineData("- --adopt", "--adopt requires --source NAME")]
    [InlineData("a b --source app", "--source names one file or directory")]
    [InlineData("- --source --prune", "--source")]
    [InlineData("- --tag dc", "must have the form NAME=VALUE")]
    [InlineData("- --tag dc=eu --tag dc=us", "sets 'dc' more than once")]
    public async Task Rejects_invalid_options_and_option_combinations(string arguments, string message)
    {
        var run = await CliRun.RunAsync(
            ["crontab", "import", .. arguments.Split(' ')],
            "@daily a\n",
            "http://127.0.0.1:1"
        );

        Assert.Equal(2, run.ExitCode);
        Assert.Contains(message, Assert.Single(run.ErrorLines));
    }

    private static string JobJson(string members) =>
        """{"name":"a","schedule":"@daily","work":{"kind":"shell","command":"date"}""" + members + "}";

    private static Task<FakeServer> StartEmptyServerAsync(int status = 201, string body = """{"change":"created"}""") =>
        FakeServer.StartAsync(request =>
            request.StartsWith("GET ", StringComparison.Ordinal) ? RespondToRead(request) : (status, body)
        );

    private static (int, string) RespondToRead(string request) =>
        request.StartsWith("GET /api/jobs/", StringComparison.Ordinal)
            ? (404, "{}")
            : (200, """{"items":[],"labels":{}}""");

    private static IEnumerable<(string Request, string Body)> GetWriteRequests(FakeServer server) =>
        server.Requests.Where(request => !request.Request.StartsWith("GET ", StringComparison.Ordinal));
}
