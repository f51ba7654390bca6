using Dcron.Core.Membership;
using Dcron.Core.Nodes;

namespace Dcron.Core.Links;

/// <summary>One process of a linked executor, which connects to the gateways and does not take part in
/// gossip.</summary>
/// <param name="Address">The host and port, for display.</param>
/// <param name="Version">The Dcron release that it runs.</param>
/// <param name="Lease">How long it continues to start work after its last lease renewal.</param>
public sealed record LinkedNode(
    Incarnation Process,
    string Name,
    string Address,
    ImmutableSortedDictionary<string, string> Tags,
    string Version,
    TimeSpan Lease
)
{
    /// <summary>Members have 32-bit process IDs, so IDs from this value up never collide with theirs.</summary>
    public const long MinIncarnationId = 1L << 32;

    /// <summary>The registry version that admitted the process, or 0 if none has. A process is admitted only
    /// once.</summary>
    public long Ticket { get; init; }

    /// <summary>The version of the membership table at admission, or 0 if there was none.</summary>
    public long ListNumber { get; init; }

    /// <inheritdoc cref="NodeRecord.ForgetAfter"/>
    public TimeSpan ForgetAfter { get; init; }

    /// <summary>An upper bound of its serialized size.</summary>
    public int EstimateSize() => 80 + Name.Length + Address.Length + Version.Length + EstimateTagsSize(Tags);

    public static int EstimateTagsSize(ImmutableSortedDictionary<string, string> tags) =>
        tags.Sum(t => 8 + t.Key.Length + Encoding.UTF8.GetByteCount(t.Value));

    /// <summary>Whether former scheduler nodes may still be running behind a network partition and renewing its
    /// lease.</summary>
    public bool MayHaveLeaseFromOldCluster(MemberList? list) =>
        list is not null && list.Changes.Any(c => c.Number > ListNumber && c.MayLeaveLeaseConfirmer());
}
