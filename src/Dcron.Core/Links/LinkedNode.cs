using System.Collections.Immutable;
using System.Text;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;

namespace Dcron.Core.Links;

/// <summary>One process of an executor that dials in, and is no member of gossip.</summary>
/// <param name="Address">Host and port, for people.</param>
/// <param name="Version">The release of its program.</param>
/// <param name="Warrant">For so long it goes on starting work after it was last confirmed.</param>
public sealed record LinkedNode(
    Incarnation Process, string Name, string Address, ImmutableSortedDictionary<string, string> Tags, string Version, TimeSpan Warrant)
{
    /// <summary>Processes of members have numbers of 32 bits, so none of these is a member's.</summary>
    public const long FirstProcess = 1L << 32;

    /// <summary>The version of the roll that admitted it; 0: none has. A process takes one ticket in its life.</summary>
    public long Ticket { get; init; }

    /// <summary>The number of the list of scheduler nodes at that time; 0: there was none.</summary>
    public long ListNumber { get; init; }

    /// <summary>No less than it takes in a message.</summary>
    public int Bytes() => 80 + Name.Length + Address.Length + Version.Length + BytesOf(Tags);

    public static int BytesOf(ImmutableSortedDictionary<string, string> tags) => tags.Sum(t => 8 + t.Key.Length + Encoding.UTF8.GetByteCount(t.Value));

    /// <summary>Whether scheduler nodes from before the cluster began anew may live behind a cut, and still confirm it.</summary>
    public bool MayFollowOthers(MemberList? list) =>
        list is not null && list.Changes.Any(c => c is { Kind: ListChangeKind.Founded, Free: false } && c.Number > ListNumber);
}
