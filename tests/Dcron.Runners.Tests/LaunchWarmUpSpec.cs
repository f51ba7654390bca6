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
        var settings = DcronSettings.From(DcronSettings.Reference) with { NodeName = "n1" };

        var end = await LaunchWarmUp.RunAsync(
            RunnerSet.All(node.CreateRules(rule)),
            settings.NodeName,
            settings.OutputLimit,
            TimeProvider.System
        );

        Assert.Equal(exitCode, end.ExitCode);
    }
}
