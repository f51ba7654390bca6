using Akka.Cluster;
using Dcron.Application.Access;
using Dcron.Application.Options;

namespace Dcron.Application.Alerts;

/// <summary>Cluster problems as one node sees them. Each is null if no such problem is known.</summary>
/// <param name="StoreWarning">A problem with a store that is still available.</param>
public sealed record Outage(string? SchedulerError, string? StoreError, string? StoreWarning)
{
    /// <summary>Whether a whole node, or the scheduler, is failing to start due work.</summary>
    public bool IsStalled { get; init; }

    /// <summary>True for a reported error, as opposed to a timeout that a starting node could explain.</summary>
    public bool HasReportedError { get; init; }
}

/// <summary>The checks that <see cref="OutageWatch"/> performs.</summary>
public interface IOutageProbe
{
    /// <summary>Whether this node sends the outage notifications.</summary>
    bool IsNotifyingNode { get; }

    Task<Outage> CheckAsync(CancellationToken cancel);
}

/// <summary>Checks whether the scheduler and the store are available.</summary>
public sealed class OutageProbe(
    ActorSystem system,
    ApplicationOptions options,
    [FromKeyedServices(Unguarded.ServiceKey)] IDcronClient client,
    StoreHealth? storeHealth = null
) : IOutageProbe
{
    // An idle cluster writes nothing, so it needs a query to notice that its store is down.
    private static readonly ExecutionQuery ProbeQuery = new() { Job = JobId.Parse("dcron-store-probe") };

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

    public async Task<Outage> CheckAsync(CancellationToken cancel)
    {
        var reading = options.IsScheduler ? CheckHistoryAsync(cancel) : Task.FromResult<string?>(null);
        var warning = storeHealth?.LatestStatus is { IsHealthy: false } health
            ? $"{health.Description.TrimEnd('.')}. {health.Remedy}"
            : null;
        try
        {
            var cluster = await client.GetClusterStatusAsync(cancel);
            var journal =
                cluster.PartitionsDown == 0
                    ? null
                    : $"{cluster.PartitionsDown} of {cluster.Partitions} partitions cannot write to the journal. {warning ?? "See the active scheduler's log."}";
            var history = await reading;
            return new Outage(null, history ?? journal, warning)
            {
                IsStalled = cluster.Stalls?.Any(stall => stall.AffectsWholeNode) == true,
                HasReportedError = history is not null,
            };
        }
        catch (SchedulerUnavailableException)
        {
            return new Outage(
                $"node {options.NodeName} cannot reach an active scheduler; armed attempts still start, but nothing new is scheduled",
                await reading,
                warning
            );
        }
    }

    private async Task<string?> CheckHistoryAsync(CancellationToken cancel)
    {
        try
        {
            var histories = await client.CheckHistoryHealthAsync(cancel);
            if (histories.FirstOrDefault(history => history.Failing is not null)?.Failing is { } why)
                return Redaction.RedactText(why);
            await client.SearchExecutionsAsync(ProbeQuery, null, 1, cancel);
            return null;
        }
        catch (SchedulerUnavailableException e)
        {
            // Without an inner exception, no node was available to ask, so the store's state is unknown.
            return e.InnerException is null ? null : Redaction.RedactText(e.Message);
        }
    }
}
