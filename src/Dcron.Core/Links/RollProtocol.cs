using System.Collections.Immutable;
using Dcron.Core.Nodes;

namespace Dcron.Core.Links;

/// <summary>Scheduler to the hub of each scheduler node, each second and with each change. Answered by <see cref="ConnectionsReport"/>.</summary>
public sealed record RegistryUpdate(Incarnation To, long Term, RegistryChange Change);

/// <summary>Hub to scheduler: how its lines differ from the roll. Each says all, so none that is lost is missed.</summary>
/// <param name="Version">Of its copy of the roll: it confirms nobody who is barred there. 0: it needs the whole roll.</param>
/// <param name="Calls">The first of those that wait to be admitted.</param>
/// <param name="Absent">Those on the roll that it does not hear.</param>
/// <param name="Downed">Those that a person wants out.</param>
public sealed record ConnectionsReport(Incarnation From, long Version, ImmutableArray<LinkCall> Calls, ImmutableArray<Absence> Absent,
    ImmutableArray<Bar> Downed);

/// <param name="StoppedBy">By its own clock it started nothing after, as its farewell or its closed port shows; null: it is only silent.</param>
/// <param name="HasLeft">It has said so itself.</param>
public sealed record Absence(Incarnation Process, DateTimeOffset? StoppedBy = null, bool HasLeft = false);
