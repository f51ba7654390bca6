using System.Runtime.Versioning;
using Akka.Event;
using Dcron.Actors.Executor;
using Dcron.Actors.Executor.Copies;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Platform;
using Dcron.Runners.Policy;
using Dcron.Runners.Tests.Http;

namespace Dcron.Runners.Tests.Policy;

[UnsupportedOSPlatform("windows")]
public sealed class TeamRulesSpec : IDisposable
{
    private const string Refused = "not allowed on node n1: dcron.executor.";

    private static readonly ShellWork Echo = new() { Command = "echo ran" };

    private readonly ConfiguredNode node = new();

    public void Dispose() => node.Dispose();

    [Theory]
    [InlineData("kinds = [http]")]
    [InlineData("users = [somebody-else]")]
    [InlineData("commands = [df]")]
    [InlineData("environment = [TZ]")]
    [InlineData("folders = [\"DATA/a\"]")]
    public async Task Label_allow_lists_restrict_only_matching_jobs_and_other_labels_cannot_lift_them(string list)
    {
        var settings = $"allow-by-label {{ \"team=a\" {{ {list} }}\n\"example.org/tier=*\" {{ users = [\"*\"] }} }}";
        var work = Echo with { WorkingDirectory = node.Data, Environment = ConfiguredNode.ParsePairs("LANG=C") };

        Assert.Equal(("", "ran\n"), await node.RunAsync(settings, work, "team=b"));
        var (reason, _) = await node.RunAsync(settings, work, "team=a", "example.org/tier=1");
        Assert.StartsWith(
            $"{Refused}allow-by-label.\"team=a\".{list.Split(' ')[0]} does not allow",
            reason,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Label_allow_lists_do_not_widen_the_node_allow_lists() =>
        Assert.StartsWith(
            Refused + "allow.kinds",
            (
                await node.RunAsync(
                    "allow.kinds = [http], allow-by-label { \"team=a\" { kinds = [shell] } }",
                    Echo,
                    "team=a"
                )
            ).Reason,
            StringComparison.Ordinal
        );

    [Fact]
    public async Task Label_allow_lists_apply_to_redirects()
    {
        await using var other = new OneAnswerServer(OneAnswerServer.FormatResponse(""));
        await using var first = new OneAnswerServer(
            OneAnswerServer.FormatResponse("", "302 Found", $"Location: {other.Url}\r\n")
        );

        var (reason, _) = await node.RunAsync(
            $"allow-by-label {{ \"team=a\".urls = [\"{first.Url}*\"] }}",
            new HttpWork { Url = first.Url },
            "team=a"
        );

        Assert.StartsWith(Refused + "allow-by-label.\"team=a\".urls", reason, StringComparison.Ordinal);
        Assert.Empty(other.Requests);
    }

    [Theory]
    [InlineData("", "")]
    [InlineData(
        "secrets-require-rule = on",
        Refused + "secrets-require-rule does not allow the secret 'a', which has no rule in dcron.executor.secrets"
    )]
    [InlineData("secrets-require-rule = on, secrets.a = [\"team=a\"]", "")]
    [InlineData("secrets-require-rule = on, secrets.a = [\"*\"]", "")]
    public async Task The_node_can_be_configured_to_refuse_secrets_that_have_no_access_rule(
        string settings,
        string reason
    )
    {
        node.Variables["DCRON_SECRET_A"] = "some-value";
        Assert.Equal(reason, (await node.RunAsync(settings, Echo with { Stdin = "${secret:a}" }, "team=a")).Reason);
    }

    [Theory]
    [InlineData("team=b*", "team", "billing", true)]
    [InlineData("team=b*", "team=b", "x", false)]
    [InlineData("*=b", "team", "a=b", false)]
    [InlineData("team=*", "team", "", true)]
    [InlineData("team=a=b", "team", "a=b", true)]
    public void Compares_the_name_and_the_value_of_a_label_separately(
        string entry,
        string name,
        string value,
        bool allowed
    ) =>
        Assert.Equal(
            allowed,
            Record.Exception(() =>
                new AllowRule("rule", [entry]).CheckLabels(ConfiguredNode.ParsePairs().Add(name, value))
            )
                is not NotAllowedException
        );

    [Theory]
    [InlineData("a/..%2Fb/x", null, false)]
    [InlineData("a/%252e%252e%255cb", null, false)]
    [InlineData("a/..;/b/x", null, false)]
    [InlineData("a//admin/x", null, false)]
    [InlineData("a/group%2Fproject", null, true)]
    [InlineData("a/x", "b.localhost", false)]
    [InlineData("a/x", "b.localhost@a.localhost", false)]
    [InlineData("a/x", "a.localhost", true)]
    public async Task Sends_no_request_that_a_proxy_would_route_outside_the_allow_list(
        string path,
        string? host,
        bool allowed
    )
    {
        await using var server = new OneAnswerServer(OneAnswerServer.FormatResponse(""));
        var settings = $"allow.urls = [\"{server.Url}a/*\", \"!{server.Url}a/admin/*\", \"http://a.localhost:*/a/*\"]";
        var work = new HttpWork
        {
            Url = server.Url + path,
            Headers = host is null ? ConfiguredNode.ParsePairs() : ConfiguredNode.ParsePairs("host=" + host),
        };

        var (reason, _) = await node.RunAsync(settings, work);

        Assert.Equal(
            (allowed, allowed ? 1 : 0),
            (!reason.StartsWith(Refused + "allow.urls", StringComparison.Ordinal), server.Requests.Count)
        );
    }

    [Fact]
    public async Task Copies_output_only_into_the_directories_allowed_for_the_label() =>
        Assert.Empty(await CopyAsync("allow-by-label { \"team=a\".folders = [\"DATA/a\"] }", Echo));

    [Fact]
    public async Task A_private_output_file_is_readable_by_its_owner_only() =>
        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite,
            File.GetUnixFileMode(Assert.Single(await CopyAsync("private-output-files = on", Echo)))
        );

    [Fact]
    public async Task A_private_output_file_belongs_to_the_user_of_the_job()
    {
        Assert.SkipUnless(Account.NodeIsRoot, "needs root");
        var file = Assert.Single(await CopyAsync("private-output-files = on", Echo with { User = "daemon" }));

        Assert.Equal(
            ("", "daemon\n"),
            await node.RunAsync("", new ShellWork { Arguments = ["stat", "-c", "%U", file] })
        );
    }

    private async Task<string[]> CopyAsync(string settings, ShellWork work)
    {
        var run = Runs.Create(work);
        var attempt = run.Attempt with
        {
            Labels = ConfiguredNode.ParsePairs("team=a"),
            CopyOutput = [new OutputCopy(OutputPlace.File, Path.Combine(node.Data, "b"))],
        };
        await new OutputCopier(
            NoLogger.Instance,
            TimeProvider.System,
            new SystemLog(Path.Combine(node.Data, "log"))
        ).CopyAsync(
            new WorkEnded(attempt, Outcome.Succeeded, 0, "", default, run.Output),
            node.CreateRules(settings).Policy,
            CancellationToken.None
        );
        return Directory.GetFiles(node.Data, "*", SearchOption.AllDirectories);
    }
}
