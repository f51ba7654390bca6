using Akka.Actor.Setup;
using Akka.Configuration;
using Dcron.Actors.Trust;

namespace Dcron.Actors.Remoting;

/// <summary>An actor system with this setup and <see cref="Config"/> speaks only with nodes that have a certificate of its cluster.</summary>
internal sealed class TlsRemoting(NodeTrust trust, TimeProvider clock) : Setup
{
    /// <summary>Belongs above all other configuration, so that none can open a second way in.</summary>
    public static Config Config => $$"""
        akka.remote {
          enabled-transports = ["akka.remote.dot-netty.tcp"]
          dot-netty.tcp.transport-class = "{{typeof(TlsTransport).FullName}}, Dcron.Actors"
        }
        akka.cluster.use-legacy-heartbeat-message = off
        """;

    public NodeTrust Trust => trust;

    public TimeProvider Clock => clock;
}
