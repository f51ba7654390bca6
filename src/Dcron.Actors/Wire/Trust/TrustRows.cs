using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Trust;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire.Trust;

/// <summary>Who belongs to a cluster: what its keeper keeps, is asked and tells.</summary>
internal static class TrustRows
{
    public static ImmutableArray<WireType> All =>
    [
        WireTable.Row<TrustState, Proto.TrustBook>("trb", ToProto, Proto.TrustBook.Parser, ToCore),
        WireTable.Row<ClusterTrust, Proto.ClusterTrust>("trc", ToProto, Proto.ClusterTrust.Parser, ToCore),
        WireTable.Row<TrustReport, Proto.TrustReport>(
            "trr",
            m => new() { Node = m.Node, Certificate = m.Certificate, Version = m.Version, Trusts = m.Trusts, Remoting = m.Remoting, Https = m.Https },
            Proto.TrustReport.Parser,
            m => new(m.Node, m.Certificate, m.Version, m.Trusts, m.Remoting, m.Https)),
        WireTable.Row<TrustAnswer, Proto.TrustAnswer>(
            "tra",
            m => new() { Book = ToProto(m.Book), Refusal = m.Refusal ?? "", Behind = { m.Behind } },
            Proto.TrustAnswer.Parser,
            m => new(ToCore(m.Book), UnlessEmpty(m.Refusal), [.. m.Behind])),
        WireTable.Row<TrustCommand.Show, Proto.ShowTrust>("trs", _ => new(), Proto.ShowTrust.Parser, _ => new()),
        WireTable.Row<TrustCommand.Invite, Proto.InviteNode>(
            "tri",
            m => new() { Id = m.Id, Hash = m.Hash, Roles = { m.Roles }, Lasts = Millis(m.Lasts) },
            Proto.InviteNode.Parser,
            m => new(m.Id, m.Hash, [.. m.Roles], Duration(m.Lasts))),
        WireTable.Row<TrustCommand.Admit, Proto.AdmitNode>(
            "trj",
            m => new() { Id = m.Id, Hash = m.Hash, Node = ToProto(m.Node), Replace = m.Replace },
            Proto.AdmitNode.Parser,
            m => new(m.Id, m.Hash, ToCore(m.Node), m.Replace)),
        WireTable.Row<TrustCommand.Revoke, Proto.RevokeNode>("trv", m => new() { Name = m.Name }, Proto.RevokeNode.Parser, m => new(m.Name)),
        WireTable.Row<TrustCommand.Rotate, Proto.RotateAuthority>("tro", _ => new(), Proto.RotateAuthority.Parser, _ => new()),
        WireTable.Row<TrustCommand.Propose, Proto.ProposeAuthority>(
            "trp", m => new() { Next = ToProto(m.Next), Version = m.Version }, Proto.ProposeAuthority.Parser, m => new(ToCore(m.Next), m.Version)),
    ];

    private static Proto.TrustBook ToProto(TrustState book) =>
        new() { Cluster = ToProto(book.Cluster), Invitations = { book.Invitations.Write(ToProto) }, Certificates = { book.Certificates.Write(ToProto) } };

    private static TrustState ToCore(Proto.TrustBook? book)
    {
        Require(book);
        return new TrustState(
            ToCore(book.Cluster),
            book.Invitations.Read(i => new Invitation(i.Id, i.Hash, [.. i.Roles], Instant(i.ExpiresAt), UnlessEmpty(i.SpentBy))),
            book.Certificates.Read(c => new SeenCertificate(c.Key, c.Serial, c.Issuer, Instant(c.ExpiresAt), c.Trusts)));
    }

    private static Proto.Invitation ToProto(Invitation one) =>
        new() { Id = one.Id, Hash = one.Hash, Roles = { one.Roles }, ExpiresAt = Millis(one.ExpiresAt), SpentBy = one.SpentBy ?? "" };

    private static Proto.SeenCertificate ToProto(SeenCertificate seen) =>
        new() { Key = seen.Key, Serial = seen.Serial, Issuer = seen.Issuer, ExpiresAt = Millis(seen.ExpiresAt), Trusts = seen.Trusts };

    private static Proto.ClusterTrust ToProto(ClusterTrust cluster) => new()
    {
        Id = cluster.Id,
        Version = cluster.Version,
        Authority = cluster.Authority,
        Nodes = { cluster.Nodes.Write(ToProto) },
        Next = cluster.Next is { } next ? ToProto(next) : null,
        WantsAuthority = cluster.WantsAuthority,
    };

    private static ClusterTrust ToCore(Proto.ClusterTrust? cluster)
    {
        Require(cluster);
        return new ClusterTrust(cluster.Id, cluster.Version, cluster.Authority, cluster.Nodes.Read(ToCore))
        {
            Next = cluster.Next is { } next ? ToCore(next) : null,
            WantsAuthority = cluster.WantsAuthority,
        };
    }

    private static Proto.TrustedNode ToProto(TrustedNode node)
    {
        var proto = new Proto.TrustedNode { Name = node.Name, Key = node.Key, Roles = { node.Roles }, Remoting = node.Remoting, Https = node.Https };
        if (node.RevokedAt is { } at) proto.RevokedAt = Millis(at);
        return proto;
    }

    private static TrustedNode ToCore(Proto.TrustedNode? node)
    {
        Require(node);
        return new TrustedNode(node.Name, node.Key, [.. node.Roles], node.Remoting, node.Https, Instant(node.HasRevokedAt, node.RevokedAt));
    }

    private static Proto.NextAuthority ToProto(NextAuthority next) => new() { Certificate = next.Certificate, Sealed = { next.Sealed }, Signs = next.Signs };

    private static NextAuthority ToCore(Proto.NextAuthority? next)
    {
        Require(next);
        return new NextAuthority(next.Certificate, next.Sealed.Read(), next.Signs);
    }

    private static string? UnlessEmpty(string text) => text.Length == 0 ? null : text;
}
