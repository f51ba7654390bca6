using Akka.Actor;
using Dcron.Actors.Nodes;

namespace Dcron.Actors.Crontabs;

/// <summary>The local executor's only peer is the local planner.</summary>
internal sealed class LocalPeers(IActorRef planner) : IPeers
{
    public bool AreLocal => true;

    public IReadOnlyList<ICanTell> LeaseConfirmers() => [planner];

    public IReadOnlyList<ICanTell> Histories() => [planner];

    public IReadOnlyList<ICanTell> Directories() => [];

    public ICanTell? Directory(string node) => null;

    public ICanTell? Executor(string node) => null;

    public ICanTell? OutputReader(string node) => null;
}
