using Dcron.Actors.AkkaInternals.Frames;
using Dcron.Actors.Protocol;
using Dcron.Actors.Wire;

namespace Dcron.Actors.Remoting;

/// <summary>A member's identity and roles according to gossip.</summary>
/// <param name="Roles">As <see cref="NodeRoles"/> encodes them.</param>
internal sealed record KnownMember(NodeProcessId Process, IReadOnlyCollection<string> Roles);

/// <summary>Authorizes a connection's peer and its messages by its certificate. Each check returns the reason for
/// rejection, or null if allowed.</summary>
/// <param name="process">The identity that the peer claimed in the handshake.</param>
internal sealed class PeerAuthorization(NodeIdentity peerIdentity, NodeProcessId process)
{
    private readonly string actorPathPrefix = $"{process.Address}/";

    public NodeProcessId ClaimedProcess => process;

    // A scheduler node holds the keys to the cluster and the store, so it is fully trusted.
    private bool IsPeerScheduler => peerIdentity.HasRole(NodeRoles.Scheduler);

    /// <summary>Any member with the peer's address or incarnation must match the peer's certificate.</summary>
    public string? FindMemberMismatch(IEnumerable<KnownMember> members)
    {
        foreach (var (known, roles) in members)
        {
            if (known.Address != process.Address && known.Incarnation != process.Incarnation)
                continue;
            if (NodeRoles.DecodeName(roles) is var name && name != peerIdentity.Name)
                return $"it would replace node {name}, which is still a member";
            if (FindRoleViolation(roles) is { } why)
                return why;
        }

        return null;
    }

    public string? FindDeliveryViolation(Frame.Delivery delivery, IEnumerable<KnownMember> members) =>
        delivery.Content switch
        {
            Content.Join join when FindRoleViolation(join.Roles) is { } why => why,
            _ when IsPeerScheduler => null,

            // Reject a sender on another node, because the reply would go to that third node with this node's
            // authority.
            _ when delivery.SenderPath is { } sender && !IsPeerActor(sender) =>
                "its sender is an actor on another node",
            Content.Message message => FindMessageViolation(message, members),
            Content.Join join => RefuseIfImpersonating(join.Process == process),
            Content.MemberMessage said => RefuseIfImpersonating(said.Process == process),
            Content.DeathWatchMessage said => RefuseIfImpersonating(IsPeerActor(said.Path)),
            Content.Routine => null,
            _ => FormatMissingRoleMessage([NodeRoles.Scheduler]),
        };

    private string? FindRoleViolation(IReadOnlyCollection<string> roles)
    {
        if (peerIdentity.GetSharedNamePrefix() is not null)
            return "it uses a shared certificate, which is only for linked executors; set dcron.node.connection = link on that node";
        var names = roles.Select(role => NodeRoles.DecodeName([role])).OfType<string>().ToList();
        if (names is not [var name] || name != peerIdentity.Name)
            return $"it identifies as '{string.Join("', '", names)}'; set dcron.node.name = {peerIdentity.Name} on that node";
        return NodeRoles.DecodeRoles(roles).Except(peerIdentity.Roles).FirstOrDefault() is { } role
            ? $"it has the role {role}, which its certificate does not allow; remove it from that node's akka.cluster.roles"
            : null;
    }

    private string? FindMessageViolation(Content.Message message, IEnumerable<KnownMember> members)
    {
        var needed = WireSenders.AllowedRolesByType[message.MessageType.Type];
        if (!needed.Any(peerIdentity.HasRole))
            return FormatMissingRoleMessage(needed);
        try
        {
            var body = message.MessageType.Deserialize(message.Body.ToArray());
            var isOwn = RefersOnlyToSender(body, peerIdentity.Name, process.Incarnation, other =>
                FindNodeName(other, members)
            );
            return RefuseIfImpersonating(isOwn);
        }
        catch (Exception e)
        {
            return $"it cannot be read: {e.Message}";
        }
    }

    private static string? FindNodeName(Incarnation other, IEnumerable<KnownMember> members) =>
        members
            .Where(known => known.Process.Incarnation == other)
            .Select(known => NodeRoles.DecodeName(known.Roles) ?? "")
            .FirstOrDefault();

    /// <summary>Whether a message refers only to the sender's own node and process.</summary>
    /// <param name="nameOf">Returns the node name of a process, or null if it is not in the cluster.</param>
    public static bool RefersOnlyToSender(
        object message,
        string node,
        Incarnation own,
        Func<Incarnation, string?> nameOf
    ) =>
        message switch
        {
            ReportBatch m => m.Sender == own && m.Reports.All(report => report.Attempt.Node == node),
            RecordAttempts m => m.Sender == own && m.Records.All(record => record.Id.Node == node),
            LedgerReport m => m.From == own
                && m.Entries.All(entry => entry.Id.Node == node)
                && m.Predecessors.All(earlier => (nameOf(earlier) ?? node) == node),
            PulseRequest m => m.From == own && m.Node == node,
            TrustReport m => m.Node == node,
            CrontabReport m => m.From == own,
            OrdersTaken m => m.From == own,
            DrainNotice m => m.From == own,
            MemberReloaded m => m.From == own,
            AskMembership m => m.From == own,
            PortRefused m => m.By == own,
            _ => true,
        };

    private bool IsPeerActor(string actor) => actor.StartsWith(actorPathPrefix, StringComparison.Ordinal);

    private static string? RefuseIfImpersonating(bool isOwn) => isOwn ? null : "it impersonates another node";

    private static string FormatMissingRoleMessage(string[] roles) =>
        $"its certificate lacks the role {string.Join(" or ", roles)}";
}
