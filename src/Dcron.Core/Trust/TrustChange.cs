namespace Dcron.Core.Trust;

/// <summary>
/// The changed parts of a <see cref="TrustState"/>, for the journal or a member. Needs storage format 5.
/// </summary>
/// <param name="Changed">The new versions, and the added or changed items. The CAs are omitted.</param>
public sealed record TrustChange(
    TrustState Changed,
    ImmutableArray<string> DroppedNodes,
    ImmutableArray<string> DroppedInvitations,
    ImmutableArray<string> DroppedCertificates
)
{
    /// <summary>Null if a CA has changed, which is rare enough to store the whole state.</summary>
    public static TrustChange? Between(TrustState before, TrustState after)
    {
        var (old, next) = (before.Cluster, after.Cluster);
        if ((old.Id, old.Authority, old.Next) != (next.Id, next.Authority, next.Next))
            return null;
        var nodes = Compare(old.Nodes, next.Nodes, node => node.Key);
        var invitations = Compare(before.Invitations, after.Invitations, invitation => invitation.Id);
        var certificates = Compare(before.Certificates, after.Certificates, seen => seen.Key);
        var changed = after with
        {
            Cluster = next with { Authority = "", Next = null, Nodes = nodes.Changed },
            Invitations = invitations.Changed,
            Certificates = certificates.Changed,
        };
        return new(changed, nodes.Dropped, invitations.Dropped, certificates.Dropped);
    }

    public TrustState ApplyTo(TrustState state) =>
        Changed with
        {
            Cluster = Changed.Cluster with
            {
                Authority = state.Cluster.Authority,
                Next = state.Cluster.Next,
                Nodes = Merge(state.Cluster.Nodes, Changed.Cluster.Nodes, DroppedNodes, node => node.Key),
            },
            Invitations = Merge(state.Invitations, Changed.Invitations, DroppedInvitations, invitation =>
                invitation.Id
            ),
            Certificates = Merge(state.Certificates, Changed.Certificates, DroppedCertificates, seen => seen.Key),
        };

    private static (ImmutableArray<T> Changed, ImmutableArray<string> Dropped) Compare<T>(
        ImmutableArray<T> before,
        ImmutableArray<T> after,
        Func<T, string> getKey
    )
        where T : class
    {
        // Most changes touch one item, so skip the common start and end instead of hashing every item.
        var start = before.AsSpan().CommonPrefixLength(after.AsSpan());
        var end = 0;
        while (
            start + end < Math.Min(before.Length, after.Length)
            && ReferenceEquals(before[^(end + 1)], after[^(end + 1)])
        )
            end++;
        var (old, next) = (before[start..^end], after[start..^end]);
        return ([.. next.Except(old)], [.. old.Select(getKey).Except(next.Select(getKey))]);
    }

    private static ImmutableArray<T> Merge<T>(
        ImmutableArray<T> items,
        ImmutableArray<T> changed,
        ImmutableArray<string> dropped,
        Func<T, string> getKey
    )
    {
        if (changed.IsEmpty && dropped.IsEmpty)
            return items;
        var merged = dropped.IsEmpty ? items.ToList() : [.. items.ExceptBy(dropped, getKey)];
        foreach (var item in changed)
        {
            var key = getKey(item);
            if (merged.FindIndex(other => getKey(other) == key) is >= 0 and var index)
                merged[index] = item;
            else
                merged.Add(item);
        }
        return [.. merged];
    }
}
