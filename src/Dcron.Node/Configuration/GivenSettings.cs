using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>What people have set for a node, in the order in which it counts.</summary>
internal static class GivenSettings
{
    /// <summary>The files, then node.conf of the data folder where that is not among them, then the overlays.</summary>
    // A node that was moved by init or join must not come up open because its service still names the old files.
    public static List<Setting> Of(IReadOnlyCollection<string> files, List<Setting> overlays, List<string> warnings)
    {
        List<Setting> named = [.. files.SelectMany(HoconFile.Load)];
        var dataDir = ConfigLayers.DataDirOf(named.Concat(overlays));
        if (named.Exists(NodeFile.IsItsMark) || !NodeFile.IsIn(dataDir)) return [.. files.Count > 0 ? named : HoconFile.Load("single.conf"), .. overlays];

        var (own, below) = (new Settings(), new Settings());
        own.Set(HoconFile.Load(NodeFile.In(dataDir)).Where(setting => setting.Path != ConfigLayers.DataDirKey));
        below.Set(named);
        warnings.AddRange(
            from setting in ConfigLayers.BeyondDefaults(below)
            where own.Find(setting.Path) is { } over && over.Show() != setting.Show()
            select $"{setting.Path} in {setting.Origin} has no effect: {NodeFile.In(dataDir)} overrides it");
        return [.. named, .. own.All, .. overlays];
    }
}
