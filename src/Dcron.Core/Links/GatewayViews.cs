using System.Collections.Immutable;

namespace Dcron.Core.Links;

/// <summary>
/// Whose word a linked executor's warrant needs: that of every scheduler node which any of its hubs sees. The view of the latest term counts on when
/// its line breaks, so that a part of the cluster which was left behind can never confirm by itself.
/// </summary>
public sealed class GatewayViews
{
    private readonly Dictionary<string, GatewayView> open = [];
    private GatewayView? latest;

    /// <summary>The lowest address first.</summary>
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
        // The last word of a hub that died must not stand above those of the living.
        latest = open.Values.FirstOrDefault(view => view.Term == latest.Term) ?? latest;
        Gather(latest);
    }

    private void Gather(GatewayView first)
    {
        Hubs = [.. first.Hubs.Union(open.Values.SelectMany(view => view.Hubs))];
        Coming = [.. first.Coming.Concat(open.Values.SelectMany(view => view.Coming)).Except(Hubs)];
    }
}
