using Akka.Configuration;
using Akka.Event;
using Dcron.Actors.Executor;
using Dcron.Actors.Executor.Copies;
using Dcron.Actors.Settings;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Platform;
using Dcron.Runners.Policy;
using Dcron.Runners.Shell;
using Dcron.Runners.Tests.Http;

namespace Dcron.Runners.Tests.Policy;

public sealed class AllowanceSpec : IDisposable
{
    private const string Refused = "not allowed on node n1: dcron.executor.allow.";

    private static readonly ShellWork Echo = new() { Command = "echo ran" };

    private readonly ConfiguredNode node = new();

    public void Dispose() => node.Dispose();

    [Theory]
    [InlineData("kinds = [shell]", null)]
    [InlineData("kinds = [http]", "kinds does not allow work of kind 'shell'")]
    [InlineData("kinds = []", "kinds")]
    [InlineData("labels = [\"team=db\", \"team=w*\"]", null)]
    [InlineData("labels = [\"team=db\"]", "labels does not allow this job, by its labels; it allows [team=db]")]
    [InlineData("labels = [\"*\", \"!team=web\"]", "labels")]
    [InlineData("users = [\"ME\"]", null)]
    [InlineData("users = [\"*\", \"!ME\"]", "users does not allow the user")]
    [InlineData("commands = [\"echo ran\"]", null)]
    [InlineData("commands = [\"echo *\", echo]", "commands does not allow this command")]
    [InlineData("programs = [\"/opt/jobs/*\"]", "programs does not allow commands for a shell")]
    [InlineData("folders = []", null)]
    public Task Runs_an_allowed_command_or_names_the_rule_that_denies_it(string rule, string? refusal) =>
        AssertRunResultAsync(rule.Replace("ME", Environment.UserName, StringComparison.Ordinal), Echo, refusal);

    [Fact]
    public Task Allow_lists_also_apply_to_no_op_jobs() =>
        AssertRunResultAsync("kinds = [shell]", new NoopWork(), "kinds does not allow work of kind 'noop'");

    [Theory]
    [InlineData("programs = [\"/bin/echo\"]", "echo", null)]
    [InlineData("programs = [\"DATA/jobs/*\"]", "jobs/echo", null)]
    [InlineData("programs = [\"DATA/jobs/*\"]", "jobs/../echo", "programs does not allow the program 'DATA/echo'")]
    [InlineData(
        "programs = [\"DATA/jobs/*\"]",
        "jobs/link",
        "programs does not allow the program 'DATA/echo', to which 'DATA/jobs/link' leads"
    )]
    [InlineData("programs = [\"DATA/jobs/link\"]", "jobs/link", null)]
    [InlineData("programs = [\"DATA/echo\"]", "jobs/link", "programs")]
    [InlineData("programs = [\"*\", \"!DATA/echo\"]", "jobs/link", "programs")]
    [InlineData("commands = [\"df -h\"]", "echo", "commands does not allow the program")]
    public Task Checks_a_program_by_its_real_path(string rule, string program, string? refusal)
    {
        Directory.CreateDirectory(Path.Combine(node.Data, "jobs"));
        foreach (var copy in (string[])["echo", "jobs/echo"])
            File.Copy("/bin/echo", Path.Combine(node.Data, copy));
        File.CreateSymbolicLink(Path.Combine(node.Data, "jobs/link"), "../echo");
        // A bare name is looked up in PATH, which may lack the system's directories.
        var echo = Environment
            .GetEnvironmentVariable("PATH")!
            .Split(':')
            .Select(directory => Path.Combine(directory, "echo"))
            .First(File.Exists);
        if (echo != "/usr/bin/echo")
            rule = rule.Replace("/bin/echo", echo, StringComparison.Ordinal);
        return AssertRunResultAsync(
            rule,
            new ShellWork { Arguments = [program, "ran"], WorkingDirectory = node.Data },
            refusal
        );
    }

    [Fact]
    public async Task A_custom_shell_or_variable_cannot_subvert_an_allowed_command()
    {
        const string listed = "commands = [\"echo ran\"]";
        await AssertRunResultAsync(listed, Echo with { Shell = "/bin/echo" }, "commands does not allow the program");
        await AssertRunResultAsync(
            listed,
            Echo with
            {
                Shell = "/bin/sh",
                Environment = ConfiguredNode.ParsePairs("LANG=C"),
            },
            null
        );
        await AssertRunResultAsync(
            listed,
            Echo with
            {
                Environment = ConfiguredNode.ParsePairs("PATH=/tmp"),
            },
            "environment does not allow the variable 'PATH'"
        );
        await AssertRunResultAsync(
            listed + ", environment = [PATH]",
            Echo with
            {
                Environment = ConfiguredNode.ParsePairs("PATH=/tmp"),
            },
            null
        );
        await AssertRunResultAsync(
            "environment = [\"APP_*\"]",
            Echo with
            {
                Environment = ConfiguredNode.ParsePairs("LANG=C"),
            },
            "environment"
        );
    }

    [Fact]
    public async Task Passes_loader_variables_to_the_job_but_not_to_its_root_wrapper()
    {
        Assert.SkipUnless(Account.NodeIsRoot, "needs root");
        var work = new ShellWork
        {
            Command = "env | grep LD_LIB",
            User = "daemon",
            Environment = ConfiguredNode.ParsePairs("LD_LIBRARY_PATH=/a \"$(b)"),
        };

        Assert.DoesNotContain(
            "LD_LIBRARY_PATH",
            Launch.Create(work, Runs.Create(work), new NodeEnvironment(ConfiguredNode.ParsePairs())).Environment.Keys
        );
        Assert.Equal(
            ("", "LD_LIBRARY_PATH=/a \"$(b)\n"),
            await node.RunAsync("allow.users = [\"*\", \"!root\"]", work)
        );
    }

    [Theory]
    [InlineData("srv", null)]
    [InlineData("srv2", "folders does not allow the working directory 'DATA/srv2'")]
    [InlineData("srv/out", "folders does not allow the working directory 'DATA/srv2'")]
    public Task Checks_the_working_directory_against_the_allowed_directories(string folder, string? refusal)
    {
        foreach (var name in (string[])["srv/a", "srv2/a"])
            node.Write(name, "");
        Directory.CreateSymbolicLink(Path.Combine(node.Data, "srv/out"), "../srv2");
        return AssertRunResultAsync(
            "folders = [\"DATA/srv\"]",
            Echo with
            {
                WorkingDirectory = Path.Combine(node.Data, folder),
            },
            refusal
        );
    }

    [Theory]
    [InlineData("folders = [\"DATA/srv\"]", "folders does not allow output files in 'DATA/logs'")]
    [InlineData("users = [daemon]", "users does not allow the node's own account")]
    public async Task Writes_no_output_file_that_a_rule_denies(string rule, string refusal)
    {
        var rules = node.CreateRules("allow." + rule);
        var run = WithOutputFile();

        Assert.StartsWith(Refused + refusal, (await node.RunAsync(rules, run)).Reason, StringComparison.Ordinal);
        await CopyAsync(run, rules);
        Assert.Empty(Directory.GetFileSystemEntries(node.Data));
    }

    [Fact]
    public async Task Replaces_a_symlink_at_the_output_path_instead_of_writing_to_its_target()
    {
        var other = node.Write("logs/other", "as it was");
        var run = WithOutputFile();
        var link = File.CreateSymbolicLink(
            Path.Combine(node.Data, "logs", run.Attempt.Id.ToString().Replace('/', '.') + ".log"),
            other
        );
        run.Output.Append("output");

        await CopyAsync(run, NodeRules.Default);

        Assert.Equal(("as it was", "output"), (File.ReadAllText(other), File.ReadAllText(link.FullName)));
    }

    [Fact]
    public async Task No_job_may_use_the_node_certificate()
    {
        await using var server = new OneAnswerServer(OneAnswerServer.FormatResponse(""));
        var work = new HttpWork
        {
            Url = server.Url,
            Tls = new HttpTls(false, null, node.Write("trust/node.pem", ""), null),
        };

        Assert.Contains(
            "no job may use the client certificate 'DATA/trust/node.pem'",
            (await node.RunAsync("", work)).Reason,
            StringComparison.Ordinal
        );
        Assert.Equal(("", "ran\n"), await node.RunAsync("", Echo with { WorkingDirectory = node.Data }));
    }

    [Fact]
    public void No_job_may_use_the_configured_node_key()
    {
        var key = node.Write("own.key", "");
        var config = ConfigurationFactory
            .ParseString($"dcron.trust {{ certificate = own.pem, key = \"{key}\" }}")
            .WithFallback(DcronSettings.ReferenceConfig);
        var run = Runs.Create(
            new HttpWork { Url = "https://example.test", Tls = new HttpTls(false, null, "copy.pem", key) }
        );

        Assert.Throws<NotAllowedException>(() =>
            NodeRules.Create(RunnerSettings.Read(config), _ => null, node.Warnings.Add).Policy.CheckWork(run.Attempt)
        );
    }

    [Theory]
    [InlineData("https://*.example.test/*", "https://A.example.test/x?y", true)]
    [InlineData("https://*.example.test/*", "https://other.test/.example.test/", false)]
    [InlineData("https://*.example.test/*", "https://a.example.test@other.test/", false)]
    [InlineData("https://*.example.test/*", "http://a.example.test/", false)]
    [InlineData("https://example.test", "https://example.test:8443/", false)]
    [InlineData("*://example.test:*", "https://example.test./a", true)]
    [InlineData("https://example.test/hooks/*", "https://example.test/hooks/%2e%2e/admin", false)]
    public void Matches_a_URL_component_by_component(string pattern, string url, bool allowed) =>
        Assert.Equal(
            allowed ? null : typeof(NotAllowedException),
            Record
                .Exception(() => node.CreateRules($"allow.urls = [\"{pattern}\"]").Policy.CheckUrl(new Uri(url)))
                ?.GetType()
        );

    [Fact]
    public async Task Sends_nothing_to_a_denied_URL_even_after_a_redirect()
    {
        await using var other = new OneAnswerServer(OneAnswerServer.FormatResponse(""));
        await using var first = new OneAnswerServer(
            OneAnswerServer.FormatResponse("", "302 Found", $"Location: {other.Url}\r\n")
        );

        foreach (var url in (string[])[first.Url, other.Url])
            await AssertRunResultAsync(
                $"urls = [\"{first.Url}*\"]",
                new HttpWork { Url = url },
                $"urls does not allow the address '{other.Url}'"
            );

        Assert.Equal((1, 0), (first.Requests.Count, other.Requests.Count));
    }

    private Run WithOutputFile()
    {
        var run = Runs.Create(Echo);
        return run with
        {
            Attempt = run.Attempt with
            {
                CopyOutput = [new OutputCopy(OutputPlace.File, Path.Combine(node.Data, "logs"))],
            },
        };
    }

    private Task<WorkEnded> CopyAsync(Run run, NodeRules rules) =>
        new OutputCopier(NoLogger.Instance, TimeProvider.System, new SystemLog(Path.Combine(node.Data, "log")))
            .CopyAsync(
                new WorkEnded(run.Attempt, Outcome.Failed, null, "", default, run.Output),
                rules.Policy,
                CancellationToken.None
            )
            .AsTask();

    private async Task AssertRunResultAsync(string rules, WorkSpec work, string? refusal)
    {
        var (reason, output) = await node.RunAsync($"allow {{ {rules} }}", work, "team=web");
        if (refusal is null)
            Assert.Equal("", reason);
        else
            Assert.StartsWith(Refused + refusal, reason, StringComparison.Ordinal);
        Assert.Equal(refusal is null ? "ran\n" : "", output);
    }
}
