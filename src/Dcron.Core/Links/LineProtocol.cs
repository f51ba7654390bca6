using System.Collections.Immutable;

namespace Dcron.Core.Links;

/// <summary>Hub to executor, first on each line and whenever it changes. Addresses are host:port.</summary>
/// <param name="Self">By which the others know this scheduler node.</param>
/// <param name="Term">The highest that it has heard of.</param>
/// <param name="Hubs">All scheduler nodes that it sees as members, reachable or not, the lowest address first.</param>
/// <param name="Coming">Those that are joining.</param>
/// <param name="Spread">Executors whose lines break together dial again over so long a time.</param>
public sealed record GatewayView(string Self, long Term, LinkOffer Offer, ImmutableArray<string> Hubs, ImmutableArray<string> Coming, TimeSpan Spread);

/// <summary>Whether a cluster takes links. The numbers are a wire contract: append only.</summary>
public enum LinkOffer
{
    Open = 1,

    /// <summary>This scheduler node is in no cluster now.</summary>
    Later = 2,

    /// <summary>An api node knows no links, and could not ask a linked executor for output.</summary>
    Limited = 3,

    /// <summary>A scheduler node knows no links, and would give their work away.</summary>
    MembersOnly = 4,
}

/// <summary>Executor to hub, once on each line. Answered by <see cref="LinkAdmitted"/> or <see cref="LinkRefused"/>, when the roll says which.</summary>
/// <param name="Term">The highest that it has obeyed.</param>
/// <param name="Port">Which it holds open for as long as it lives; 0: none.</param>
public sealed record LinkCall(LinkedNode Node, long Term, int Port);

/// <summary>Hub to executor, before any order or pulse on that line.</summary>
public sealed record LinkAdmitted(long Ticket);

/// <summary>Hub to executor, last on its line.</summary>
/// <param name="IsFinal">This process will never belong again; else it may go on dialling.</param>
public sealed record LinkRefused(string Why, bool IsFinal);

/// <summary>Executor to hubs: it has stopped in order.</summary>
/// <param name="StoppedBy">By its own clock.</param>
public sealed record LinkShutdown(DateTimeOffset StoppedBy);
