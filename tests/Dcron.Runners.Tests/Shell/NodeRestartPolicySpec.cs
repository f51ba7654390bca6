using Dcron.Runners.Shell;

namespace Dcron.Runners.Tests.Shell;

public sealed class NodeRestartPolicySpec
{
    private const int KilledExitCode = 137;

    private static readonly TimeSpan ShortUptime = TimeSpan.FromSeconds(3);

    private readonly NodeRestartPolicy restarts = new();

    [Theory]
    [InlineData(0, false, null)]
    [InlineData(0, true, 0)]
    [InlineData(KilledExitCode, false, 2)]
    [InlineData(70, false, 2)]
    [InlineData(73, false, 2)]
    [InlineData(76, false, 2)]
    [InlineData(64, false, null)]
    [InlineData(78, false, null)]
    [InlineData(78, true, null)]
    [InlineData(130, false, null)]
    public void Restarts_after_a_failure_or_on_request(int exitCode, bool wasRequested, int? pauseSeconds) =>
        Assert.Equal(pauseSeconds, (int?)restarts.GetRestartDelay(exitCode, ShortUptime, wasRequested)?.TotalSeconds);

    [Fact]
    public void Stops_restarting_the_node_after_five_consecutive_failures()
    {
        for (var failure = 1; failure < 5; failure++)
            Assert.NotNull(restarts.GetRestartDelay(KilledExitCode, ShortUptime, wasRequested: false));

        Assert.Null(restarts.GetRestartDelay(KilledExitCode, ShortUptime, wasRequested: false));
    }

    [Fact]
    public void Requested_restarts_and_failures_after_a_long_uptime_never_reach_the_restart_limit()
    {
        for (var round = 0; round < 20; round++)
        {
            Assert.NotNull(restarts.GetRestartDelay(76, NodeRestartPolicy.MinStableUptime, wasRequested: false));
            for (var request = 0; request < 10; request++)
                Assert.NotNull(restarts.GetRestartDelay(0, ShortUptime, wasRequested: true));
        }
    }
}
