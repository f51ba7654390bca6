using Dcron.Actors.Protocol;
using Dcron.Actors.Remoting;
using Dcron.Actors.Trust;

namespace Dcron.Actors.Links.Gateway;

/// <summary>Forwards executors' trust reports to the scheduler, and its trust updates to the executors.</summary>
internal sealed class TrustRelay(NodeTrust? trust, IActorRef scheduler)
{
    private ClusterTrust? lastPushed;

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
        // The join or retirement of one executor concerns no other.
        if (
            earlier is { ExcerptVersion: > 0 }
            && earlier.ExcerptVersion == current.ExcerptVersion
            && !current.GetRevocationsSince(earlier).Any()
        )
            return;
        var open = connections.ToList();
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
}
