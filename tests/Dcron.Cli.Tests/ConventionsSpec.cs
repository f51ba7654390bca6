namespace Dcron.Cli.Tests;

/// <summary>Aliases, suggestions and notes that users expect from other command-line tools.</summary>
public sealed class ConventionsSpec
{
    [Theory]
    [InlineData("job ls -l team=a", "job list --label team=a")]
    [InlineData("job get get", "job show get")]
    [InlineData("job rm rm ls", "job delete rm ls")]
    [InlineData("job pause -l team=a", "job pause --label team=a")]
    [InlineData("job why a --since 2h", "job why a --from 2h")]
    [InlineData("execution ls --since 2h", "execution list --from 2h")]
    [InlineData("audit --since 2h", "audit --from 2h")]
    [InlineData("node ls", "node list")]
    [InlineData("calendar rm c", "calendar delete c")]
    public async Task An_alias_sends_the_same_request(string alias, string original)
    {
        await using var server = await FakeServer.StartAsync(_ => (403, "{}"));

        Assert.Equal(await server.RunAsync(original.Split(' ')), await server.RunAsync(alias.Split(' ')));
        Assert.Equal(2, server.Requests.Count);
        Assert.Single(server.Requests.Distinct());
    }

    [Theory]
    [InlineData("jbo list", "Unknown command 'jbo' for 'dcron'. Did you mean 'dcron job'?")]
    [InlineData("jbo --help", "Unknown command 'jbo' for 'dcron'. Did you mean 'dcron job'?")]
    [InlineData("help secret", "Unknown command 'secret' for 'dcron'.")]
    [InlineData("job lst -h", "Did you mean 'dcron job list'?")]
    [InlineData("silences", "Did you mean 'dcron alert silence'?")]
    [InlineData("service install", "Did you mean 'dcrond service'?")]
    [InlineData("jobs", "Did you mean 'dcron job'?")]
    [InlineData("exec list", "Did you mean 'dcron execution'?")]
    [InlineData("job lst", "Did you mean 'dcron job list'?")]
    [InlineData("ls", "Did you mean 'dcron job list'?")]
    [InlineData("job logs a", "Did you mean 'dcron logs'?")]
    [InlineData("get jobs", "Did you mean 'dcron job list'?")]
    [InlineData("get nodes", "Did you mean 'dcron node list'?")]
    [InlineData("get backup-db", "Did you mean 'dcron job show'?")]
    [InlineData("job create a --retry 2 -- true", "Unknown option '--retry'. Did you mean '--retries'?")]
    [InlineData(
        "job create a --overlap forbid -- true",
        "Invalid value 'forbid' for option '--overlap'. Valid values: allow, skip, queue, replace. Run"
    )]
    [InlineData(
        "job ls -l a=b -l c=d",
        "dcron: Option '-l' can be given only once. --label takes one exact NAME=VALUE"
    )]
    [InlineData("job ls --state a --state b", "dcron: Option '--state' can be given only once. Run")]
    [InlineData("report --since 2h", "Unknown option '--since'. Run 'dcron report --help' for usage.")]
    [InlineData("job frobnicate", "Available commands: list, show,")]
    [InlineData(
        "job list --lable a=b",
        "Unknown option '--lable'. Did you mean '--label'? Run 'dcron job list --help' for usage."
    )]
    public async Task Suggests_a_similar_command_or_option(string call, string error)
    {
        var run = await CliRun.RunAsync(call.Split(' '));

        Assert.Equal(2, run.ExitCode);
        Assert.Contains(error, Assert.Single(run.ErrorLines));
    }

    [Fact]
    public async Task Help_is_also_a_command() =>
        Assert.Equal(await CliRun.RunAsync(["job", "rm", "--help"]), await CliRun.RunAsync(["help", "job", "rm"]));

    [Theory]
    [InlineData("job list -l team=biling -o name", "No jobs match the filters.\n")]
    [InlineData("job list --sort name -o name", "")]
    [InlineData("execution list --outcome Failed -o name", "No executions match the filters.\n")]
    [InlineData("execution list -o name", "")]
    public async Task Says_on_standard_error_that_a_filter_matches_nothing(string call, string note)
    {
        await using var server = await FakeServer.StartAsync(_ => (200, """{"items":[]}"""));

        Assert.Equal(new CliRun(0, "", note), await server.RunAsync(call.Split(' ')));
    }

    [Fact]
    public async Task Version_lists_the_server_versions_and_works_without_a_server()
    {
        var client = typeof(Dcron.Cli.CommandLine).Assembly.GetName().Version!.ToString(3);
        await using var server = await FakeServer.StartAsync(_ =>
            (200, """{"items":[{"version":"0.2.0"},{"version":"0.1.0"},{"version":"0.2.0"}]}""")
        );
        await using var down = await FakeServer.StartAsync(_ => (503, "{}"));

        Assert.Equal(new CliRun(0, $"client  {client}\n", ""), await server.RunAsync("version", "--client"));
        Assert.Empty(server.Requests);
        Assert.Equal($"client  {client}\nserver  0.1.0, 0.2.0\n", (await server.RunAsync("version")).Out);
        var alone = await down.RunAsync("version", "-o", "json");
        Assert.Equal((0, $$"""{"client":"{{client}}","servers":[]}"""), (alone.ExitCode, alone.Out.TrimEnd()));
        Assert.StartsWith("Server version unavailable", alone.Error);
    }
}
