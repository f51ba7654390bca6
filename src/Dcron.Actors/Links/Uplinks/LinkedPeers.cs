using Akka.Actor;
using Dcron.Actors.Nodes;

namespace Dcron.Actors.Links.Uplinks;

/// <summary>The <see cref="IPeers"/> that the gateways have reported. A linked executor knows no other nodes.</summary>
internal sealed class LinkedPeers : IPeers
{
    private volatile Known known = new([], [], []);

    public bool AreLinked => true;

    public void Set(ICanTell[] confirmers, ICanTell[] coming, ICanTell[] histories) => known = new Known(confirmers, coming, histories);

    public IReadOnlyList<ICanTell> Confirmers() => known.Confirmers;

    public IReadOnlyList<ICanTell> Coming() => known.Coming;

    public IReadOnlyList<ICanTell> Histories() => known.Histories;

    public IReadOnlyList<ICanTell> Directories() => [];

    public ICanTell? Directory(string node) => null;

    public ICanTell? Executor(string node) => null;

    public ICanTell? OutputDesk(string node) => null;

    private sealed record Known(ICanTell[] Confirmers, ICanTell[] Coming, ICanTell[] Histories);
}
