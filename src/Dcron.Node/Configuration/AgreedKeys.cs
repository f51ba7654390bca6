namespace Dcron.Node.Configuration;

/// <summary>The settings that must be equal on all nodes of a role, which each node advertises to the others.</summary>
internal static class AgreedKeys
{
    private const string LabelLimitsKey = "dcron.limits.labels";

    // All scheduler nodes must agree on these keys, because the active scheduler uses them and any scheduler node may
    // become active.
    private static readonly string[] SchedulerNumberKeys =
    [
        "dcron.limits.cluster",
        "dcron.scheduler.runaway.factor",
        "dcron.scheduler.runaway.floor",
    ];

    private static readonly string[] SchedulerDurationKeys =
    [
        "dcron.scheduler.arm-ahead",
        "dcron.scheduler.doubt-grace",
        "dcron.scheduler.no-node-grace",
        "dcron.trash.max-age",
    ];

    // All nodes must agree on the duration of the execution lease, because the scheduler relies on the value that the
    // executors use.
    private static readonly string[] SchedulerAndExecutorDurationKeys = ["dcron.executor.warrant"];

    /// <summary>Values are normalized, so that equal values have equal text.</summary>
    public static ImmutableSortedDictionary<string, string> CollectAdvertisedSettings(
        SettingsReader keys,
        IReadOnlyCollection<string> roles
    )
    {
        var advertised = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        var schedules = roles.Contains(NodeRoles.Scheduler);
        if (schedules)
        {
            foreach (var key in SchedulerNumberKeys)
                advertised[key] = $"{keys.ReadInt(key)}";
            foreach (var key in SchedulerDurationKeys)
                advertised[key] = DurationText.Format(keys.ReadDuration(key));
            advertised[LabelLimitsKey] = DescribeLabelLimits(keys);
            advertised[AlertSettings.ConfigSection] = DescribeChannels(keys);
            advertised["store"] = DescribeStore(keys);
        }

        if (schedules || roles.Contains(NodeRoles.Executor))
            foreach (var key in SchedulerAndExecutorDurationKeys)
                advertised[key] = DurationText.Format(keys.ReadDuration(key));
        return advertised.ToImmutable();
    }

    // The description of a SQLite store includes the node's name, so that no two nodes match. The file is local to its
    // node, and another scheduler node would take over without the jobs.
    private static string DescribeStore(SettingsReader keys)
    {
        if (keys.ReadString("akka.persistence.journal.plugin").EndsWith(".etcd", StringComparison.Ordinal))
            return "etcd";
        var isSqlite = keys.ReadString("akka.persistence.journal.sql.provider-name")
            .StartsWith("SQLite", StringComparison.Ordinal);
        return isSqlite ? $"SQLite of {keys.ReadString("dcron.node.name")}" : "PostgreSQL";
    }

    private static string DescribeLabelLimits(SettingsReader keys) =>
        JoinOrNone(
            keys.ReadEntries(LabelLimitsKey)
                .Select(limit => $"{limit.Name}:{keys.ReadInt(limit.Value.Path)}")
                .Order(StringComparer.Ordinal)
        );

    // A scheduler node without the same channels would stop sending notifications after a failover.
    private static string DescribeChannels(SettingsReader keys) =>
        JoinOrNone(new AlertSettingsReader(keys).Read().Policy.Channels.Select(channel => channel.Name));

    private static string JoinOrNone(IEnumerable<string> values) => string.Join(' ', values.DefaultIfEmpty("none"));
}
