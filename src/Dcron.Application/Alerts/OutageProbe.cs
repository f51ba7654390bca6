using Akka.Actor;
using Akka.Cluster;
using Dcron.Actors.Client;
using Dcron.Actors.Protocol;
using Dcron.Application.Access;
using Dcron.Application.Options;
using Dcron.Core.Health;
using Dcron.Core.History;
using Dcron.Core.Nodes;

namespace Dcron.Application.Alerts;

/// <summary>What is wrong with the cluster as one node sees it; each null: nothing that it knows.</summary>
/// <param name="Warning">Of a store that still serves.</param>
public sealed record Outage(string? Scheduler, string? Store, string? Warning)
{
    /// <summary>A whole node, or the scheduler, does not start due work.</summary>
    public bool IsStalled { get; init; }

    /// <summary>It is a reported error, and not a missing response, so a node that is still starting does not explain it.</summary>
    public bool IsConfirmed { get; init; }
}

/// <summary>What <see cref="OutageWatch"/> asks.</summary>
public interface IOutageProbe
{
    /// <summary>Whether this node is the one that notifies.</summary>
    bool IsSpokesman { get; }

    Task<Outage> LookAsync(CancellationToken cancel);
}

/// <summary>Finds out whether scheduler and store are there.</summary>
public sealed class OutageProbe(
    ActorSystem system, ApplicationOptions options, [FromKeyedServices(Unguarded.Key)] IDcronClient client, StoreHealth? store = null) : IOutageProbe
{
    // A cluster in which nothing is due writes nothing, and would not notice that its store is gone.
    private static readonly ExecutionQuery Nothing = new() { Job = JobId.Of("dcron-store-probe") };

    /// <summary>Of the nodes that reach each other one tells: the oldest with role scheduler, else with role api.</summary>
    public bool IsSpokesman
    {
        get
        {
            var cluster = Cluster.Get(system);
            var state = cluster.State;
            var first = state.Members.Except(state.Unreachable)
                .Where(m => m.Status == MemberStatus.Up && (m.HasRole(NodeRoles.Scheduler) || m.HasRole(NodeRoles.Api)))
                .OrderByDescending(m => m.HasRole(NodeRoles.Scheduler)).ThenBy(m => m, Member.AgeOrdering).FirstOrDefault();
            return first is null || first.UniqueAddress == cluster.SelfUniqueAddress;
        }
    }

    public async Task<Outage> LookAsync(CancellationToken cancel)
    {
        var reading = options.IsScheduler ? ReadAsync(cancel) : Task.FromResult<string?>(null);
        var warning = store?.Latest is { IsHealthy: false } health ? $"{health.Description.TrimEnd('.')}. {health.Remedy}" : null;
        try
        {
            var cluster = await client.ShowClusterAsync(cancel);
            var journal = cluster.PartitionsDown == 0 ? null
                : $"{cluster.PartitionsDown} of {cluster.Partitions} partitions cannot write to the journal. {warning ?? "See the active scheduler's log."}";
            var history = await reading;
            return new Outage(null, history ?? journal, warning)
            {
                IsStalled = cluster.Stalls?.Any(stall => stall.StopsNode) == true,
                IsConfirmed = history is not null,
            };
        }
        catch (SchedulerUnavailableException)
        {
            return new Outage(
                $"node {options.NodeName} cannot reach an active scheduler; armed attempts still start, but nothing new is scheduled", await reading, warning);
        }
    }

    private async Task<string?> ReadAsync(CancellationToken cancel)
    {
        try
        {
            var histories = await client.CheckHistoryAsync(cancel);
            if (histories.FirstOrDefault(history => history.Failing is not null)?.Failing is { } why) return Redaction.HideInText(why);
            await client.FindExecutionsAsync(Nothing, null, 1, cancel);
            return null;
        }
        catch (SchedulerUnavailableException e)
        {
            // Without a cause nobody was there to ask, which says nothing of the store.
            return e.InnerException is null ? null : Redaction.HideInText(e.Message);
        }
    }
}
