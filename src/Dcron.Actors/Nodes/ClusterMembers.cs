namespace Dcron.Actors.Nodes;

/// <summary>Akka's members and addresses in Dcron's terms.</summary>
internal static class ClusterMembers
{
    public static Incarnation IncarnationOf(Member member) => new(member.UniqueAddress.Uid);

    public static string NameOf(Member member) => NodeRoles.DecodeName(member.Roles) ?? AddressOf(member.Address);

    /// <summary>As host:port.</summary>
    public static string AddressOf(Address address) => $"{address.Host}:{address.Port}";
}
