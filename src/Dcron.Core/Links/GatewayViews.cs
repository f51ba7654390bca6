namespace Dcron.Core.Links;

/// <summary>Tracks the scheduler nodes that must confirm a linked executor's lease, which are all those that any of its
/// gateways sees. The view from the gateway with the latest term still counts after that connection breaks, so that a
/// partitioned remnant of the cluster can never confirm a lease alone.</summary>
public sealed class GatewayViews
{
    private readonly Dictionary<string, GatewayView> connectedViews = [];
    private GatewayView? latestTermView;

    /// <summary>The gateways' addresses, lowest first.</summary>
    public ImmutableArray<string> Gateways { get; private set; } = [];

    public ImmutableArray<string> JoiningGateways { get; private set; } = [];

    public TimeSpan ReconnectWindow => latestTermView?.Spread ?? TimeSpan.Zero;

    public void RecordView(GatewayView view)
    {
        connectedViews[view.Self] = view;
        if (latestTermView is null || view.Term >= latestTermView.Term)
            latestTermView = view;
        MergeViews(latestTermView);
    }

    public void OnConnectionClosed(string gateway)
    {
        if (!connectedViews.Remove(gateway) || latestTermView is null)
            return;
        // Prefer a connected gateway's view to the last view of one that has died.
        latestTermView = connectedViews.Values.FirstOrDefault(view => view.Term == latestTermView.Term)
            ?? latestTermView;
        MergeViews(latestTermView);
    }

    private void MergeViews(GatewayView first)
    {
        Gateways = [.. first.Hubs.Union(connectedViews.Values.SelectMany(view => view.Hubs))];
        var joining = first.Coming.Concat(connectedViews.Values.SelectMany(view => view.Coming));
        JoiningGateways = [.. joining.Except(Gateways)];
    }
}
