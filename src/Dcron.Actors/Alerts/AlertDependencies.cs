using Dcron.Actors.Client;
using Dcron.Actors.Primitives;

namespace Dcron.Actors.Alerts;

/// <summary>The dependencies that a node's scheduler needs to send notifications.</summary>
/// <param name="GetSender">Returns the sender for the current settings.</param>
/// <param name="GetClient">Returns the client. Called only after the actor system has started.</param>
public sealed record AlertDependencies(
    Reloadable<AlertPolicy> ReloadablePolicy,
    Func<IAlertSender> GetSender,
    Func<IDcronClient> GetClient,
    Func<CancellationToken, Task<HealthReport>> ReadClusterHealthAsync
)
{
    public AlertPolicy Policy => ReloadablePolicy.Value;

    public bool HasChannels => !Policy.Channels.IsEmpty;
}

/// <summary>Delivers notifications to their channels.</summary>
public interface IAlertSender
{
    /// <summary>Makes one delivery attempt, with a timeout. Failures are reported in the receipt.</summary>
    Task<DeliveryResult> SendAsync(AlertMessage message, CancellationToken cancel);
}
