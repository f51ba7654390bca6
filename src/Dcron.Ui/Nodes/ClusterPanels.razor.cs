using Dcron.Application.Nodes;
using Dcron.Core.Health;
using Dcron.Core.Membership;
using Dcron.Ui.Access;
using Dcron.Ui.Live;
using Microsoft.AspNetCore.Components;
using MudBlazor;

namespace Dcron.Ui.Nodes;

/// <summary>Shows the active scheduler, past terms, membership views and journal statistics.</summary>
public sealed partial class ClusterPanels
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);

    private ImmutableArray<ObservedMemberStatuses> memberViews = [];
    private ClusterView? fetchedCluster;
    private DateTimeOffset lastRefreshAt;

    private ClusterView? DisplayedCluster => fetchedCluster ?? Cluster.Current;

    // Polls, because membership views and journal statistics publish no update events.
    protected override IDisposable? Subscribe()
    {
        _ = RerenderAsync();
        bool IsStale() => Clock.GetUtcNow() - lastRefreshAt > PollInterval;
        var updates = Cluster.Watch(RerenderAsync);
        return updates.CombineWith(Ticker.Watch(() => IsStale() ? RerenderAsync() : Task.CompletedTask));
    }

    protected override async Task RefreshAsync()
    {
        lastRefreshAt = Clock.GetUtcNow();
        memberViews = await Client.GetMembershipViewsAsync(CancellationToken.None);
        try
        {
            fetchedCluster = await Client.GetClusterStatusAsync(CancellationToken.None);
        }
        catch (SchedulerUnavailableException)
        {
            // The page already reports the outage through ClusterWatch.
            fetchedCluster = null;
        }
    }

    private static string DescribeChange(ListChangeKind kind) =>
        kind switch
        {
            ListChangeKind.Founded => "founded the cluster",
            ListChangeKind.TakenOut => "downed",
            _ => ListChange.FormatKind(kind),
        };

    private async Task HandOverSchedulingAsync()
    {
        var request = new RequestTracker();
        await request.RunAsync(async () =>
        {
            var node = (await Service.CheckHandOverAsync(force: false, CancellationToken.None)).SchedulerNode;
            var effect =
                $"{node} will leave the cluster gracefully and rejoin immediately. Armed attempts still start on time.";
            const string title = "Hand over to a standby scheduler?";
            if (await Dialogs.ShowMessageBoxAsync(title, effect, "Hand over", cancelText: "Cancel") != true)
                return;
            var note = new OperatorNote("handed over in the web UI", "");
            var before = await Service.HandOverAsync(note, force: false, CancellationToken.None);
            Snackbar.Add($"{before.SchedulerNode} is handing over", Severity.Success);
        });
        if (request.Error is { } why)
            await Dialogs.ShowMessageBoxAsync("Cannot hand over", why, "OK");
    }
}
