namespace Dcron.Node.Hocon;

/// <summary>Defaults that are duplicated from hocon/dcron.conf.</summary>
internal static class NodeDefaults
{
    /// <summary>A node on this port is assumed to be the only one on its machine, so its default name is just the host
    /// name.</summary>
    public const int RemotingPort = 4053;
}
