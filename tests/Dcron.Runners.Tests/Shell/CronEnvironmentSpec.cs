using System.Collections;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Platform;
using Dcron.Runners.Policy;
using Dcron.Runners.Shell;

namespace Dcron.Runners.Tests.Shell;

public sealed class CronEnvironmentSpec : IDisposable
{
    private static readonly CronLaunch DefaultCronLaunch = new();

    private readonly ConfiguredNode node = new();

    public void Dispose() => node.Dispose();

    [Fact]
    public void A_crontab_line_gets_cron_variables_and_none_from_the_node()
    {
        var own = Account.FindNodeUser()!;
        var work = new ShellWork
        {
            Command = "env",
            User = own.Name,
            Environment = ConfiguredNode.ParsePairs("LOGNAME=other", "A=1"),
        };

        var launch = Launch.Create(
            work,
            Runs.Create(work) with
            {
                CronLaunch = DefaultCronLaunch,
            },
            new NodeEnvironment(new Hashtable { ["LANG"] = "C", ["PATH"] = "/node" })
        );

        Assert.Equal(
            ConfiguredNode
                .ParsePairs("A=1", $"HOME={own.Home}", $"LOGNAME={own.Name}", "PATH=/usr/bin:/bin", "SHELL=/bin/sh")
                .ToDictionary(),
            launch
                .Environment.Where(variable => !variable.Key.StartsWith("DCRON_", StringComparison.Ordinal))
                .ToDictionary()
        );
    }

    [Fact]
    public void A_container_job_under_a_numeric_uid_inherits_the_environment_except_credentials()
    {
        var work = new ShellWork
        {
            Command = "env",
            User = "54321",
            WorkingDirectory = "~",
            Environment = ConfiguredNode.ParsePairs("B=file"),
        };
        var rules = NodeRules.Create(
            new RunnerOptions { InheritedVariablePatterns = ["PATH"], CredentialVariables = ["TOKEN"] },
            _ => null,
            _ => { }
        );
        var variables = new Hashtable
        {
            ["A"] = "node",
            ["B"] = "node",
            ["TOKEN"] = "hidden",
            ["DCRON__STORE"] = "hidden",
        };

        var launch = Launch.Create(
            work,
            Runs.Create(work) with
            {
                CronLaunch = DefaultCronLaunch with { InheritsEnvironment = true },
                Rules = rules,
            },
            new NodeEnvironment(variables)
        );

        Assert.Equal(
            ("node", "file", Environment.CurrentDirectory),
            (launch.Environment["A"], launch.Environment["B"], launch.WorkingDirectory)
        );
        Assert.DoesNotContain("hidden", launch.Environment.Values);
    }

    [Fact]
    public async Task A_node_that_cannot_open_PAM_sessions_runs_watched_lines_but_fails_other_PAM_jobs()
    {
        var work = new ShellWork
        {
            Command = "umask; pwd",
            User = Environment.UserName,
            Pam = true,
            Environment = ConfiguredNode.ParsePairs("HOME=/usr"),
        };

        Assert.Equal(
            ("", "0022\n/usr\n"),
            await node.RunAsync(node.CreateRules(""), Runs.Create(work) with { CronLaunch = DefaultCronLaunch })
        );
        Assert.StartsWith(
            "not started: node n1 cannot open a PAM session",
            (await node.RunAsync("", work)).Reason,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(false, "${SECRET:DB}\n")]
    [InlineData(true, "CORRECT-HORSE\n")]
    public async Task Substitutes_secrets_only_for_a_crontab_that_may_use_them(bool mayUseSecrets, string output)
    {
        node.Write("secrets/db", "correct-horse");
        var work = new ShellWork
        {
            Command = "echo $A | tr a-z A-Z",
            User = Environment.UserName,
            Environment = ConfiguredNode.ParsePairs("A=${secret:db}"),
        };

        Assert.Equal(
            ("", output),
            await node.RunAsync(
                node.CreateRules(""),
                Runs.Create(work) with
                {
                    CronLaunch = DefaultCronLaunch with { MayUseSecrets = mayUseSecrets },
                }
            )
        );
    }
}
