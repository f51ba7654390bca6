using Akka.Actor;
using Dcron.Actors.Nodes;

namespace Dcron.Actors.Links.Uplinks;

/// <summary>The <see cref="IPeers"/> that the gateways have reported. A linked executor knows no other nodes.</summary>
internal sealed class LinkedPeers : IPeers
{
    private volatile PeerSet known = new([], [], []);

    public bool AreLinked => true;

    public void Set(ICanTell[] confirmers, ICanTell[] joining, ICanTell[] histories) =>
        known = new PeerSet(confirmers, joining, histories);

    public IReadOnlyList<ICanTell> LeaseConfirmers() => known.Confirmers;

    public IReadOnlyList<ICanTell> JoiningConfirmers() => known.Joining;

    public IReadOnlyList<ICanTell> Histories() => known.Histories;

    public IReadOnlyList<ICanTell> Directories() => [];

    public ICanTell? Directory(string node) => null;

    public ICanTell? Executor(string node) => null;

    public ICanTell? OutputReader(string node) => null;

    private sealed record PeerSet(ICanTell[] Confirmers, ICanTell[] Joining, ICanTell[] Histories);
}
