using Dcron.Actors.Channels;
using Dcron.Core.Channels;

namespace Dcron.Application.Alerts.Managed;

public enum ChannelStatus
{
    Ok,
    Broken,
    Overridden,
    Failing,
}

/// <summary>A notification channel and its status.</summary>
/// <param name="ManagedDefinition">Null if the channel is defined in a configuration file.</param>
/// <param name="StatusReason">Empty if the status is ok.</param>
public sealed record ChannelInfo(
    string Name,
    string Type,
    string SubscriptionSummary,
    ManagedChannel? ManagedDefinition,
    ChannelStatus Status,
    string StatusReason
)
{
    public Delivery? LatestDelivery { get; init; }
}

/// <summary>Lists the notification channels with their status. It performs no authorization.</summary>
public sealed class ChannelList(
    IChannelClient client,
    ChannelReplica channelReplica,
    ChannelDirectory directory,
    IAlertClient alerts
)
{
    /// <summary>Sorted by name. A managed channel precedes the file-defined channel that overrides it.</summary>
    public async Task<IReadOnlyList<ChannelInfo>> ReadAsync(CancellationToken cancel)
    {
        await client.WaitUntilLoadedAsync(cancel);
        var before = channelReplica.Current.Value.Channels;
        var shown = await alerts.AskAsync(new ShowAlerts([], "", "", 0), cancel);
        var managed = channelReplica.Current.Value.Channels;
        // Take the file-defined channels from the active scheduler's answer, because its configuration files apply and
        // may differ from this node's.
        var inFiles = shown
            .Channels.Where(view =>
                directory.FileSettings.Policy.FindChannel(view.Name) is not null
                || !before.Concat(managed).Any(channel => channel.Name == view.Name)
            )
            .Select(view => new ChannelInfo(view.Name, view.Type, view.Gets, null, ChannelStatus.Ok, ""));
        var attempted = shown
            .Deliveries.Where(delivery => delivery.IsOver || delivery.Detail.Length > 0 && delivery.Tries > 0)
            .ToLookup(one => one.Channel);
        var all = managed.Select(ToChannelInfo).Concat(inFiles).OrderBy(info => info.Name, StringComparer.Ordinal);
        return [.. all.Select(info => WithLatestDelivery(info, attempted[info.Name].MaxBy(one => one.ChangedAt)))];
    }

    internal ChannelInfo ToChannelInfo(ManagedChannel channel)
    {
        var settings = directory.EffectiveSettings;
        var receives = settings.Policy.FindChannel(channel.Name)?.DescribeFilters() ?? "";
        var problem = settings.ErrorsByChannel.GetValueOrDefault(channel.Name);
        var status = problem is null ? ChannelStatus.Ok : ChannelStatus.Broken;
        if (directory.FileSettings.Policy.FindChannel(channel.Name) is not null)
            (receives, status, problem) = ("nothing", ChannelStatus.Overridden, ChannelDirectory.OverriddenMessage);
        return new ChannelInfo(channel.Name, channel.Type, receives, channel, status, problem ?? "");
    }

    private static ChannelInfo WithLatestDelivery(ChannelInfo info, Delivery? latest)
    {
        if (info.Status == ChannelStatus.Overridden)
            return info;
        if (info.Status != ChannelStatus.Ok || latest is null or { State: DeliveryState.Delivered })
            return info with { LatestDelivery = latest };
        var problem = $"its latest delivery {(latest.IsOver ? "failed" : "is being retried")}: {latest.Detail}";
        return info with { LatestDelivery = latest, Status = ChannelStatus.Failing, StatusReason = problem };
    }
}
