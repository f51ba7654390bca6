using System.Text.Json.Serialization;

namespace Dcron.Contracts.Responses;

[Description(
    "A node, as seen by the responding node. Counts are null if it is not an executor or has not reported yet."
)]
public record NodeResponse(
    string Name,
    string Address,
    IReadOnlyList<string> Roles,
    IReadOnlyDictionary<string, string> Tags,
    [AllowedValues("joining", "up", "leaving", "exiting", "down", "removed", "unreachable", "absent", "retired")]
        string Status,
    [Description("Armed attempts, which the node will start on its own.")] int? Armed,
    int? Running,
    int? Queued,
    [Description("The maximum number of concurrent attempts on the node, not counting `maxRequests`.")] int? MaxRunning,
    [Description("The node's clock minus the active scheduler's, such as `-12ms`; null if not measured.")]
        string? ClockOffset,
    [Description("The node's Dcron version.")] string? Version,
    [Description(
        "A human-readable warning, such as clock skew over 500 ms or a setting that differs from other nodes."
    )]
        string? Warning,
    [Description("Null if the node is not drained.")] DrainedResponse? Drained
)
{
    [
        OmitEmpty,
        Description(
            "The node's separate slots for work that needs no process, such as HTTP. Absent if `maxRunning` counts all work."
        )
    ]
    public int? MaxRequests { get; init; }

    [
        OmitEmpty,
        Description(
            "The part of `running` that uses the slots of `maxRequests`, updated every second. Absent if `maxRequests` is."
        )
    ]
    public int? RunningRequests { get; init; }

    [OmitEmpty, Description("True for an executor that connects through a gateway; absent for a cluster member.")]
    public bool Linked { get; init; }

    [
        OmitEmpty,
        Description("True for an executor whose jobs inherit its environment without restriction; otherwise absent.")
    ]
    public bool InheritsAllVariables { get; init; }

    [
        OmitEmpty,
        Description(
            "True for an executor that supports `dcron.executor.orphans = adopt` but does not use it; otherwise absent."
        )
    ]
    public bool CouldAdopt { get; init; }

    [
        OmitEmpty,
        Description(
            "The cause of each problem that the node reports. `shim`: its commands cannot start or be adopted, or a shim died. `reload`: its last configuration "
                + "reload failed or needs a restart. `crontabs`: problems of watched crontabs, omitted for callers with a label scope. "
                + "When many linked executors have problems, only some have a cause, and the others an empty text."
        )
    ]
    public IReadOnlyDictionary<string, string>? Problems { get; init; }

    [OmitEmpty, Description("Since when the node is `absent` or `retired`.")]
    public DateTimeOffset? Since { get; init; }

    [OmitEmpty, Description("Why the node is `absent` or `retired`.")]
    public string? Reason { get; init; }
}

[Schema("Node")]
public sealed record NodeWithAttemptsResponse : NodeResponse
{
    [JsonConstructor]
    public NodeWithAttemptsResponse()
        : base("", "", [], new Dictionary<string, string>(), "", null, null, null, null, null, null, null, null) { }

    public NodeWithAttemptsResponse(NodeResponse node, IReadOnlyList<NodeAttempt>? attempts)
        : base(node) => Attempts = attempts;

    [
        JsonPropertyOrder(1),
        Description(
            "The first 1,000 running, queued and armed attempts; null if the node is not an executor or did not respond."
        )
    ]
    public IReadOnlyList<NodeAttempt>? Attempts { get; init; }
}

public sealed record NodeAttempt(
    string ExecutionId,
    string Job,
    int Attempt,
    string State,
    DateTimeOffset? StartAt,
    DateTimeOffset? StartedAt
);

[Description("Totals for the nodes that share a tag value.")]
public sealed record NodeGroupResponse(
    [Description("Null for nodes without the tag.")] string? Value,
    int Nodes,
    int Up,
    int Drained,
    long Armed,
    long Running,
    long Queued
);

public sealed record DrainedResponse(DateTimeOffset At, string Reason, string By);

public sealed record NodeDrainedResponse(
    string Node,
    [AllowedValues("created", "updated", "none"), Description("`updated`: the reason changed.")] string Change,
    DrainedResponse? Drained,
    [Description("Attempts still running on the node; null if it did not respond.")] int? Running,
    int? Queued,
    int? Armed,
    [Description("True if no attempts remain on the node.")] bool Empty,
    [Description(
        "Jobs that no other available node can run; they wait until the node is undrained. Null if the responding node has not loaded all jobs."
    )]
        IReadOnlyList<string>? TiedJobs
);

public sealed record NodeUndrainedResponse(string Node, [AllowedValues("deleted", "none")] string Change);

public sealed record NodesNamedResponse(IReadOnlyList<string> Nodes);

[Description("An invitation that lets machines join the cluster.")]
public sealed record InvitationResponse(
    [Description("The command to run on each machine.")] string Command,
    [Description("The address of a node that accepts joins, as host:port.")] string Address,
    string Token,
    IReadOnlyList<string> Roles,
    DateTimeOffset ExpiresAt,
    [Description("Human-readable notes.")] IReadOnlyList<string> Notes
)
{
    [Description("Identifies the invitation in lists and in the audit log. It is not secret.")]
    public string Id { get; init; } = "";

    [Description("How many nodes it admits.")]
    public int Uses { get; init; }
}

[Description("An invitation, without its token.")]
public sealed record OpenInvitationResponse(
    string Id,
    IReadOnlyList<string> Roles,
    DateTimeOffset ExpiresAt,
    [Description("How many nodes it admits in all.")] int Uses,
    [Description("How many nodes have joined with it.")] int Used
);

[Description("A node whose certificate is revoked.")]
public sealed record RevocationResponse(
    string Name,
    [Description("Nodes that may not know of the revocation yet.")] IReadOnlyList<string> Unconfirmed,
    [Description("Remaining steps for the operator.")] IReadOnlyList<string> Notes
);

[Description("The cluster's certificate authority, and the certificate that each node last reported.")]
public sealed record CertificatesResponse(
    [Description("The CA's fingerprint; null if the cluster has no CA of its own.")] string? Authority,
    [Description("What the CA rotation is waiting for; null if none is in progress.")] string? Rotation,
    IReadOnlyList<CertificateItem> Items
);

public sealed record CertificateItem(
    string Name,
    [
        AllowedValues("valid", "unused", "expired", "revoked"),
        Description("`unused`: the node joined, but never started.")
    ]
        string State,
    IReadOnlyList<string> Roles,
    string Address,
    string? Serial,
    string? Issuer,
    DateTimeOffset? ExpiresAt,
    DateTimeOffset? RevokedAt
);
