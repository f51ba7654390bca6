using Dcron.Node.Hocon;
using Dcron.Runners.Platform;

namespace Dcron.Node.Configuration;

/// <summary><c>node.conf</c> in the data folder, which <c>init</c> and <c>join</c> write last: that it is there means that the node is set up.</summary>
internal static class NodeFile
{
    public static string In(string dataDir) => Path.Combine(dataDir, "node.conf");

    /// <summary>False also where a person has written a file of that name.</summary>
    public static bool IsIn(string dataDir) => File.Exists(In(dataDir)) && HoconFile.Load(In(dataDir)).Any(IsItsMark);

    public static bool IsItsMark(Setting setting) => setting.Path == TrustSettings.ClusterKey;

    public static void Write(string dataDir, Settings settings) => PrivateFile.Write(In(dataDir), $"""
        # The settings of this node, as far as they differ from the defaults. Change them here, and start the node again.
        # Keep the file to the node's account: it may have the store's password.
        {settings.ToHocon()}
        """);
}
