using Akka.Actor;
using Dcron.Actors.Protocol;
using Dcron.Actors.Remoting;
using Dcron.Actors.Trust;

namespace Dcron.Actors.Links.Gateway;

// Certificates. The gateway forwards executors' trust reports to the scheduler, and its trust updates to the executors.
internal sealed partial class GatewayActor
{
    private TrustExcerpts? excerpts;

    private TrustExcerpts GetExcerpts(NodeTrust trust) =>
        excerpts =
            excerpts?.Version == trust.Current.Cluster.Version ? excerpts : new TrustExcerpts(trust.Current.Cluster);

    private void OnTrustReport(LinkConnection line, TrustReport report)
    {
        if (dependencies.Trust is not { } trust)
            return;
        if (report.Version < trust.Current.Cluster.Version)
            line.Send(GetExcerpts(trust).ForNode(report.Node));
        else
            dependencies.Scheduler.Tell(report, ActorRefs.NoSender);
    }

    // Runs outside the actor, because checking thousands of certificates would delay lease renewals.
    private void OnTrustChanged()
    {
        var open = connections.Keys.ToList();
        var told = GetExcerpts(dependencies.Trust!);
        var hub = Self;
        _ = Task.Run(() =>
        {
            foreach (var line in open)
            {
                line.Send(told.ForNode(line.Peer.Tls!.Peer.Name));
                if (!line.Peer.Tls.IsTrusted)
                    hub.Tell(new ConnectionLost(line, "its certificate is no longer trusted"), ActorRefs.NoSender);
            }
        });
    }

    private sealed record TrustChanged;
}
