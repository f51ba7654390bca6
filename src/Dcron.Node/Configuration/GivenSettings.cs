using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>What people have set for a node, in the order in which it counts.</summary>
internal static class GivenSettings
{
    /// <summary>The files, then node.conf of the data folder where that is not among them, then the overlays.</summary>
    // A node that was moved by init or join must not come up open because its service still names the old files.
    public static List<Setting> Of(IReadOnlyCollection<string> files, List<Setting> overlays, List<string> warnings)
    {
        var named = ConfigLayers.Load(files);
        var dataDir = ConfigLayers.DataDirOf(named.Concat(overlays));
        if (named.Exists(NodeFile.IsItsMark) || NodeFile.Read(dataDir, named) is not { } written)
            return [.. files.Count > 0 ? named : HoconFile.Load("single.conf"), .. overlays];

        var own = new Settings(written.Where(setting => setting.Path != ConfigLayers.DataDirKey));
        warnings.AddRange(
            from setting in ConfigLayers.BeyondDefaults(new Settings(named))
            where own.Find(setting.Path) is { } over && over.Show() != setting.Show()
            select $"{setting.Path} ({setting.Origin}) has no effect: {NodeFile.In(dataDir)} overrides it");
        return [.. named, .. own.All, .. overlays];
    }
}
