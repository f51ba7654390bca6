using Akka.Cluster;
using Dcron.Application.Alerts;
using Dcron.Application.Options;

namespace Dcron.Application.Health;

public sealed class OutageProbe(ActorSystem system, ApplicationOptions options, ClusterHealthReader reader)
    : IOutageProbe
{
    /// <summary>True on the oldest reachable scheduler node, or else the oldest reachable API node.</summary>
    public bool IsNotifyingNode
    {
        get
        {
            var cluster = Cluster.Get(system);
            var state = cluster.State;
            var first = state
                .Members.Except(state.Unreachable)
                .Where(m => m.Status == MemberStatus.Up && (m.HasRole(NodeRoles.Scheduler) || m.HasRole(NodeRoles.Api)))
                .OrderByDescending(m => m.HasRole(NodeRoles.Scheduler))
                .ThenBy(m => m, Member.AgeOrdering)
                .FirstOrDefault();
            return first is null || first.UniqueAddress == cluster.SelfUniqueAddress;
        }
    }

    // The requests' own timeouts are shorter, and name the cause.
    public Task<HealthReport> CheckAsync(CancellationToken cancel) =>
        reader.ReadAsync(TimeSpan.FromMinutes(1), cancel, queriesHistory: options.IsScheduler);
}
