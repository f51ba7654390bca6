using Dcron.Core.Nodes;

namespace Dcron.Core.Links;

/// <summary>Scheduler to every gateway, each second and on each change. Answered by
/// <see cref="ConnectionsReport"/>.</summary>
public sealed record RegistryUpdate(Incarnation To, long Term, RegistryChange Change);

/// <summary>Gateway to scheduler: how its connections differ from the registry. Each report is complete, so losing one
/// is harmless.</summary>
/// <param name="Version">The version of its registry copy, whose barred executors it no longer renews. Zero requests
/// the whole registry.</param>
/// <param name="Calls">The first executors that are waiting for admission.</param>
/// <param name="Absent">The registered executors that it has no contact with.</param>
/// <param name="Downed">The executors that an operator has downed.</param>
public sealed record ConnectionsReport(
    Incarnation From,
    long Version,
    ImmutableArray<LinkCall> Calls,
    ImmutableArray<Absence> Absent,
    ImmutableArray<BarredExecutor> Downed
);

/// <param name="StoppedBy">The time, by the executor's clock, after which it started nothing, as shown by its shutdown
/// notice or closed port. Null if it is merely silent.</param>
/// <param name="HasLeft">Whether the executor announced its shutdown.</param>
public sealed record Absence(Incarnation Process, DateTimeOffset? StoppedBy = null, bool HasLeft = false)
{
    /// <summary>The executor's last lease from the reporting gateway, or in a removal from any gateway, began at least
    /// this long ago. Gateways of earlier releases report zero.</summary>
    public TimeSpan LeaseAge { get; init; }

    /// <summary>What the executor's wall clock shows now, estimated from its last lease request. Null if unknown.</summary>
    public DateTimeOffset? ExecutorClock { get; init; }
}
