using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Dcron.Actors.Trust;

namespace Dcron.Actors.Remoting;

/// <summary>An actor system with this setup and <see cref="Config"/> speaks by <see cref="SocketTransport"/>.</summary>
/// <param name="trust">It speaks only with nodes that have a certificate of its cluster; null: with all, in plain text.</param>
/// <param name="hub">Gets the sockets of executors that dial in, once it is there; null: the node takes no links.</param>
internal sealed class RemotingSetup(NodeTrust? trust, TimeProvider clock, Task<IActorRef>? hub = null) : Setup
{
    /// <summary>Belongs above all other configuration, so that none can open a second way in.</summary>
    public static Config Config => $$"""
        akka.remote {
          enabled-transports = ["akka.remote.dot-netty.tcp"]
          dot-netty.tcp.transport-class = "{{typeof(SocketTransport).FullName}}, Dcron.Actors"
        }
        akka.cluster.use-legacy-heartbeat-message = off
        """;

    public NodeTrust? Trust => trust;

    public Task<IActorRef>? Hub => hub;

    public TimeProvider Clock => clock;
}
