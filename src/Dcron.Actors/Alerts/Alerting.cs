using Dcron.Actors.Client;
using Dcron.Actors.Primitives;
using Dcron.Core.Alerts;

namespace Dcron.Actors.Alerts;

/// <summary>What a node gives its scheduler so that people are told.</summary>
/// <param name="Sender">Returns the sender for the current settings.</param>
/// <param name="Client">Asked for once the actor system is up.</param>
public sealed record Alerting(Reloadable<AlertPolicy> Policies, Func<IAlertSender> Sender, Func<IDcronClient> Client)
{
    public AlertPolicy Policy => Policies.Value;

    public bool HasChannels => !Policy.Channels.IsEmpty;
}

/// <summary>Brings messages to their channels.</summary>
public interface IAlertSender
{
    /// <summary>One try, which has a deadline. What goes wrong is in the receipt.</summary>
    Task<Receipt> SendAsync(AlertMessage message, CancellationToken cancel);
}
