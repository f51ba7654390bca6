namespace Dcron.Runners.Shell;

/// <summary>Decides whether process 1 of a container starts its node again. It follows the shipped systemd unit, but
/// gives up on a crash loop.</summary>
internal sealed class NodeRestartPolicy
{
    public const int MaxFailures = 5;

    public static readonly TimeSpan RestartDelay = TimeSpan.FromSeconds(2);

    /// <summary>A node that has run this long was not part of a crash loop.</summary>
    public static readonly TimeSpan MinStableUptime = TimeSpan.FromMinutes(1);

    private int consecutiveFailures;

    /// <param name="wasRequested">Whether the node was sent SIGUSR2.</param>
    /// <returns>The delay before the restart, or null if the container should exit.</returns>
    public TimeSpan? GetRestartDelay(int exitCode, TimeSpan uptime, bool wasRequested)
    {
        if (uptime >= MinStableUptime)
            consecutiveFailures = 0;
        return (NodeExitCode)exitCode switch
        {
            NodeExitCode.Ok => wasRequested ? TimeSpan.Zero : null,
            NodeExitCode.UsageError or NodeExitCode.ConfigurationError or NodeExitCode.Interrupted => null,
            _ => ++consecutiveFailures < MaxFailures ? RestartDelay : null,
        };
    }
}
