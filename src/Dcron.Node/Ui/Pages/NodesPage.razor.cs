using Dcron.Actors.Client;
using Dcron.Core.Nodes;
using Dcron.Node.Trust;
using Dcron.Node.Ui.Layout;
using Dcron.Node.Ui.Nodes;
using Microsoft.AspNetCore.Components;
using MudBlazor;

namespace Dcron.Node.Ui.Pages;

/// <summary>The nodes, what they do, and whether they are to do anything.</summary>
public sealed partial class NodesPage
{
    private const int EverySeconds = 2;

    private IReadOnlyList<NodeView>? heard;
    private int beats;

    [Inject]
    private NodeAdmission Admission { get; set; } = null!;

    [Inject]
    private ClusterWatch Cluster { get; set; } = null!;

    [Inject]
    private IDcronClient Client { get; set; } = null!;

    [Inject]
    private Ticker Ticker { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    private IReadOnlyList<NodeView> Nodes => heard ?? Cluster.Current?.Members ?? [];

    // How busy nodes are is no news that is published; their directory knows, and no scheduler is asked.
    protected override IDisposable? Subscribe() => Cluster.Watch(ShowAsync).And(Ticker.Watch(() => ++beats % EverySeconds == 0 ? ShowAsync() : Task.CompletedTask));

    protected override async Task RefreshAsync() => heard = await Client.ListNodesAsync(CancellationToken.None);

    private Task TurnAsync(NodeView node) => Dialogs.ShowAsync<DrainDialog>(
        node.Drain is null ? $"Take {node.Name} out of work" : $"Let {node.Name} work again", new DialogParameters<DrainDialog> { { d => d.Node, node }, { d => d.Members, Nodes } });
}
