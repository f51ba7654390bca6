using Akka.Actor;
using Akka.Configuration;
using Dcron.Actors.Wire;

namespace Dcron.Actors.Tests.Wire;

/// <summary>Settings for an actor system on a free loopback port, which joins quickly and terminates without leaving
/// the cluster gracefully.</summary>
internal static class StrictNode
{
    public static Config Settings(string provider) => DcronSerialization.BuildConfig().WithFallback(Remoting(provider));

    public static Config Remoting(string provider) =>
        ConfigurationFactory.ParseString(
            LongTimeouts.Settings
                + $$"""
                akka.actor.provider = {{provider}}
                akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
                akka.cluster { roles = [scheduler], periodic-tasks-initial-delay = 50ms, gossip-interval = 100ms, leader-actions-interval = 100ms }
                akka.coordinated-shutdown.run-by-actor-system-terminate = off
                """
        );

    public static Address AddressOf(ActorSystem system) => ((ExtendedActorSystem)system).Provider.DefaultAddress;
}
