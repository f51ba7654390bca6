using Dcron.Actors.Nodes;

namespace Dcron.Actors.Links.Uplinks;

/// <summary>The <see cref="IPeers"/> that the gateways have reported. A linked executor knows no other nodes.</summary>
internal sealed class LinkedPeers : IPeers
{
    private volatile PeerSet currentPeers = new([], [], []);

    public bool UsesLink => true;

    public void SetPeers(ICanTell[] confirmers, ICanTell[] joining, ICanTell[] histories) =>
        currentPeers = new PeerSet(confirmers, joining, histories);

    public IReadOnlyList<ICanTell> GetLeaseConfirmers() => currentPeers.LeaseConfirmers;

    public IReadOnlyList<ICanTell> GetJoiningLeaseConfirmers() => currentPeers.JoiningConfirmers;

    public IReadOnlyList<ICanTell> GetHistoryActors() => currentPeers.HistoryActors;

    public IReadOnlyList<ICanTell> GetNodeDirectories() => [];

    public ICanTell? FindNodeDirectory(string node) => null;

    public ICanTell? FindExecutor(string node) => null;

    public ICanTell? FindLiveOutputActor(string node) => null;

    private sealed record PeerSet(ICanTell[] LeaseConfirmers, ICanTell[] JoiningConfirmers, ICanTell[] HistoryActors);
}
