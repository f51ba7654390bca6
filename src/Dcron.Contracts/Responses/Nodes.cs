using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Text.Json.Serialization;

namespace Dcron.Contracts.Responses;

[Description("A node, as the responding node sees it. Counts are null where it is no executor or has not reported yet.")]
public record NodeResponse(
    string Name,
    string Address,
    IReadOnlyList<string> Roles,
    IReadOnlyDictionary<string, string> Tags,
    [AllowedValues("joining", "up", "leaving", "exiting", "down", "removed", "unreachable")] string Status,
    [Description("Attempts that it will start by itself.")] int? Armed,
    int? Running,
    int? Queued,
    [Description("How many may run there at once.")] int? MaxRunning,
    [Description("Its clock minus the active scheduler's, such as `-12ms`; null where it is not measured.")] string? ClockOffset,
    [Description("Its release.")] string? Version,
    [Description("What is wrong with it, for people: a clock that is more than 500 ms off, say, or a setting that differs from other nodes.")] string? Warning,
    [Description("Null: it is not drained.")] DrainedResponse? Drained)
{
    [OmitEmpty, Description("True for an executor that dials in; absent for a member.")]
    public bool Linked { get; init; }

    [OmitEmpty, Description("True for an executor whose jobs inherit its environment without restriction; otherwise absent.")]
    public bool InheritsAllVariables { get; init; }
}

[Schema("Node")]
public sealed record NodeWithAttemptsResponse : NodeResponse
{
    [JsonConstructor]
    public NodeWithAttemptsResponse()
        : base("", "", [], new Dictionary<string, string>(), "", null, null, null, null, null, null, null, null)
    {
    }

    public NodeWithAttemptsResponse(NodeResponse node, IReadOnlyList<NodeAttempt>? attempts)
        : base(node) => Attempts = attempts;

    [JsonPropertyOrder(1), Description("The first thousand running, queued and armed attempts that it reports; null without an executor or a response.")]
    public IReadOnlyList<NodeAttempt>? Attempts { get; init; }
}

public sealed record NodeAttempt(string ExecutionId, string Job, int Attempt, string State, DateTimeOffset? StartAt, DateTimeOffset? StartedAt);

[Description("Totals of the nodes that have one value of a tag.")]
public sealed record NodeGroupResponse(
    [Description("Null: they lack the tag.")] string? Value, int Nodes, int Up, int Drained, long Armed, long Running, long Queued);

public sealed record DrainedResponse(DateTimeOffset At, string Reason, string By);

public sealed record NodeDrainedResponse(
    string Node,
    [AllowedValues("created", "updated", "none"), Description("`updated`: the reason changed.")] string Change,
    DrainedResponse? Drained,
    [Description("What is left there; null when the node does not respond.")] int? Running,
    int? Queued,
    int? Armed,
    [Description("Nothing is left there.")] bool Empty,
    [Description("Jobs that no other working node can run: they wait until it is undrained. Null: the responding node does not know all jobs yet.")]
    IReadOnlyList<string>? TiedJobs);

public sealed record NodeUndrainedResponse(string Node, [AllowedValues("deleted", "none")] string Change);

public sealed record NodesNamedResponse(IReadOnlyList<string> Nodes);

[Description("Lets one machine join.")]
public sealed record InvitationResponse(
    [Description("The command to run on that machine.")] string Command,
    [Description("Of a node that accepts joins, as host:port.")] string Address,
    string Token,
    IReadOnlyList<string> Roles,
    DateTimeOffset ExpiresAt,
    [Description("For people.")] IReadOnlyList<string> Notes);

[Description("A node whose certificate is revoked.")]
public sealed record RevocationResponse(
    string Name,
    [Description("Nodes that may not know of it yet.")] IReadOnlyList<string> Unconfirmed,
    [Description("What is left to do, for people.")] IReadOnlyList<string> Notes);

[Description("The cluster's certificate authority, and the certificate that each node last reported.")]
public sealed record CertificatesResponse(
    [Description("Its fingerprint; null: the cluster has none of its own.")] string? Authority,
    [Description("What the rotation of the authority waits for; null: none is in progress.")] string? Rotation,
    IReadOnlyList<CertificateItem> Items);

public sealed record CertificateItem(
    string Name,
    [AllowedValues("valid", "unused", "expired", "revoked"), Description("`unused`: it has joined, and never started.")] string State,
    IReadOnlyList<string> Roles,
    string Address,
    string? Serial,
    string? Issuer,
    DateTimeOffset? ExpiresAt,
    DateTimeOffset? RevokedAt);
