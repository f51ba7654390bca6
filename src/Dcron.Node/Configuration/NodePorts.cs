namespace Dcron.Node.Configuration;

internal static class NodePorts
{
    public const string ProbePortKey = "dcron.probes.port",
        ProbeHostKey = "dcron.probes.host";

    /// <exception cref="StartException">A port cannot be bound. The message names the key to change.</exception>
    public static void EnsureBindable(NodeConfig config, bool holdsHttpPort = false)
    {
        if (config.HasRole(NodeRoles.Api) && !holdsHttpPort)
            PortCheck.EnsureBindable(config.HttpEndpoint, "HTTP", "dcron.http.port", "dcron.http.host");
        var address = PortCheck.ResolveRemotingAddress(config.RemotingHost);
        PortCheck.EnsureBindable(
            new IPEndPoint(address, config.RemotingPort),
            "remoting",
            "akka.remote.dot-netty.tcp.port",
            "akka.remote.dot-netty.tcp.hostname"
        );
    }
}
