namespace Dcron.Core.Nodes;

/// <summary>Encodes a node's roles, name, tags and settings as Akka role strings for gossip.</summary>
public static class NodeRoles
{
    public const string Scheduler = "scheduler";
    public const string Executor = "executor";
    public const string Api = "api";

    /// <summary>A member advertises this setting if it is on. Unlike the others, it may differ between nodes.</summary>
    public const string ForgetAfterKey = "dcron.node.forget-after";

    private const string NamePrefix = "name:";
    private const string TagPrefix = "tag:";
    private const string SettingPrefix = "setting:";

    public static ImmutableArray<string> All { get; } = [Scheduler, Executor, Api];

    /// <param name="settings">Settings that must match on other nodes. Equal values give equal strings, which gossip
    /// carries only once.</param>
    public static IEnumerable<string> Encode(
        IEnumerable<string> roles,
        string name,
        IEnumerable<KeyValuePair<string, string>> tags,
        IEnumerable<KeyValuePair<string, string>> settings
    ) =>
        [
            .. roles,
            NamePrefix + name,
            .. tags.Select(t => $"{TagPrefix}{t.Key}={t.Value}"),
            .. settings.Select(s => $"{SettingPrefix}{s.Key}={s.Value}"),
        ];

    /// <summary>The node's actual roles, without its name, tags and settings.</summary>
    public static ImmutableArray<string> DecodeRoles(IEnumerable<string> encoded) =>
        [.. encoded.Where(IsActualRole).Order(StringComparer.Ordinal)];

    private static bool IsActualRole(string role) =>
        !role.StartsWith(NamePrefix, StringComparison.Ordinal)
        && !role.StartsWith(TagPrefix, StringComparison.Ordinal)
        && !role.StartsWith(SettingPrefix, StringComparison.Ordinal);

    /// <summary>The node's name, or null if it advertises none.</summary>
    public static string? DecodeName(IEnumerable<string> encoded) =>
        encoded.FirstOrDefault(r => r.StartsWith(NamePrefix, StringComparison.Ordinal))?[NamePrefix.Length..];

    public static ImmutableSortedDictionary<string, string> DecodeTags(IEnumerable<string> encoded) =>
        ParsePairs(encoded, TagPrefix);

    /// <summary>The advertised settings that must match on other nodes, by key.</summary>
    public static ImmutableSortedDictionary<string, string> DecodeSettings(IEnumerable<string> encoded) =>
        ParsePairs(encoded, SettingPrefix);

    /// <summary>The duration of the node's execution lease, or null if it advertises none.</summary>
    public static TimeSpan? DecodeLeaseDuration(IEnumerable<string> encoded)
    {
        const string prefix = SettingPrefix + "dcron.executor.warrant=";
        var text = encoded.FirstOrDefault(r => r.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..];
        return DurationText.TryParse(text, out var duration) ? duration : null;
    }

    /// <summary>Zero if the setting is off.</summary>
    public static TimeSpan DecodeForgetAfter(IEnumerable<string> encoded) =>
        DurationText.TryParse(DecodeSettings(encoded).GetValueOrDefault(ForgetAfterKey), out var period)
            ? period
            : TimeSpan.Zero;

    /// <summary>Advertised by a scheduler node that maintains the membership table in the store.</summary>
    public static readonly KeyValuePair<string, string> MembershipTableCapability = new("membership", "list");

    public static bool SupportsMembershipTable(IEnumerable<string> encoded) =>
        Advertises(encoded, MembershipTableCapability);

    /// <summary>Advertised by a scheduler node that accepts linked executors, and by an API node that can query
    /// them.</summary>
    public static readonly KeyValuePair<string, string> LinksCapability = new("links", "on");

    public static bool SupportsLinks(IEnumerable<string> encoded) => Advertises(encoded, LinksCapability);

    /// <summary>Advertised by a member that can receive another member's <see cref="NodeProfile"/>.</summary>
    public static readonly KeyValuePair<string, string> ProfilesCapability = new("profiles", "on");

    public static bool SupportsProfiles(IEnumerable<string> encoded) => Advertises(encoded, ProfilesCapability);

    /// <summary>Advertised by an API node that records its changes for undo, and by a scheduler node that stores
    /// them.</summary>
    public static readonly KeyValuePair<string, string> ChangeLogCapability = new("changes", "on");

    public static bool SupportsChangeLog(IEnumerable<string> encoded) => Advertises(encoded, ChangeLogCapability);

    /// <summary>Advertised by a scheduler node that supports the commands added in release 0.4.0.</summary>
    public static readonly KeyValuePair<string, string> Release4Capability = new("commands-4", "on");

    public static bool IsSchedulerBeforeRelease4(IReadOnlySet<string> encoded) =>
        encoded.Contains(Scheduler) && !Advertises(encoded, Release4Capability);

    /// <summary>Advertised by a scheduler node that can read compressed journal entries and packed history, and allows
    /// writing them.</summary>
    public static readonly KeyValuePair<string, string> Format2Capability = new("formats-2", "on");

    /// <summary>Advertised by a member that can read <see cref="StoreFormat.V3"/>, and allows storing and sending
    /// it.</summary>
    public static readonly KeyValuePair<string, string> Format3Capability = new("formats-3", "on");

    /// <summary>Advertised by a scheduler node that keeps a rollback to release 0.3.0 possible. Nodes of that release
    /// need not block <see cref="StoreFormat.V4"/>, because they never open another node's SQLite file.</summary>
    public static readonly KeyValuePair<string, string> Format4Hold = new("formats-4", "off");

    /// <summary>Like <see cref="Format3Capability"/>, for <see cref="StoreFormat.V5"/>.</summary>
    public static readonly KeyValuePair<string, string> Format5Capability = new("formats-5", "on");

    /// <summary>Only scheduler nodes read format 2. Formats 3 and 5 also travel in messages, so they concern every
    /// member.</summary>
    public static bool AllowsFormat(IReadOnlySet<string> encoded, StoreFormat format) =>
        format switch
        {
            StoreFormat.V1 => true,
            StoreFormat.V2 => !encoded.Contains(Scheduler) || Advertises(encoded, Format2Capability),
            StoreFormat.V3 => Advertises(encoded, Format3Capability),
            StoreFormat.V4 => Advertises(encoded, Format3Capability) && !Advertises(encoded, Format4Hold),
            _ => Advertises(encoded, Format5Capability),
        };

    private static bool Advertises(IEnumerable<string> encoded, KeyValuePair<string, string> capability) =>
        encoded.Contains($"{SettingPrefix}{capability.Key}={capability.Value}");

    private static ImmutableSortedDictionary<string, string> ParsePairs(IEnumerable<string> encoded, string prefix)
    {
        var pairs = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var role in encoded)
        {
            if (!role.StartsWith(prefix, StringComparison.Ordinal))
                continue;
            var equals = role.IndexOf('=', StringComparison.Ordinal);
            if (equals > 0)
                pairs[role[prefix.Length..equals]] = role[(equals + 1)..];
        }

        return pairs.ToImmutable();
    }
}
