namespace Dcron.Actors.Protocol;

/// <summary>Client to a gateway: a request for the named linked executor, which answers as a member would.</summary>
/// <param name="IsForwarded">True if forwarded by a gateway that has no connection to the executor.</param>
internal sealed record AskLinked(string Node, object Request, bool IsForwarded = false)
{
    public static readonly ImmutableArray<Type> SupportedRequestTypes =
    [
        typeof(AskOutput),
        typeof(AskAttempts),
        typeof(LeaveCluster),
    ];
}

/// <summary>Gateway to its node directory, every second: the linked executors that it knows.</summary>
/// <param name="Term">The highest term that the gateway has seen.</param>
internal sealed record LinkedNodes(long Term, ImmutableArray<NodeView> Nodes)
{
    /// <summary>See <see cref="Core.Links.NameClashes.ProblemsByNode"/>. A clashing name may also belong to a cluster
    /// member.</summary>
    public ImmutableDictionary<string, string> NameClashes { get; init; } = ImmutableDictionary<string, string>.Empty;
}

/// <summary>Registry actor to its scheduler: the executor registry is durable.</summary>
/// <param name="DepartedExecutors">The executors that have left since the previous message.</param>
internal sealed record RegistryPersisted(ExecutorRegistry Registry, ImmutableArray<Absence> DepartedExecutors);

/// <summary>Registry actor to its scheduler, and on to the executor's link: route orders through this gateway. Null if
/// no gateway reaches the executor.</summary>
internal sealed record LinkRouted(LinkedNode Node, IActorRef? Gateway);
