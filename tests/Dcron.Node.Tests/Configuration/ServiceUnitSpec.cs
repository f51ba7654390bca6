using System.Globalization;
using Dcron.Core.Primitives;

namespace Dcron.Node.Tests.Configuration;

/// <summary>Checks the guarantees that the systemd unit gives a node and its jobs.</summary>
public sealed class ServiceUnitSpec
{
    private static readonly ILookup<string, string> Settings = File.ReadLines(Path.Combine(Repository.Root, "packaging", "dcrond.service"))
        .Where(line => !line.StartsWith('#') && line.Contains('='))
        .ToLookup(line => line.Split('=')[0], line => line.Split('=', 2)[1]);

    [Fact]
    public void Keeps_the_node_when_the_kernel_kills_a_job_for_want_of_memory() => Assert.Equal(["continue"], Settings["OOMPolicy"]);

    [Fact]
    public void Gives_the_node_its_cgroup_and_enough_file_descriptors()
    {
        Assert.Equal(["yes"], Settings["Delegate"]);
        Assert.Equal(["524288"], Settings["LimitNOFILE"]);
    }

    [Theory]
    [InlineData("remote-fs.target")]
    [InlineData("nss-user-lookup.target")]
    public void Starts_after_what_jobs_need_at_boot(string target) => Assert.Contains(target, Settings["After"].SelectMany(line => line.Split(' ')));

    [Fact]
    public void Does_not_start_again_what_does_not_get_better_by_it()
    {
        var final = new[] { NodeExitCode.Usage, NodeExitCode.Configuration }.Select(code => ((int)code).ToString(CultureInfo.InvariantCulture));

        Assert.Equal([string.Join(' ', final)], Settings["RestartPreventExitStatus"]);
    }
}
