using System.Collections.Immutable;
using Akka.Actor;
using Dcron.Core.Links;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Protocol;

/// <summary>Client to a hub: for the linked executor of that name, which answers as a member would.</summary>
/// <param name="IsPassedOn">By a hub that has no line to it.</param>
internal sealed record AskLinked(string Node, object Question, bool IsPassedOn = false)
{
    public static readonly ImmutableArray<Type> Questions = [typeof(AskOutput), typeof(AskAttempts), typeof(LeaveCluster)];
}

/// <summary>Hub to the directory of its node, each second: the linked executors as it sees them.</summary>
/// <param name="Term">The highest that it has heard of.</param>
internal sealed record LinkedNodes(long Term, ImmutableArray<NodeView> Nodes)
{
    /// <summary>See <see cref="Core.Links.NameClashes.Problems"/>. The name may also be that of a member.</summary>
    public ImmutableDictionary<string, string> Clashes { get; init; } = ImmutableDictionary<string, string>.Empty;
}

/// <summary>Keeper of the roll to its scheduler: this is durable.</summary>
/// <param name="Ends">Of those that are gone since it last told.</param>
internal sealed record RegistryPersisted(ExecutorRegistry Roll, ImmutableArray<Absence> Ends);

/// <summary>Keeper of the roll to its scheduler, and on to the executor's link: its orders go by this hub; null: none hears it.</summary>
internal sealed record LinkRouted(LinkedNode Node, IActorRef? Hub);
