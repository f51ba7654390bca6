using Dcron.Actors.Protocol;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

// The certificate authority of a cluster, and the nodes that it trusts.
internal static partial class WireMapper
{
    public static partial Proto.TrustBook ToProto(this TrustState model);

    public static partial TrustState ToCore(this Proto.TrustBook proto);

    public static partial Proto.ClusterTrust ToProto(this ClusterTrust model);

    public static partial ClusterTrust ToCore(this Proto.ClusterTrust proto);

    public static partial Proto.TrustReport ToProto(this TrustReport model);

    public static partial TrustReport ToCore(this Proto.TrustReport proto);

    public static partial Proto.InviteNode ToProto(this TrustCommand.Invite model);

    public static partial TrustCommand.Invite ToCore(this Proto.InviteNode proto);

    public static partial Proto.AdmitNode ToProto(this TrustCommand.Admit model);

    public static partial TrustCommand.Admit ToCore(this Proto.AdmitNode proto);

    public static partial Proto.RevokeNode ToProto(this TrustCommand.Revoke model);

    public static partial TrustCommand.Revoke ToCore(this Proto.RevokeNode proto);

    public static partial Proto.ProposeAuthority ToProto(this TrustCommand.Propose model);

    public static partial TrustCommand.Propose ToCore(this Proto.ProposeAuthority proto);

    public static partial NextAuthority ToCore(this Proto.NextAuthority proto);

    public static partial SeenCertificate ToCore(this Proto.SeenCertificate proto);

    public static partial Proto.ShowTrust ToProto(this TrustCommand.Show model);

    public static partial TrustCommand.Show ToCore(this Proto.ShowTrust proto);

    public static partial Proto.RevokeInvitation ToProto(this TrustCommand.RevokeInvitation model);

    public static partial TrustCommand.RevokeInvitation ToCore(this Proto.RevokeInvitation proto);

    public static partial Proto.TrustChange ToProto(this TrustChange model);

    public static partial TrustChange ToCore(this Proto.TrustChange proto);

    public static Proto.RotateAuthority ToProto(this TrustCommand.Rotate _) => new();

    public static TrustCommand.Rotate ToCore(this Proto.RotateAuthority _) => new();

    public static partial Proto.TrustAnswer ToProto(this TrustAnswer model);

    public static TrustAnswer ToCore(this Proto.TrustAnswer answer) =>
        new(RequireNotNull(answer.Book).ToCore(), NullIfEmpty(answer.Refusal), [.. answer.Behind])
        {
            IsExcerpt = answer.IsExcerpt,
            ContinuesAfterKey = answer.ContinuesAfterKey,
        };

    private static TrustState ToCoreRequired(Proto.TrustBook? book) => RequireNotNull(book).ToCore();

    private static ClusterTrust ToCoreRequired(Proto.ClusterTrust? cluster) => RequireNotNull(cluster).ToCore();

    private static NextAuthority ToCoreRequired(Proto.NextAuthority? next) => RequireNotNull(next).ToCore();

    private static Invitation ToCore(Proto.Invitation one) =>
        new(one.Id, one.Hash, [.. one.Roles], ToInstant(one.ExpiresAt), NullIfEmpty(one.SpentBy))
        {
            MaxUses = one.MaxUses,
            UseCount = one.UseCount,
        };

    private static TrustedNode ToCore(Proto.TrustedNode? node) =>
        new(
            RequireNotNull(node).Name,
            node.Key,
            [.. node.Roles],
            node.Remoting,
            node.Https,
            ToInstant(node.HasRevokedAt, node.RevokedAt)
        )
        {
            RetiredAt = ToInstant(node.HasRetiredAt, node.RetiredAt),
        };
}
