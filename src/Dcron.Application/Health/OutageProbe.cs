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

    public async Task<HealthReport> CheckAsync(CancellationToken cancel)
    {
        // The requests' own timeouts are shorter, and name the cause.
        var report = await reader.ReadAsync(TimeSpan.FromMinutes(1), cancel, queriesHistory: options.IsScheduler);
        // Each side of a network partition notifies, so the cause names the observer.
        var cause =
            $"node {options.NodeName} cannot reach an active scheduler; "
            + "armed attempts still start, but nothing new is scheduled";
        var found = report.Findings.Select(one =>
            one.Code == FindingCode.SchedulerSilent ? one with { Cause = cause } : one
        );
        return new([.. found]) { Cluster = report.Cluster };
    }
}
