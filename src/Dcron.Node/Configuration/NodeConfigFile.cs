using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>The <c>node.conf</c> file in the data directory. <c>init</c> and <c>join</c> write it last, so its presence
/// means that the node is set up.</summary>
internal static class NodeConfigFile
{
    public static string GetPath(string dataDir) => Path.Combine(dataDir, "node.conf");

    /// <summary>Returns null if the file is missing, or was written by a user rather than by <c>init</c> or
    /// <c>join</c>.</summary>
    public static List<Setting>? Read(string dataDir, IEnumerable<Setting>? earlier = null) =>
        File.Exists(GetPath(dataDir))
        && ConfigLayers.Load([GetPath(dataDir)], earlier) is var settings
        && settings.Exists(IsClusterIdSetting)
            ? settings
            : null;

    public static bool ExistsIn(string dataDir) => Read(dataDir) is not null;

    public static bool IsClusterIdSetting(Setting setting) => setting.Path == TrustSettings.ClusterIdKey;

    /// <summary>Keeps a copy of a file that it changes.</summary>
    public static void Write(string dataDir, Settings settings, string backupSuffix)
    {
        var text = $"""
            # This node's settings, where they differ from the defaults. Reload or restart the node after you edit this file.
            # Keep it readable only by the node's user: it may contain the store's password.
            {settings.ToHocon()}
            """;
        var file = GetPath(dataDir);
        if (File.Exists(file) && File.ReadAllText(file) != text)
            File.Copy(file, file + backupSuffix);
        PrivateFile.Write(file, text);
    }
}
