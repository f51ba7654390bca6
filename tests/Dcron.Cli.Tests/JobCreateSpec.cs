using Dcron.Application.Dkron;

namespace Dcron.Cli.Tests;

/// <summary><c>job create</c> and <c>job apply --dry-run</c> against the real API.</summary>
public sealed class JobCreateSpec : ApiSpec
{
    [Fact]
    public async Task Creates_the_same_job_as_the_equivalent_document()
    {
        const string document = """
            {"name":"a","description":"d","labels":{"team":"x"},"schedule":"0 3 * * *","timezone":"Europe/Berlin","overlap":"skip","timeout":"10m",
             "retry":{"attempts":3,"delay":"30s"},"target":{"tags":{"dc":"eu"}},
             "work":{"kind":"shell","arguments":["backup","--timeout","a b"],"environment":{"A":"b=c"}}}
            """;

        var run = await RunAsync(
            "job create a --schedule '0 3 * * *' --timezone Europe/Berlin --retries 2 --retry-delay 30s --timeout-after 10m "
                + "--overlap skip --description d -l team=x --tag dc=eu --env A=b=c -- backup --timeout 'a b'"
        );

        Assert.Equal((0, "created a\n"), (run.ExitCode, run.Out));
        Assert.Equal("unchanged a\n", (await RunAsync("job apply -f -", document)).Out);
    }

    [Fact]
    public async Task Creates_a_dependent_job_and_treats_a_single_argument_as_a_shell_command()
    {
        await RunAsync("--timeout 20s job create a --schedule @daily -- true");

        Assert.Equal(0, (await RunAsync("job create b --after a -- 'ls | wc -l'")).ExitCode);
        Assert.Equal(
            "unchanged b\n",
            (
                await RunAsync(
                    "job apply -f -",
                    "name: b\nafter: {jobs: [a]}\nwork: {kind: shell, command: ls | wc -l}"
                )
            ).Out
        );
    }

    [Fact]
    public async Task Create_never_overwrites_an_existing_job()
    {
        await RunAsync("job create a --schedule @daily -- true");

        var again = await RunAsync("job create a --schedule @hourly -- false");

        Assert.Equal(1, again.ExitCode);
        Assert.Contains("Job 'a' already exists and was not changed", again.Error);
        Assert.Equal("@daily", Assert.Single(Client.Projection.Current.Jobs).Definition.Schedule.Text);
    }

    [Theory]
    [InlineData("-- true", 2, "either --schedule or --after")]
    [InlineData("--schedule @daily --after b -- true", 2, "either --schedule or --after")]
    [InlineData("--after b --timezone UTC -- true", 2, "--timezone requires --schedule")]
    [InlineData("--schedule @daily", 2, "--help")]
    [InlineData("--schedule 0 3 x -- true", 2, "Unexpected argument '3'")]
    [InlineData("--schedule @daily --timeout 10m -- true", 2, "Use --timeout-after")]
    [InlineData("--schedule @daily --retries -1 -- true", 2, "--retries must be from 0 to 99")]
    [InlineData("--schedule @daily --retry-delay 1s -- true", 2, "--retry-delay requires --retries")]
    [InlineData("--schedule @daily --overlap never -- true", 2, "never")]
    [InlineData("--schedule @daily --env A=1 --env A=2 -- true", 2, "more than once")]
    [InlineData("--schedule @daily --dry-run -- true", 2, "Unknown option '--dry-run'")]
    [InlineData("--schedule sometimes -- true", 1, "schedule: ")]
    public async Task Creates_nothing_from_invalid_options(string options, int exitCode, string error)
    {
        var run = await RunAsync("job create a " + options);

        Assert.Contains(error, run.Error);
        Assert.Equal(exitCode, run.ExitCode);
        Assert.Empty(Client.Projection.Current.Jobs);
    }

    [Fact]
    public async Task A_dry_run_of_apply_reports_each_job_and_changes_none()
    {
        const string file = """
            {"name":"a","schedule":"@hourly","work":{"kind":"noop"}} {"name":"b","schedule":"@daily","work":{"kind":"noop"}} {"name":"c","schedule":"@daily"}
            """;
        await RunAsync("job create a --schedule @daily -- true");

        var run = await RunAsync("job apply -f - --dry-run", file);

        Assert.Equal((1, "updated a (dry run)\ncreated b (dry run)\n"), (run.ExitCode, run.Out));
        Assert.Contains("document 3: job 'c': work", run.Error);
        Assert.Equal("@daily", Assert.Single(Client.Projection.Current.Jobs).Definition.Schedule.Text);
    }

    [Theory]
    [InlineData(400)]
    [InlineData(404)]
    [InlineData(200)]
    public async Task A_dry_run_of_apply_fails_if_the_server_does_not_confirm_it(int status)
    {
        await using var server = await FakeServer.StartAsync(_ => (status, "{}"));

        var run = await server.RunAsync("name: a", ["job", "apply", "-f", "-", "--dry-run"]);

        Assert.Equal((1, ""), (run.ExitCode, run.Out));
        Assert.Equal("POST /api/jobs:apply?dryRun=true", Assert.Single(server.Requests).Request);
    }

    [Fact]
    public async Task Job_get_shows_an_empty_label_value_as_empty_quotes()
    {
        await RunAsync("job create a --schedule @daily --label critical= -- true");

        Assert.Matches("labels.critical +\"\"\n", (await RunAsync("job get a")).Out);
    }

    [Fact]
    public async Task Restore_says_when_there_is_nothing_to_restore()
    {
        await RunAsync("job create a --schedule @daily -- true");

        var live = await RunAsync("job restore a");
        var unknown = await RunAsync("job restore b");

        Assert.Equal((0, "a is not deleted; nothing to restore\n"), (live.ExitCode, live.Out));
        Assert.Equal(1, unknown.ExitCode);
        Assert.Contains("Run 'dcron job list --deleted'", unknown.Error);
    }

    [Theory]
    [InlineData("run bakcup", true)]
    [InlineData("run backp --dry-run", true)]
    [InlineData("job show back", true)]
    [InlineData("job pause backup backupp", true)]
    [InlineData("job rm backups", true)]
    [InlineData("job kill backups", true)]
    [InlineData("logs backups", true)]
    [InlineData("job show payroll", false)]
    public async Task Suggests_a_job_with_a_similar_name(string call, bool suggests)
    {
        await RunAsync("job create backup --schedule @daily -- true");

        var run = await RunAsync(call);

        Assert.Equal((1, suggests), (run.ExitCode, run.ErrorLines.Contains("  Did you mean 'backup'?")));
    }

    [Theory]
    [InlineData("job ls -l pool=db,team=x", "'pool=db,team=x' means the label 'pool' with the value 'db,team=x'.")]
    [InlineData("job ls -l pool==db", "'pool==db' means the label 'pool' with the value '=db'.")]
    [InlineData("job ls -l pool!=zz", "'pool!=zz' means the label 'pool!' with the value 'zz'.")]
    [InlineData("job pause -l pool=db,team=x", "'pool=db,team=x' means the label 'pool' with the value 'db,team=x'.")]
    [InlineData("change pause -l pool==db --dry-run", "'pool==db' means the label 'pool' with the value '=db'.")]
    [InlineData(
        "job create b --after a -l dc=eu,us -- true",
        "'dc=eu,us' means the label 'dc' with the value 'eu,us'. Repeat --label for several labels."
    )]
    [InlineData("job ls -l dc=eu,us", null)]
    [InlineData("job ls -l pool=web", null)]
    public async Task Warns_when_the_label_option_uses_Kubernetes_selector_syntax(string call, string? meaning)
    {
        const string warning = "Warning: --label takes one exact NAME=VALUE and does not support lists, == or !=. ";
        await RunAsync("job create a --schedule @daily -l pool=db -l team=x -l dc=eu,us -- true");

        var run = await RunAsync(call);

        Assert.Equal(
            meaning,
            run.ErrorLines.SingleOrDefault(line => line.StartsWith(warning, StringComparison.Ordinal))?[
                warning.Length..
            ]
        );
    }

    [Theory]
    [InlineData("sycn2", "Job 'sycn2' does not exist. Did you mean 'sync2'?\n")]
    [InlineData("payroll", "Job 'payroll' does not exist.\n")]
    [InlineData("sync2", "")]
    public async Task An_empty_execution_list_says_if_the_job_does_not_exist(string job, string note)
    {
        await RunAsync("job create sync2 --schedule @manually -- true");

        Assert.Equal(
            new CliRun(0, "", "No executions match the filters.\n" + note),
            await RunAsync($"execution ls --job {job} -o name")
        );
    }

    [Theory]
    [InlineData("extrct", "  Did you mean 'extract'? Use 'dcron job edit load2' to correct it.\n")]
    [InlineData("load1", "")]
    public async Task Suggests_a_similar_name_when_the_upstream_job_does_not_exist(string upstream, string hint)
    {
        await RunAsync("job create extract --schedule @daily -- true");

        var run = await RunAsync($"job create load2 --after {upstream} -- true");

        Assert.Equal(0, run.ExitCode);
        Assert.EndsWith($"Warning: after: job '{upstream}' does not exist yet\n{hint}", run.Error);
    }

    [Theory]
    [InlineData("job apply -f -")]
    [InlineData("job apply -f - --dry-run")]
    public async Task Apply_prefixes_each_warning_with_Warning(string call)
    {
        var run = await RunAsync(call, "name: b\nafter: {jobs: [a]}\nwork: {kind: noop}");

        Assert.Matches("(?m)^Warning: standard input.*: job 'b': after: job 'a' does not exist yet$", run.Error);
    }

    private Task<CliRun> RunAsync(string line, string input = "") =>
        CliRun.RunAsync([.. ShellWords.Split(line, out _)], input, Host.Http.BaseAddress!.ToString());
}
