namespace Dcron.Application.Alerts;

/// <summary>The findings for outage alerts and the heartbeat, as one node sees them.</summary>
public interface IOutageProbe
{
    /// <summary>Whether this node sends the outage notifications.</summary>
    bool IsNotifyingNode { get; }

    Task<HealthReport> CheckAsync(CancellationToken cancel);
}
