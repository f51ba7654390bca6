using Dcron.Core.Identity;
using MudBlazor;

namespace Dcron.Ui.Layout;

/// <summary>A page that the rail leads to.</summary>
/// <param name="Key">What to press after <c>g</c>.</param>
/// <param name="IsOfSignIn">It is there only where callers are known.</param>
internal sealed record Place(string Name, string Address, string Icon, char Key, Right Needs = Right.See, bool IsOfSignIn = false)
{
    private static readonly IReadOnlyList<Place> All =
    [
        new("Overview", "", Icons.Material.Rounded.Bolt, 'n'),
        new("Run report", "night", Icons.Material.Rounded.NightsStay, 'i'),
        new("Jobs", "jobs", Icons.Material.Rounded.Checklist, 'j'),
        new("Timeline", "timeline", Icons.Material.Rounded.CalendarViewWeek, 't'),
        .. Under(
            "Scheduling",
            new("Calendars", "calendars", Icons.Material.Rounded.CalendarMonth, 'd'),
            new("Pauses", "pauses", Icons.Material.Rounded.PauseCircleOutline, 'p'),
            new("Queue", "queue", Icons.Material.Rounded.HourglassEmpty, 'q')),
        .. Under(
            "Monitoring",
            new("Alerts", "alerts", Icons.Material.Rounded.NotificationsNone, 'l'),
            new("Run grid", "runs", Icons.Material.Rounded.GridView, 'u'),
            new("Wallboard", "wall", Icons.Material.Rounded.Tv, 'w'),
            new("Changes", "changes", Icons.Material.Rounded.History, 'h', Right.Operate),
            new("Trash", "deleted", Icons.Material.Rounded.DeleteOutline, 'r')),
        .. Under(
            "System",
            new("Nodes", "nodes", Icons.Material.Rounded.Dns, 'o'),
            new("Cluster", "cluster", Icons.Material.Rounded.Hub, 'c'),
            new("Tokens", "tokens", Icons.Material.Rounded.Key, 'k', Right.OwnTokens, IsOfSignIn: true),
            new("Audit", "audit", Icons.Material.Rounded.HistoryEdu, 'a', Right.Administer, IsOfSignIn: true)),
    ];

    /// <summary>The heading that it stands under; null: it is one of the four that a phone has room for.</summary>
    public string? Group { get; private init; }

    public static IEnumerable<Place> Of(Caller? caller) =>
        All.Where(place => caller is { Kind: not CallerKind.Anonymous } ? caller.May(place.Needs) : !place.IsOfSignIn);

    private static IEnumerable<Place> Under(string group, params Place[] places) => places.Select(place => place with { Group = group });
}
