using Akka.Remote;

namespace Dcron.Actors.AkkaInternals;

/// <summary>Quarantines a remote process through Akka's internal provider, as there is no public API.</summary>
internal static class RemoteProvider
{
    public static void Quarantine(ExtendedActorSystem system, UniqueAddress process) =>
        ((IRemoteActorRefProvider)system.Provider).Quarantine(process.Address, process.Uid);
}
