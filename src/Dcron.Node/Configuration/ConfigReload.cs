using Akka.Configuration.Hocon;
using Dcron.Core.Links;
using Dcron.Node.Hocon;
using Dcron.Runners.Limits;
using Dcron.Runners.Policy;

namespace Dcron.Node.Configuration;

/// <summary>Decides which settings a running node can apply from a reloaded configuration.</summary>
internal static class ConfigReload
{
    public const string LimitsSection = "dcron.limits";

    private const string TagsKey = "dcron.node.tags";

    public static readonly ImmutableArray<string> ReloadableExecutorSections =
    [
        "dcron.executor.allow",
        "dcron.executor.allow-by-label",
        AttemptLimits.ConfigSection,
        InheritedVariables.SettingKey,
        "dcron.executor.private-output-files",
        ExecutorKeys.SecretsSection,
        "dcron.executor.secrets-require-rule",
        "dcron.executor.output-file-limit",
        "dcron.executor.complete-output-files",
    ];

    private static readonly ImmutableArray<string> ReloadableSections =
    [
        TagsKey,
        LimitsSection,
        AlertSettings.ConfigSection,
        "dcron.log.level",
        .. ReloadableExecutorSections,
    ];

    public static bool IsReloadable(string path) => ReloadableSections.Any(section => IsInSection(path, section));

    public static bool IsInSection(string path, string section) => path == section || HoconPath.IsUnder(path, section);

    /// <summary>The keys that were added, removed or changed, in order.</summary>
    public static List<string> GetChangedKeys(NodeConfig before, NodeConfig after) =>
        [
            .. before
                .RawSettings.All.Concat(after.RawSettings.All)
                .Where(setting => !setting.IsEmptySection)
                .Select(setting => setting.Path)
                .Distinct()
                .Where(path => before.RawSettings.Find(path)?.ToHocon() != after.RawSettings.Find(path)?.ToHocon())
                .Order(StringComparer.Ordinal),
        ];

    /// <summary>Refuses a configuration that is valid by itself, but not for this running node.</summary>
    /// <exception cref="ConfigException"/>
    public static void ValidateForRunningNode(NodeConfig running, NodeConfig read)
    {
        // Refuse a changed cluster ID, which can mean that node.conf is gone. Without that file, the node would fall
        // back to the default allow-lists, which allow everything.
        var clusterId = running.RawSettings.Find(TrustSettings.ClusterIdKey)?.Text;
        if (clusterId != read.RawSettings.Find(TrustSettings.ClusterIdKey)?.Text)
        {
            throw new ConfigException(
                TrustSettings.ClusterIdKey,
                $"has changed, so these settings belong to another cluster. Check that {NodeConfigFile.GetPath(running.DataDir)} is intact, or restart the node"
            );
        }

        if (!read.Tags.SequenceEqual(running.Tags) && LinkAdmissionRules.WhyInvalidTags(read.Tags) is { } why)
            throw new ConfigException(TagsKey, why);
    }

    public static NodeConfig MergeReloadableSettings(NodeConfig running, NodeConfig read)
    {
        var kept = running.RawSettings.All.Where(setting => !IsReloadable(setting.Path));
        var given = new Settings(kept.Concat(read.RawSettings.All.Where(setting => IsReloadable(setting.Path))));
        var tags = MergeTags(running, read);
        var advertised = AgreedKeys.CollectAdvertisedSettings(new SettingsReader(given), running.Roles);
        var agreed = GetAgreedSettings(running).SetItems(advertised.Where(setting => IsReloadable(setting.Key)));
        var encoded = NodeRoles.Encode(running.Roles, running.Name, tags, agreed);
        var roles = new Setting(TrustSettings.RolesKey, null, [.. encoded], "derived");
        var hocon = ReloadableSections
            .Add("akka.loglevel")
            .Aggregate(running.Hocon.Root, (root, path) =>
                ReplaceAtPath(root, path.Split('.'), read.Hocon.GetValue(path))
            );
        return running with
        {
            RawSettings = given,
            Tags = tags,
            Alerts = read.Alerts,
            LogLevel = read.LogLevel,
            Hocon = ConfigurationFactory
                .ParseString($"{roles.Path} = {roles.ToHocon()}")
                .WithFallback(new Config(new HoconRoot(hocon))),
        };
    }

    /// <summary>
    /// Adapts <paramref name="read"/> for a process that has already started its log and its crontabs with a
    /// <see cref="FallbackConfig"/>.
    /// </summary>
    /// <exception cref="ConfigException">The process cannot continue as that node.</exception>
    public static NodeConfig ResumeFromFallback(NodeConfig fallback, NodeConfig read)
    {
        const string changed = "has changed. Restart the node";
        if (fallback.Name != read.Name)
            throw new ConfigException(TrustSettings.NodeNameKey, changed);
        if (fallback.DataDir != read.DataDir)
            throw new ConfigException(ConfigLayers.DataDirKey, changed);
        var applied = read.RawSettings.All.Where(setting => !IsInUse(setting.Path));
        var given = new Settings(applied.Concat(fallback.RawSettings.All.Where(setting => IsInUse(setting.Path))));
        return read with { RawSettings = given, Crontabs = fallback.Crontabs, Telemetry = null };

        static bool IsInUse(string path) =>
            !IsReloadable(path)
            && path != FallbackConfig.ConnectorsKey
            && (
                IsInSection(path, "dcron.crontabs")
                || IsInSection(path, "dcron.executor")
                || IsInSection(path, "dcron.log")
                || IsInSection(path, "dcron.telemetry")
            );
    }

    public static ImmutableSortedDictionary<string, string> GetAgreedSettings(NodeConfig config) =>
        NodeRoles.DecodeSettings(config.Hocon.GetStringList(TrustSettings.RolesKey));

    // Connectors are loaded only at startup, so their tag must not change on a reload.
    private static ImmutableSortedDictionary<string, string> MergeTags(NodeConfig running, NodeConfig read)
    {
        var tags = read.Tags.Remove(ConnectorTag.Name);
        if (running.Tags.TryGetValue(ConnectorTag.Name, out var connectors))
            tags = tags.Add(ConnectorTag.Name, connectors);
        return tags.SequenceEqual(running.Tags) ? running.Tags : tags;
    }

    // Replaces the value instead of using a HOCON fallback, which would merge the sections and so keep keys that were
    // removed.
    private static HoconValue ReplaceAtPath(HoconValue section, ReadOnlySpan<string> path, HoconValue value)
    {
        if (path.IsEmpty)
            return value;
        var copy = new HoconObject();
        foreach (var (key, child) in section.GetObject().Items)
            copy.Items[key] = key == path[0] ? ReplaceAtPath(child, path[1..], value) : child;
        var replaced = new HoconValue();
        replaced.AppendValue(copy);
        return replaced;
    }
}
