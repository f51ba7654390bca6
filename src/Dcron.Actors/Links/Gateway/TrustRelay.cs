using Dcron.Actors.Protocol;
using Dcron.Actors.Remoting;
using Dcron.Actors.Trust;

namespace Dcron.Actors.Links.Gateway;

/// <summary>Forwards executors' trust reports to the scheduler, and its trust updates to the executors.</summary>
internal sealed class TrustRelay(NodeTrust? trust, IActorRef scheduler)
{
    private readonly Dictionary<string, HashSet<LinkConnection>> connectionsByNameOrKey = [];
    private ClusterTrust? lastPushed;

    public void Add(LinkConnection line)
    {
        foreach (var id in GetNameAndKey(line))
            if (!connectionsByNameOrKey.TryAdd(id, [line]))
                connectionsByNameOrKey[id].Add(line);
    }

    public void Remove(LinkConnection line)
    {
        foreach (var id in GetNameAndKey(line))
            if (connectionsByNameOrKey.TryGetValue(id, out var lines) && lines.Remove(line) && lines.Count == 0)
                connectionsByNameOrKey.Remove(id);
    }

    public void OnTrustReport(LinkConnection line, TrustReport report)
    {
        if (trust is null)
            return;
        var current = GetExcerpts(trust);
        if (report.Version < current.GetVersion(line.Peer.Tls!.PeerIdentity.Name, line.Peer.Tls.PeerKey))
            SendTrustExcerpt(line);
        else
            // The executor has all that concerns it of this version.
            scheduler.Tell(report with { Version = Math.Max(report.Version, current.Version) }, ActorRefs.NoSender);
    }

    // Runs outside the actor, because checking thousands of certificates would delay lease renewals.
    public void OnTrustChanged(IEnumerable<LinkConnection> connections, IActorRef gateway)
    {
        var (earlier, current) = (lastPushed, trust!.Current.Cluster);
        lastPushed = current;
        // The join, retirement or revocation of one executor concerns no other.
        if (earlier is { ExcerptVersion: > 0 } && earlier.ExcerptVersion == current.ExcerptVersion)
            connections = current
                .GetRevocationsSince(earlier)
                .SelectMany(node => new[] { node.Name, node.Key })
                .SelectMany(id => connectionsByNameOrKey.GetValueOrDefault(id, []));
        var open = connections.ToHashSet();
        if (open.Count == 0)
            return;
        var told = new TrustExcerpts(current);
        var before = earlier is null ? null : new TrustExcerpts(earlier);
        // An external CA may have certified a revoked key under several names.
        var checksAll = !current.HasBuiltInAuthority();
        _ = Task.Run(() =>
        {
            foreach (var line in open)
            {
                var name = line.Peer.Tls!.PeerIdentity.Name;
                var isAffected =
                    told.GetVersion(name, line.Peer.Tls.PeerKey) != before?.GetVersion(name, line.Peer.Tls.PeerKey);
                if (isAffected)
                    line.Send(told.ForNode(name));
                if (!(isAffected || checksAll) || line.Peer.Tls.IsPeerTrusted)
                    continue;
                var lost = new ExecutorConnections.ConnectionLost(line, "its certificate is no longer trusted");
                gateway.Tell(lost, ActorRefs.NoSender);
            }
        });
    }

    public void SendTrustExcerpt(LinkConnection line)
    {
        if (trust is not null)
            line.Send(GetExcerpts(trust).ForNode(line.Peer.Tls!.PeerIdentity.Name));
    }

    private static TrustExcerpts GetExcerpts(NodeTrust own) => new(own.Current.Cluster);

    private static string[] GetNameAndKey(LinkConnection line) =>
        line.Peer.Tls is { } tls ? [tls.PeerIdentity.Name, tls.PeerKey] : [];
}
