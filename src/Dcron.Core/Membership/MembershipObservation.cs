using System.Collections.Immutable;

namespace Dcron.Core.Membership;

/// <summary>What a node has read in the store. All instants are of its own clock, which also counts while the machine sleeps.</summary>
/// <param name="List">Null: there is none yet.</param>
/// <param name="Beats">One for each node that has ever looked.</param>
/// <param name="StartedAt">When it asked: what it read is no older.</param>
/// <param name="StoreIsNew">Nothing has ever been scheduled from this store.</param>
/// <param name="OwnBeats">How many signs of life the store has taken of this node, by its own count.</param>
public sealed record MembershipObservation(MemberList? List, ImmutableArray<ListBeat> Beats, TimeSpan StartedAt, TimeSpan Took, bool StoreIsNew,
    long OwnBeats = 0);

/// <summary>A sign of life that a scheduler node leaves in the store with each look.</summary>
/// <param name="Count">Grows by one each time: others see whether it moves, and compare no clocks.</param>
/// <param name="Belongs">The node is in a cluster, and not looking for one.</param>
public sealed record ListBeat(ListedNode Node, long Count, bool Belongs);
