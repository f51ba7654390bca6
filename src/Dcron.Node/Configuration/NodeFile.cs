using Dcron.Node.Hocon;
using Dcron.Runners.Platform;

namespace Dcron.Node.Configuration;

/// <summary><c>node.conf</c> in the data folder, which <c>init</c> and <c>join</c> write last: that it is there means that the node is set up.</summary>
internal static class NodeFile
{
    public static string In(string dataDir) => Path.Combine(dataDir, "node.conf");

    /// <summary>Null: there is none, or a person has written a file of that name.</summary>
    public static List<Setting>? Read(string dataDir, IEnumerable<Setting>? earlier = null) =>
        File.Exists(In(dataDir)) && ConfigLayers.Load([In(dataDir)], earlier) is var settings && settings.Exists(IsItsMark) ? settings : null;

    public static bool IsIn(string dataDir) => Read(dataDir) is not null;

    public static bool IsItsMark(Setting setting) => setting.Path == TrustSettings.ClusterKey;

    public static void Write(string dataDir, Settings settings) => PrivateFile.Write(In(dataDir), $"""
        # This node's settings, where they differ from the defaults. Reload or restart the node after you edit this file.
        # Keep it readable only by the node's user: it may contain the store's password.
        {settings.ToHocon()}
        """);
}
