using System.Collections;
using Dcron.Core.Work;
using Dcron.Runners.Shell;

namespace Dcron.Runners.Tests.Secrets;

public sealed class InheritedSecretsSpec
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_sensitive_variable_of_the_node_is_masked(bool isContainer)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "needs sh");
        var variables = new Hashtable
        {
            ["DB_PASSWORD"] = "pelican-4711",
            ["TOKEN_FILE"] = "/run/token-file",
            ["GREETING"] = "hello-world",
        };
        var runners = new RunnerSet(new ShellRunner { NodeVariables = new NodeEnvironment(variables) });
        var run = Runs.Create(new ShellWork { Command = "echo $DB_PASSWORD $TOKEN_FILE $GREETING" });

        await runners.RunAsync(
            run with
            {
                CronLaunch = isContainer ? new CronLaunch { InheritsEnvironment = true } : null,
            },
            CancellationToken.None
        );

        Assert.Equal("*** /run/token-file hello-world\n", run.Output.ToText());
    }
}
