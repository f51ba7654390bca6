using System.Globalization;
using Dcron.Core.Primitives;

namespace Dcron.Node.Tests.Configuration;

/// <summary>Checks the guarantees that the systemd unit gives a node and its jobs.</summary>
public sealed class ServiceUnitSpec
{
    private static readonly ILookup<string, string> Settings = File.ReadLines(
            Path.Combine(Repository.Root, "packaging", "dcrond.service")
        )
        .Where(line => !line.StartsWith('#') && line.Contains('='))
        .ToLookup(line => line.Split('=')[0], line => line.Split('=', 2)[1]);

    [Fact]
    public void Keeps_the_node_running_when_a_job_is_OOM_killed() => Assert.Equal(["continue"], Settings["OOMPolicy"]);

    [Fact]
    public void Gives_the_node_its_cgroup_and_enough_file_descriptors()
    {
        Assert.Equal(["yes"], Settings["Delegate"]);
        Assert.Equal(["524288"], Settings["LimitNOFILE"]);
    }

    [Theory]
    [InlineData("remote-fs.target")]
    [InlineData("nss-user-lookup.target")]
    [InlineData("autofs.service")]
    [InlineData("time-sync.target")]
    [InlineData("systemd-user-sessions.service")]
    public void Starts_after_the_boot_targets_that_jobs_need(string target) =>
        Assert.Contains(target, Settings["After"].SelectMany(line => line.Split(' ')));

    [Fact]
    public void Does_not_restart_after_a_usage_or_configuration_error()
    {
        var final = new[] { NodeExitCode.UsageError, NodeExitCode.ConfigurationError }.Select(code =>
            ((int)code).ToString(CultureInfo.InvariantCulture)
        );

        Assert.Equal([string.Join(' ', final)], Settings["RestartPreventExitStatus"]);
    }
}
