using System.Collections.Frozen;

namespace Dcron.Core.Identity;

/// <summary>A permission that a route, command or client method requires. <see cref="Rights.RulesByRight"/> maps it to
/// roles.</summary>
public enum Right
{
    See = 1,
    OwnTokens = 2,
    SeeAll = 3,
    Operate = 4,
    SeeValues = 5,
    Edit = 6,
    EditAll = 7,
    Administer = 8,
}

/// <summary>The conditions under which a caller has a right.</summary>
/// <param name="MinimumRole">The lowest role that has the right.</param>
/// <param name="IsClusterWide">Whether the right concerns all jobs. If so, callers who are restricted to labels never
/// have it.</param>
/// <param name="Description">The permitted actions, phrased to follow the word "may" in a message.</param>
public sealed record RightRule(Role MinimumRole, bool IsClusterWide, string Description)
{
    public string RequiredRoleText => MinimumRole.ToName() + (IsClusterWide ? ", not limited to labels" : "");
}

/// <summary>The only definition of what each role may do.</summary>
public static class Rights
{
    public static readonly FrozenDictionary<Right, RightRule> RulesByRight = new Dictionary<Right, RightRule>
    {
        [Right.See] = new(Role.Viewer, IsClusterWide: false, "view jobs, runs, output, events, calendars and nodes"),
        [Right.OwnTokens] = new(Role.Viewer, IsClusterWide: false, "create, list and revoke their own tokens"),
        [Right.SeeAll] = new(
            Role.Viewer,
            IsClusterWide: true,
            "view metrics, notification channels or deliveries, which cover all jobs"
        ),
        [Right.Operate] = new(
            Role.Operator,
            IsClusterWide: false,
            "run, pause, resume, kill or backfill jobs, or acknowledge or silence alerts"
        ),
        [Right.SeeValues] = new(
            Role.Editor,
            IsClusterWide: false,
            "view the values of environment, stdin, headers and bodies"
        ),
        [Right.Edit] = new(
            Role.Editor,
            IsClusterWide: false,
            "create, edit or delete jobs, delete their history or output, or override a run's arguments or environment"
        ),
        [Right.EditAll] = new(Role.Editor, IsClusterWide: true, "change calendars or pause all jobs"),
        [Right.Administer] = new(
            Role.Administrator,
            IsClusterWide: true,
            "manage nodes, channels, backups and other users' tokens, or read the node and audit logs"
        ),
    }.ToFrozenDictionary();
}
