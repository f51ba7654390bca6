using Dcron.Actors.Client;
using Dcron.Application.Nodes;
using Dcron.Core.Nodes;
using Dcron.Ui.Live;
using Dcron.Ui.Nodes;
using Microsoft.AspNetCore.Components;
using MudBlazor;

namespace Dcron.Ui.Pages;

/// <summary>Lists the nodes with their load, and lets administrators drain them.</summary>
public sealed partial class NodesPage
{
    private const int EverySeconds = 2;
    private const int PageSize = 100;

    private readonly Queue<string?> keptInAddress = new();
    private string? typed;
    private int shown = PageSize;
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

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    [SupplyParameterFromQuery(Name = "q")]
    private string? Text { get; set; }

    [SupplyParameterFromQuery(Name = "tag")]
    private string[]? Tags { get; set; }

    [SupplyParameterFromQuery]
    private string? Role { get; set; }

    [SupplyParameterFromQuery]
    private string? Status { get; set; }

    [SupplyParameterFromQuery]
    private string? Group { get; set; }

    private (string Label, string Parameter, IReadOnlyList<string> Choices)[] Menus =>
    [
        ("Status", "status", NodeQuery.Statuses), ("Role", "role", NodeRoles.All),
        ("Group by tag", "group", [.. Nodes.SelectMany(node => node.Tags.Keys).Distinct().Order(StringComparer.Ordinal).Take(PageSize)]),
    ];

    /// <summary>The active filters, each with the URL that removes it.</summary>
    private IEnumerable<(string Words, string Without)> Chips
    {
        get
        {
            if (Status is not null) yield return (Status, With("status", null));
            if (Role is not null) yield return (Role, With("role", null));
            foreach (var tag in Tags ?? []) yield return (tag.EndsWith('=') ? $"no {tag[..^1]}" : tag, With("tag", Tags!.Except([tag]).ToArray()));
            if (Group is not null) yield return ($"by {Group}", With("group", null));
        }
    }

    private IReadOnlyList<NodeView> Nodes => heard ?? Cluster.Current?.Members ?? [];

    // Polls, because node load publishes no updates. The node directory answers without a scheduler.
    protected override IDisposable? Subscribe() => Cluster.Watch(ShowAsync).And(Ticker.Watch(() => ++beats % EverySeconds == 0 ? ShowAsync() : Task.CompletedTask));

    protected override async Task RefreshAsync() => heard = await Client.ListNodesAsync(CancellationToken.None);

    // The URL lags behind typing, and must not revert newer keystrokes.
    protected override void OnParametersSet()
    {
        while (keptInAddress.Contains(Text) && keptInAddress.Peek() != Text) keptInAddress.Dequeue();
        if (keptInAddress.Contains(Text)) return;
        keptInAddress.Clear();
        keptInAddress.Enqueue(typed = Text);
    }

    private void KeepTyped()
    {
        var text = typed is "" ? null : typed;
        keptInAddress.Enqueue(text);
        Navigation.NavigateTo(With("q", text), replace: true);
    }

    private string With(string parameter, object? value) => Navigation.GetUriWithQueryParameters(new Dictionary<string, object?> { [parameter] = value });

    private string WithTag(string tag) =>
        Navigation.GetUriWithQueryParameters(new Dictionary<string, object?> { ["tag"] = (Tags ?? []).Union([tag]).ToArray(), ["group"] = null });

    private string Counted(int found) => $"{(found == Nodes.Count ? "" : $"{found:#,0} of ")}{Nodes.Count:#,0} {(Nodes.Count == 1 ? "node" : "nodes")}";

    private Task TurnAsync(NodeView node) => Dialogs.ShowAsync<DrainDialog>(
        node.Drain is null ? $"Drain {node.Name}" : $"Undrain {node.Name}", new DialogParameters<DrainDialog> { { d => d.Node, node } });
}
