using MudBlazor;

namespace Dcron.Ui.Layout;

/// <summary>A sidebar entry. Its shortcut is <c>g</c> followed by its first letter.</summary>
/// <param name="Tabs">The sidebar entry links to the first tab.</param>
/// <param name="OtherPages">Pages and actions that are reachable only through links and search.</param>
internal sealed record SidebarSection(string Name, string Icon, PageLink[] Tabs, params PageLink[] OtherPages)
{
    public static readonly IReadOnlyList<SidebarSection> All =
    [
        new("Overview", Icons.Material.Rounded.Inbox, [new("Overview", "")], new PageLink("Wallboard", "wall")),
        new(
            "Jobs",
            Icons.Material.Rounded.Checklist,
            [new("Jobs", "jobs")],
            new("New job", "new", Right.Edit),
            new("Import jobs", "import", Right.Edit),
            new("Spread jobs", "spread", Right.Edit),
            new("Failing jobs", "jobs?state=failing"),
            new("Pauses: pause or resume", "jobs?state=paused"),
            new("Trash", "deleted")
        ),
        new(
            "Runs",
            Icons.Material.Rounded.History,
            [
                new("Runs", "runs"),
                new("Run report", "night"),
                new("Timeline", "timeline"),
                new("Queue", "queue"),
                new("Search", "search"),
            ]
        ),
        new(
            "Alerts",
            Icons.Material.Rounded.NotificationsNone,
            [new("Alerts", "alerts"), new("Channels", "alerts/channels", Right.SeeAll)],
            new PageLink("Silences and acknowledgements", "alerts", Right.Operate)
        ),
        new(
            "System",
            Icons.Material.Rounded.Dns,
            [
                new("Nodes", "nodes"),
                new("Calendars", "calendars"),
                new("Changes", "changes", Right.Operate),
                new("Tokens", "tokens", Right.OwnTokens, NeedsSignIn: true),
                new("Audit", "audit", Right.Administer, NeedsSignIn: true),
            ],
            new PageLink("Cluster and scheduler", "nodes")
        ),
    ];

    public char ShortcutKey => char.ToLowerInvariant(Name[0]);

    public IEnumerable<PageLink> Pages => Tabs.Concat(OtherPages);

    /// <param name="path">The path relative to the base URL, without the query.</param>
    public static SidebarSection? FindByPath(string path)
    {
        var url = path.Split('/')[0].Replace("executions", "runs", StringComparison.Ordinal);
        return All.FirstOrDefault(place => place.Pages.Any(page => page.Url == url));
    }
}

internal sealed record PageLink(string Name, string Url, Right RequiredRight = Right.See, bool NeedsSignIn = false)
{
    public bool IsAccessibleTo(Caller? caller) =>
        caller is { Kind: not CallerKind.Anonymous } ? caller.HasRight(RequiredRight) : !NeedsSignIn;
}
