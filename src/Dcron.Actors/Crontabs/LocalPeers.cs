using Dcron.Actors.Nodes;

namespace Dcron.Actors.Crontabs;

/// <summary>The local executor's only peer is the local planner.</summary>
internal sealed class LocalPeers(IActorRef planner) : IPeers
{
    public bool IsLocalPlannerOnly => true;

    public IReadOnlyList<ICanTell> GetLeaseConfirmers() => [planner];

    public IReadOnlyList<ICanTell> GetHistoryActors() => [planner];

    public IReadOnlyList<ICanTell> GetNodeDirectories() => [];

    public ICanTell? FindNodeDirectory(string node) => null;

    public ICanTell? FindExecutor(string node) => null;

    public ICanTell? FindLiveOutputActor(string node) => null;
}
