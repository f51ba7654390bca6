namespace Dcron.Runners.Platform;

/// <summary>How many connections each listener may hold under an open file limit. The shares are separate, so that the
/// clients of one port cannot lock out those of another. A listener that serves one connection at a time needs
/// none.</summary>
public static class ConnectionShares
{
    // The runtime's assemblies, the store and some attempts.
    private const int FilesOfNode = 768;

    // Under a high file limit, memory is the scarcer resource.
    public static int Http(int fileLimit) => Math.Min(fileLimit / 8, 10_000);

    public static int Probes(int fileLimit) => Math.Min(fileLimit / 64, 256);

    /// <summary>Connections to the cluster port that have not authenticated yet.</summary>
    public static int Handshakes(int fileLimit) => Math.Min(fileLimit / 16, 256);

    /// <summary>Established connections from members and linked executors.</summary>
    public static int Nodes(int fileLimit) => Math.Max(fileLimit / 8, fileLimit - FilesOfNode);

    public static int CrontabCommand(int fileLimit) => Math.Min(fileLimit / 64, 64);
}
