namespace Dcron.Actors.Access;

/// <summary>A node that replicates the tokens.</summary>
/// <param name="Address">The address as in <c>Sender.Path</c>, which has no host for the local node.</param>
internal sealed record ApiNode(string Name, Address Address, ICanTell TokenSubscriberRef)
{
    /// <summary>Lists all API nodes, including unreachable ones.</summary>
    public static IReadOnlyList<ApiNode> ListAll(ActorSystem system)
    {
        var cluster = Cluster.Get(system);
        return
        [
            .. from member in cluster.State.Members
            where member.HasRole(NodeRoles.Api)
            let address = member.Address == cluster.SelfAddress ? system.DeadLetters.Path.Address : member.Address
            let subscriber = system.ActorSelection(new RootActorPath(address) / "user" / TokenSubscriber.Name)
            select new ApiNode(NodeRoles.DecodeName(member.Roles) ?? member.Address.ToString(), address, subscriber),
        ];
    }
}
