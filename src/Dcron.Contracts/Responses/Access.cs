namespace Dcron.Contracts.Responses;

[Description("The authenticated caller.")]
public sealed record CallerResponse(
    [Description("`token`, `person`, `machine` or `certificate`; `anonymous` if authentication is disabled.")]
        string Kind,
    string Name,
    [Schema("Role")] string Role,
    [Schema("LabelLimit")] IReadOnlyDictionary<string, string> Labels,
    DateTimeOffset? ExpiresAt,
    string? TokenId,
    [Description("The caller's address, as seen by the node or reported by a proxy in `dcron.http.proxies`.")]
        string From,
    IReadOnlyList<string> Rights
);

[Description("An API token or a session.")]
public sealed record TokenResponse(
    [OmitEmpty, Description("The value to send as `Authorization: Bearer`. Returned only when the token is created.")]
        string? Token,
    string Id,
    [Description("`api` for an API token, `web` for a browser session, or `cli` for a CLI session.")] string Kind,
    string Name,
    [Schema("Role")] string Role,
    [Schema("LabelLimit")] IReadOnlyDictionary<string, string> Labels,
    DateTimeOffset? ExpiresAt,
    [AllowedValues("valid", "expired", "revoked")] string State,
    [Description("Empty if it was created locally on a node.")] string CreatedBy,
    DateTimeOffset CreatedAt,
    [Description("After a failover it may be up to an hour behind.")] DateTimeOffset? LastUsedAt,
    DateTimeOffset? RevokedAt
);

[Description("The result of revoking a token.")]
public sealed record TokensRevokedResponse(
    [Description("The requested token, followed by the tokens and sessions revoked with it.")]
        IReadOnlyList<TokenResponse> Revoked,
    [Description("API nodes that did not confirm. They may accept the token for reads for 10 more minutes.")]
        IReadOnlyList<string> Unreached
);

[Description("An audit log entry: one completed or attempted action.")]
public sealed record AuditEntryResponse(
    [Description("Unique; ids sort by time.")] string Id,
    [Description("In UTC. Unlike other times, it is not truncated to milliseconds.")] DateTime At,
    [Description("The caller's name; empty if unknown.")] string Who,
    [Description("How they authenticated, such as `token`, `person` or `anonymous`.")] string Kind,
    [Description("The id of their token or session; may be empty.")] string Token,
    [Description("The caller's address; may be empty.")] string Address,
    [Description("The interface, such as `api`, `dkron`, `ops` or `ui`.")] string Door,
    [Description("The node that received the request.")] string Node,
    string Action,
    string Thing,
    [
        AllowedValues("Unknown", "Done", "Unchanged", "Failed", "Denied"),
        Description("`Unknown`: in progress, or no result was recorded.")
    ]
        string Outcome,
    string Detail,
    [Description("The number of denials or sign-ins that this entry represents.")] int Count,
    [Description("The labels that the job had both before and after the action.")]
        IReadOnlyDictionary<string, string> Labels,
    [OmitEmpty] long? RevisionBefore,
    [OmitEmpty] long? RevisionAfter,
    [OmitEmpty, Description("The previous document, with values masked.")] JsonElement? Before,
    [OmitEmpty, Description("The requested document, with values masked.")] JsonElement? After
);
