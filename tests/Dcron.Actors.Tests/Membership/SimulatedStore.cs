using System.Collections.Immutable;
using Dcron.Actors.Tests.Simulation;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Tests.Membership;

/// <summary>A compare-and-swap record for the membership table, and each node's heartbeat. Keeps every table version
/// for the checks.</summary>
internal sealed class SimulatedStore
{
    private readonly SortedDictionary<string, StoreHeartbeat> heartbeats = new(StringComparer.Ordinal);

    public MemberList? List { get; private set; }

    /// <summary>Every table version, with its writer and time.</summary>
    public List<(MemberList List, Incarnation By, TimeSpan At)> Written { get; } = [];

    public bool HasTerms { get; set; }

    public (MemberList? List, ImmutableArray<StoreHeartbeat> Beats) WriteHeartbeatAndRead(StoreHeartbeat own)
    {
        heartbeats[own.Node.Name] = own;
        return (List, [.. heartbeats.Values]);
    }

    public bool TryReplace(MemberList next, Incarnation by, TimeSpan at)
    {
        if (next.Number != (List?.Number ?? 0) + 1)
            return false;
        if (List is not null && List.Cluster != next.Cluster)
            return false;
        var change = next.Changes[^1];
        if (change.Kind != ListChangeKind.Founded && List?.Contains(by) != true)
            throw new GuaranteeViolationException($"{change.By} wrote list {next.Number} from outside");
        if (Written.Exists(w => w.List.Changes[^1].Id == change.Id))
            throw new GuaranteeViolationException($"change {change.Id} happened twice");
        List = next;
        Written.Add((next, by, at));
        return true;
    }
}
