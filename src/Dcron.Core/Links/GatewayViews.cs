using System.Collections.Immutable;

namespace Dcron.Core.Links;

/// <summary>Tracks the scheduler nodes that must confirm a linked executor's lease: all that any of its gateways sees. The view of the latest term still counts after its connection breaks, so that a partitioned remnant of the cluster can never confirm alone.</summary>
public sealed class GatewayViews
{
    private readonly Dictionary<string, GatewayView> open = [];
    private GatewayView? latest;

    /// <summary>The gateways' addresses, lowest first.</summary>
    public ImmutableArray<string> Hubs { get; private set; } = [];

    public ImmutableArray<string> Coming { get; private set; } = [];

    public TimeSpan Spread => latest?.Spread ?? TimeSpan.Zero;

    public void Note(GatewayView view)
    {
        open[view.Self] = view;
        if (latest is null || view.Term >= latest.Term) latest = view;
        Gather(latest);
    }

    public void Closed(string hub)
    {
        if (!open.Remove(hub) || latest is null) return;
        // Prefer a connected gateway's view to the last view of one that has died.
        latest = open.Values.FirstOrDefault(view => view.Term == latest.Term) ?? latest;
        Gather(latest);
    }

    private void Gather(GatewayView first)
    {
        Hubs = [.. first.Hubs.Union(open.Values.SelectMany(view => view.Hubs))];
        Coming = [.. first.Coming.Concat(open.Values.SelectMany(view => view.Coming)).Except(Hubs)];
    }
}
