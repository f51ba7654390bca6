using Akka.Persistence.Etcd.Housekeeping;
using Dcron.Core.Health;
using Dcron.Storage.EtcdMembers;

namespace Dcron.Storage.Etcd;

public static class EtcdStatus
{
    /// <param name="members">The managed etcd's members, whose report takes precedence. Null for an external
    /// etcd.</param>
    public static StoreStatus? FromHealth(EtcdHealth? latest, KnownMembers? members = null) =>
        (members?.LatestReport?.CombineWith(latest) ?? latest) is { } health
            ? new StoreStatus(
                health.Description,
                health.Condition == EtcdCondition.Healthy,
                health.Condition == EtcdCondition.Unhealthy,
                GetRemedy(members)
            )
            : null;

    // The managed etcd's report includes its own recovery steps. For an external etcd, the steps are in the
    // documentation.
    private static string GetRemedy(KnownMembers? members) =>
        members?.LatestReport is { IsWarning: true }
            ? "Run 'dcrond store status' on a scheduler node to follow the recovery."
            : "See docs/operate/etcd.md for recovery steps.";
}
