using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>Collects the user's settings for a node, in ascending order of precedence.</summary>
internal static class UserSettings
{
    /// <summary>Loads the files, then the data directory's node.conf unless it is among them, then the
    /// overlays.</summary>
    // A node secured by init or join must not start unauthenticated because its service still names the old files.
    public static List<Setting> Load(IReadOnlyCollection<string> files, List<Setting> overlays, List<string> warnings)
    {
        var named = ConfigLayers.Load(files);
        var dataDir = ConfigLayers.ResolveDataDir(named.Concat(overlays));
        if (named.Exists(NodeConfigFile.IsClusterIdSetting) || NodeConfigFile.Read(dataDir, named) is not { } written)
            return [.. files.Count > 0 ? named : HoconFile.Load("single.conf"), .. overlays];

        var own = new Settings(written.Where(setting => setting.Path != ConfigLayers.DataDirKey));
        warnings.AddRange(
            from setting in ConfigLayers.GetNonDefaultSettings(new Settings(named))
            where own.Find(setting.Path) is { } over && over.FormatValue() != setting.FormatValue()
            select $"{setting.Path} ({setting.Origin}) has no effect: {NodeConfigFile.GetPath(dataDir)} overrides it"
        );
        return [.. named, .. own.All, .. overlays];
    }
}
