using Dcron.Actors.Settings;

namespace Dcron.Runners.Tests;

public sealed class LaunchWarmUpSpec
{
    [Theory]
    [InlineData("", 0)]
    [InlineData("allow.kinds = [http]", null)]
    public async Task Starts_a_shell_only_if_the_node_allows_shell_jobs(string rule, int? exitCode)
    {
        using var node = new ConfiguredNode();
        var settings = DcronSettings.FromConfig(DcronSettings.ReferenceConfig) with { NodeName = "n1" };

        var end = await LaunchWarmUp.RunAsync(
            RunnerSet.CreateWithAllRunners(node.CreateRules(rule)),
            settings.NodeName,
            settings.OutputLimitBytes,
            TimeProvider.System
        );

        Assert.Equal(exitCode, end.ExitCode);
    }
}
