using Dcron.Actors.Protocol;
using Dcron.Actors.Upgrades;

namespace Dcron.Actors.Channels;

/// <summary>The client of the <see cref="ChannelActor"/>. Every call returns a response or throws
/// <see cref="SchedulerUnavailableException"/>.</summary>
public interface IChannelClient
{
    /// <summary>Waits until the node's <see cref="ChannelReplica"/> has had its first update.</summary>
    Task WaitUntilLoadedAsync(CancellationToken cancel);

    Task<ChannelAnswer> SendAsync(ChannelCommand command, CancellationToken cancel);
}

/// <param name="scheduler">The singleton's proxy.</param>
public sealed class ChannelClient(
    ActorSystem system,
    IActorRef scheduler,
    ChannelReplica channelCopy,
    TimeSpan timeout,
    TimeProvider clock
) : IChannelClient
{
    private IReadOnlyList<string> NodesBlockingFormatUpgrade =>
        FormatGate.FindBlockingNodes(Cluster.Get(system).State.Members.Select(member => member.Roles), StoreFormat.V3);

    public async Task WaitUntilLoadedAsync(CancellationToken cancel)
    {
        try
        {
            // A scheduler of release 0.2.0 sends no updates, so do not wait for one.
            if (!channelCopy.FirstUpdateReceived.IsCompleted && NodesBlockingFormatUpgrade.Count == 0)
                await channelCopy.FirstUpdateReceived.WaitAsync(timeout, clock, cancel);
        }
        catch (TimeoutException e)
        {
            var reason = $"No scheduler sent the notification channels to this node within {timeout.TotalSeconds:0} s.";
            throw new SchedulerUnavailableException(reason, e);
        }
    }

    public async Task<ChannelAnswer> SendAsync(ChannelCommand command, CancellationToken cancel)
    {
        // A scheduler of release 0.2.0 cannot deserialize the command.
        if (
            command is ChannelCommand.Put put
            && channelCopy.Current.Value.Channels.IsEmpty
            && NodesBlockingFormatUpgrade is { Count: > 0 } holders
        )
            return new ChannelAnswer(false, DescribeBlockedFormatUpgrade(put.Channel.Name, holders));
        try
        {
            return await scheduler.Ask<ChannelAnswer>(command, timeout + ChannelActor.ConfirmationTimeout, cancel);
        }
        catch (AskTimeoutException e)
        {
            const string Advice = "The change may or may not have been applied: check the channel list.";
            throw new SchedulerUnavailableException($"No scheduler responded in time. {Advice}", e);
        }
    }

    internal static string DescribeBlockedFormatUpgrade(string channel, IReadOnlyList<string> holders) =>
        $"The {FormatGate.ExplainSaveRefusal("channel", channel, new(StoreFormat.V3, "the cluster's store"), holders)}. "
        + "Channels in configuration files work with any format.";
}
