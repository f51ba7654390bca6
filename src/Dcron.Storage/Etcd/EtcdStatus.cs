using Akka.Persistence.Etcd.Housekeeping;
using Dcron.Core.Health;
using Dcron.Storage.EtcdMembers;

namespace Dcron.Storage.Etcd;

public static class EtcdStatus
{
    /// <param name="members">Of the etcd that the nodes run, whose report takes precedence; null for an external one.</param>
    public static StoreStatus? Of(EtcdHealth? latest, KnownMembers? members = null) => (members?.Report?.Over(latest) ?? latest) is { } health
        ? new StoreStatus(health.Description, health.Condition == EtcdCondition.Healthy, health.Condition == EtcdCondition.Unhealthy, RemedyOf(members))
        : null;

    // The report of the built-in store contains its own steps. The manual's page is about an external etcd.
    private static string RemedyOf(KnownMembers? members) => members?.Report is { Warns: true }
        ? "Run 'dcrond store status' on a scheduler node to follow the recovery."
        : "See docs/operate/etcd.md for recovery steps.";
}
