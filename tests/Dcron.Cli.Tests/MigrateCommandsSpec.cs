using System.Text.Json;
using Dcron.Core.Jobs;

namespace Dcron.Cli.Tests;

public sealed class MigrateCommandsSpec : IAsyncLifetime
{
    private const string Jobs = """
        [{"id":"child","name":"child","schedule":"","parent_job":"parent","executor":"shell","executor_config":{"command":"x"},"success_count":3,"next":"0001-01-01T00:00:00Z"},
         {"id":"parent","name":"parent","timezone":"","schedule":"0 0 1 13 * 5","executor":"shell","executor_config":{"command":"a","mem_limit":"1GB"},"retries":2,"tags":null}]
        """;

    private ApiHost dcron = null!;

    private string Endpoint => dcron.Http.BaseAddress!.ToString();

    public async ValueTask InitializeAsync() => dcron = await ApiHost.StartAsync();

    public ValueTask DisposeAsync() => dcron.DisposeAsync();

    [Fact]
    public async Task Copies_parents_before_children_and_reports_behaviour_differences()
    {
        await using var dkron = await FakeServer.StartAsync(_ => (200, Jobs));

        var run = await CliRun.RunAsync(["migrate", "dkron", "--from", dkron.Url, "--endpoint", Endpoint]);

        Assert.Equal((0, "2 of 2 jobs copied\n"), (run.ExitCode, run.Out));
        foreach (var word in new[] { "zone: ", "either day", "no tags", "retries: ", "parent_job: the job starts" })
            Assert.Contains(word, run.Error);
        Assert.Equal("GET /v1/jobs", Assert.Single(dkron.Requests).Request);
        Assert.Equal(
            ["child"],
            (await dcron.GetAsync("/v1/jobs/parent"))
                .Json.GetProperty("dependent_jobs")
                .EnumerateArray()
                .Select(j => j.GetString()!)
        );
        Assert.Equal(3, (await dcron.GetAsync("/v1/jobs/child")).Json.GetProperty("success_count").GetInt32());
    }

    [Fact]
    public async Task Changes_nothing_in_a_dry_run()
    {
        await using var dkron = await FakeServer.StartAsync(_ => (200, Jobs));

        var run = await CliRun.RunAsync([
            "migrate",
            "dkron",
            "--from",
            dkron.Url + "/v1/",
            "--endpoint",
            Endpoint,
            "--dry-run",
        ]);

        Assert.Equal(0, run.ExitCode);
        Assert.Matches(@"(?m)^parent +0 0 1 13 \* 5 +- +yes$", run.Out);
        Assert.Empty(dcron.Client.Commands);
    }

    [Fact]
    public async Task The_disabled_option_copies_every_job_as_disabled()
    {
        await using var dkron = await FakeServer.StartAsync(_ => (200, Jobs));

        await CliRun.RunAsync(["migrate", "dkron", "--from", dkron.Url, "--endpoint", Endpoint, "--disabled"]);

        Assert.All((await dcron.GetAsync("/v1/jobs")).Json.EnumerateArray(), job =>
            Assert.True(job.GetProperty("disabled").GetBoolean())
        );
    }

    [Fact]
    public async Task A_rejected_job_blocks_the_migration_unless_keep_going_is_set()
    {
        var jobs = Jobs.Replace("0 0 1 13 * 5", "0 0 1 13 * 9", StringComparison.Ordinal)
            .Replace("\"parent_job\":\"parent\"", "\"parent_job\":\"\"", StringComparison.Ordinal)
            .Replace("\"schedule\":\"\"", "\"schedule\":\"@daily\"", StringComparison.Ordinal);
        await using var dkron = await FakeServer.StartAsync(_ => (200, jobs));

        var stopped = await CliRun.RunAsync(["migrate", "dkron", "--from", dkron.Url, "--endpoint", Endpoint]);
        Assert.Empty(dcron.Client.Commands);
        var partly = await CliRun.RunAsync([
            "migrate",
            "dkron",
            "--from",
            dkron.Url,
            "--endpoint",
            Endpoint,
            "--keep-going",
            "-o",
            "json",
        ]);

        Assert.Equal((1, 1), (stopped.ExitCode, partly.ExitCode));
        Assert.Contains(
            "parent: Job validation failed: can't parse job schedule: end of range (9) above maximum (6): 9.",
            stopped.Error
        );
        Assert.Equal(1, JsonElement.Parse(partly.Out).GetProperty("copied").GetInt32());
        Assert.Equal("child", Assert.Single(dcron.Client.Commands.OfType<JobCommand.Put>()).Job.Value);
    }

    [Fact]
    public async Task Exits_with_3_when_there_is_no_active_scheduler()
    {
        await using var both = await FakeServer.StartAsync(request =>
            request.StartsWith("GET", StringComparison.Ordinal) ? (200, Jobs) : (503, "No scheduler answers.")
        );

        var run = await CliRun.RunAsync(["migrate", "dkron", "--from", both.Url, "--endpoint", both.Url]);

        Assert.Equal(3, run.ExitCode);
        Assert.Contains("has no active scheduler", Assert.Single(run.ErrorLines));
    }

    [Theory]
    [InlineData("nowhere", 2)]
    [InlineData("http://127.0.0.1:1", 3)]
    public async Task Reports_an_invalid_or_unreachable_Dkron_address_in_one_line(string address, int exitCode)
    {
        var run = await CliRun.RunAsync(["migrate", "dkron", "--from", address, "--endpoint", Endpoint]);

        Assert.Equal(exitCode, run.ExitCode);
        Assert.Contains(address, Assert.Single(run.ErrorLines));
    }

    [Fact]
    public async Task Authenticates_with_the_credentials_in_the_URL_and_never_prints_them()
    {
        await using var dkron = await FakeServer.StartAsync(_ => (401, "{}"));

        var run = await CliRun.RunAsync([
            "migrate",
            "dkron",
            "--from",
            dkron.Url.Replace("://", "://me:s%40fe@", StringComparison.Ordinal),
            "--endpoint",
            Endpoint,
        ]);

        Assert.Equal("Basic " + Convert.ToBase64String("me:s@fe"u8), dkron.Headers["Authorization"]);
        Assert.Contains(dkron.Url, run.Error);
        Assert.DoesNotContain("fe@", run.Error);
    }

    [Fact]
    public async Task Does_not_print_the_password_of_an_invalid_address()
    {
        var run = await CliRun.RunAsync(["migrate", "dkron", "--from", "me:secret@old", "--endpoint", Endpoint]);

        Assert.Equal(2, run.ExitCode);
        Assert.DoesNotContain("secret", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Rejects_a_response_that_is_not_a_job_list()
    {
        await using var other = await FakeServer.StartAsync(_ => (200, "{}"));

        var run = await CliRun.RunAsync(["migrate", "dkron", "--from", other.Url, "--endpoint", Endpoint]);

        Assert.Contains("does not seem to be a Dkron", run.Error);
    }
}
