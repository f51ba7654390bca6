using Dcron.Actors.Protocol;
using Dcron.Actors.Remoting;
using Dcron.Actors.Trust;

namespace Dcron.Actors.Links.Gateway;

/// <summary>Forwards executors' trust reports to the scheduler, and its trust updates to the executors.</summary>
internal sealed class TrustRelay(NodeTrust? trust, IActorRef scheduler)
{
    private TrustExcerpts? excerpts;

    public void OnTrustReport(LinkConnection line, TrustReport report)
    {
        if (trust is null)
            return;
        if (report.Version < trust.Current.Cluster.Version)
            line.Send(GetExcerpts(trust).ForNode(report.Node));
        else
            scheduler.Tell(report, ActorRefs.NoSender);
    }

    // Runs outside the actor, because checking thousands of certificates would delay lease renewals.
    public void OnTrustChanged(IEnumerable<LinkConnection> connections, IActorRef gateway)
    {
        var open = connections.ToList();
        var told = GetExcerpts(trust!);
        _ = Task.Run(() =>
        {
            foreach (var line in open)
            {
                line.Send(told.ForNode(line.Peer.Tls!.PeerIdentity.Name));
                if (line.Peer.Tls.IsPeerTrusted)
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

    private TrustExcerpts GetExcerpts(NodeTrust own) =>
        excerpts = excerpts?.Version == own.Current.Cluster.Version ? excerpts : new TrustExcerpts(own.Current.Cluster);
}
