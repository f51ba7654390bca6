using Akka.Actor.Setup;
using Dcron.Actors.Trust;

namespace Dcron.Actors.Remoting;

/// <summary>Makes an actor system use <see cref="SocketTransport"/>, together with <see cref="Config"/>.</summary>
/// <param name="trust">Restricts peers to nodes with a certificate of this cluster. If null, any peer may connect in
/// plain text.</param>
/// <param name="gateway">The gateway that receives the sockets of linked executors, once it has started. Null if the node
/// accepts no links.</param>
internal sealed class RemotingSetup(NodeTrust? trust, TimeProvider clock, Task<IActorRef>? gateway = null) : Setup
{
    /// <summary>Must override all other configuration, so that no second transport can be enabled.</summary>
    public static Config Config =>
        $$"""
            akka.remote {
              enabled-transports = ["akka.remote.dot-netty.tcp"]
              dot-netty.tcp.transport-class = "{{typeof(SocketTransport).FullName}}, Dcron.Actors"
            }
            akka.cluster.use-legacy-heartbeat-message = off
            """;

    public NodeTrust? Trust => trust;

    public Task<IActorRef>? Gateway => gateway;

    public TimeProvider Clock => clock;
}
