using Akka.Actor;
using Akka.Cluster;
using Akka.Remote;

namespace Dcron.Actors.AkkaInternals;

/// <summary>Akka has no public call that quarantines a process, and no public way to the provider that can.</summary>
internal static class RemoteProvider
{
    public static void Quarantine(ExtendedActorSystem system, UniqueAddress process) =>
        ((IRemoteActorRefProvider)system.Provider).Quarantine(process.Address, process.Uid);
}
