using Dcron.Core.Identity;

namespace Dcron.Fixtures;

internal static class PageRights
{
    /// <summary>The permission that each page requires. PageRightsSpec compares them with the pages, and
    /// RolesInPagesSpec visits each page in every role.</summary>
    public static readonly SortedDictionary<string, Right?> Rows = new(StringComparer.Ordinal)
    {
        ["/"] = Right.See,
        ["/alerts"] = Right.See,
        ["/alerts/channels"] = Right.SeeAll,
        ["/audit"] = Right.Administer,
        ["/changes"] = Right.Operate,
        ["/calendars"] = Right.See,
        ["/calendars/{Name}"] = Right.See,
        ["/cluster"] = Right.See,
        ["/deleted"] = Right.See,
        ["/executions/{Name}"] = Right.See,
        ["/import"] = Right.Edit,
        ["/jobs"] = Right.See,
        ["/jobs/{Name}"] = Right.See,
        ["/jobs/{Name}/edit"] = Right.Edit,
        ["/me"] = Right.See,
        ["/new"] = Right.Edit,
        ["/night"] = Right.See,
        ["/nodes"] = Right.See,
        ["/nodes/{Name}"] = Right.See,
        ["/not-found"] = Right.See,
        ["/spread"] = Right.Edit,
        ["/pauses"] = Right.See,
        ["/queue"] = Right.See,
        ["/runs"] = Right.See,
        ["/search"] = Right.See,
        ["/timeline"] = Right.See,
        ["/tokens"] = Right.OwnTokens,
        ["/wall"] = Right.See,
    };
}
