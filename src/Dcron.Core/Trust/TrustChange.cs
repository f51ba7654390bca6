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
        var nodes = next.Nodes.ByKey.GetChangesSince(old.Nodes.ByKey);
        var invitations = after.Invitations.GetChangesSince(before.Invitations);
        var certificates = after.Certificates.GetChangesSince(before.Certificates);
        var changed = after with
        {
            Cluster = next with { Authority = "", Next = null, Nodes = [.. nodes.Changed] },
            Invitations = [.. invitations.Changed],
            Certificates = [.. certificates.Changed],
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
                Nodes = state.Cluster.Nodes.Apply(Changed.Cluster.Nodes, DroppedNodes),
            },
            Invitations = state.Invitations.Apply(Changed.Invitations, DroppedInvitations),
            Certificates = state.Certificates.Apply(Changed.Certificates, DroppedCertificates),
        };
}
