namespace Dcron.Core.Links;

/// <summary>Gateway to executor: sent first on each connection and on each change. Addresses are host:port.</summary>
/// <param name="Self">The address by which other nodes know this scheduler node.</param>
/// <param name="Term">The highest term that the gateway has seen.</param>
/// <param name="Hubs">All scheduler nodes that it sees as members, reachable or not, lowest address first.</param>
/// <param name="Coming">The scheduler nodes that are joining.</param>
/// <param name="Spread">The period over which executors spread their reconnects after a common disconnect.</param>
public sealed record GatewayView(
    string Self,
    long Term,
    LinkOffer Offer,
    ImmutableArray<string> Hubs,
    ImmutableArray<string> Coming,
    TimeSpan Spread
);

/// <summary>Whether a cluster accepts linked executors. The values are a wire contract, so only append.</summary>
public enum LinkOffer
{
    Open = 1,

    /// <summary>This scheduler node is not currently in a cluster.</summary>
    Later = 2,

    /// <summary>An API node does not support links, so it could not fetch output from a linked executor.</summary>
    Limited = 3,

    /// <summary>A scheduler node does not support links, and would reassign the work of linked executors.</summary>
    MembersOnly = 4,
}

/// <summary>Executor to gateway, once per connection. Answered by <see cref="LinkAdmitted"/> or
/// <see cref="LinkRefused"/> once the registry has decided.</summary>
/// <param name="Term">The highest term that the executor has accepted.</param>
/// <param name="Port">A port that the process keeps open for its lifetime, for crash detection. Zero if there is
/// none.</param>
public sealed record LinkCall(LinkedNode Node, long Term, int Port);

/// <summary>Gateway to executor: the executor is admitted. It is sent before any order or lease renewal on that
/// connection.</summary>
public sealed record LinkAdmitted(long Ticket);

/// <summary>Gateway to executor: the last message on the connection.</summary>
/// <param name="IsFinal">Whether this process is rejected permanently. Otherwise it may reconnect.</param>
public sealed record LinkRefused(string Why, bool IsFinal);

/// <summary>Executor to gateways: it has shut down gracefully.</summary>
/// <param name="StoppedBy">The time of the shutdown, by the executor's clock.</param>
public sealed record LinkShutdown(DateTimeOffset StoppedBy);
