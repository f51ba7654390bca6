using Dcron.Ui.Access;
using Dcron.Ui.Live;
using Dcron.Ui.Nodes;
using MudBlazor;

namespace Dcron.Ui.Pages;

/// <summary>Lists the nodes with their load, and lets administrators drain them.</summary>
public sealed partial class NodesPage
{
    private const int PollIntervalSeconds = 2;
    private const int PageSize = 100;

    private readonly Queue<string?> pendingSearchTexts = new();
    private readonly RequestTracker retireRequest = new();
    private string? searchText;
    private int visibleRowCount = PageSize;
    private IReadOnlyList<NodeView>? polledNodes;
    private int tickCount;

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

    private (string Label, string Parameter, IReadOnlyList<string> Choices)[] FilterMenus =>
        [
            ("Status", "status", NodeQuery.Statuses),
            ("Role", "role", NodeRoles.All),
            ("Group by tag", "group", TagNames),
        ];

    private IReadOnlyList<string> TagNames =>
        [.. Nodes.SelectMany(node => node.Tags.Keys).Distinct().Order(StringComparer.Ordinal).Take(PageSize)];

    /// <summary>The active filters, each with the URL that removes it.</summary>
    private IEnumerable<(string Words, string Without)> FilterChips
    {
        get
        {
            if (Status is not null)
                yield return (Status, GetUrlWithParameter("status", null));
            if (Role is not null)
                yield return (Role, GetUrlWithParameter("role", null));
            foreach (var tag in Tags ?? [])
                yield return (
                    tag.EndsWith('=') ? $"no {tag[..^1]}" : tag,
                    GetUrlWithParameter("tag", Tags!.Except([tag]).ToArray())
                );
            if (Group is not null)
                yield return ($"by {Group}", GetUrlWithParameter("group", null));
        }
    }

    private IReadOnlyList<NodeView> Nodes
    {
        get
        {
            var connected = polledNodes ?? Cluster.Current?.Members ?? [];
            var shown = Status == "retired" ? NodeState.Retired : NodeState.Absent;
            var offline = (Cluster.Current?.OfflineNodes ?? [])
                .Where(node => node.State == shown)
                .ExceptBy(connected.Select(node => node.Name), node => node.Name);
            return [.. offline.Select(node => node.ToView()), .. connected];
        }
    }

    // Polls, because node load publishes no update events. Listing nodes needs no scheduler.
    protected override IDisposable? Subscribe()
    {
        Task PollAsync() => ++tickCount % PollIntervalSeconds == 0 ? RerenderAsync() : Task.CompletedTask;
        return Cluster.Watch(RerenderAsync).CombineWith(Ticker.Watch(PollAsync));
    }

    protected override async Task RefreshAsync() => polledNodes = await Client.ListNodesAsync(CancellationToken.None);

    // The URL is updated some time after each keystroke. Ignore search texts that this page wrote to the URL, so that
    // they do not revert newer keystrokes.
    protected override void OnParametersSet()
    {
        while (pendingSearchTexts.Contains(Text) && pendingSearchTexts.Peek() != Text)
            pendingSearchTexts.Dequeue();
        if (pendingSearchTexts.Contains(Text))
            return;
        pendingSearchTexts.Clear();
        pendingSearchTexts.Enqueue(searchText = Text);
    }

    private void SaveSearchInUrl()
    {
        var text = searchText is "" ? null : searchText;
        pendingSearchTexts.Enqueue(text);
        Navigation.NavigateTo(GetUrlWithParameter("q", text), replace: true);
    }

    private string GetUrlWithParameter(string parameter, object? value) =>
        Navigation.GetUriWithQueryParameters(new Dictionary<string, object?> { [parameter] = value });

    private string GetUrlWithTag(string tag) =>
        Navigation.GetUriWithQueryParameters(
            new Dictionary<string, object?> { ["tag"] = (Tags ?? []).Union([tag]).ToArray(), ["group"] = null }
        );

    private string FormatNodeCount(int found) =>
        $"{(found == Nodes.Count ? "" : $"{found:#,0} of ")}{Nodes.Count:#,0} {(Nodes.Count == 1 ? "node" : "nodes")}";

    private Task ShowDrainDialogAsync(NodeView node) =>
        Dialogs.ShowAsync<DrainDialog>(
            node.Drain is null ? $"Drain {node.Name}" : $"Undrain {node.Name}",
            new DialogParameters<DrainDialog> { { d => d.Node, node } }
        );

    private async Task RetireAsync(NodeView node)
    {
        const string effect =
            "Its alerts end, its crontab lines move to the trash, and jobs no longer wait for it. It rejoins if it is started again.";
        if (
            await Dialogs.ShowMessageBoxAsync($"Retire node {node.Name}?", effect, "Yes, retire", cancelText: "Cancel")
            != true
        )
            return;
        await retireRequest.RunAsync(() =>
            Service.RetireAsync(node.Name, new("retired in the web UI", ""), CancellationToken.None)
        );
        await Cluster.RefreshAsync();
    }
}
