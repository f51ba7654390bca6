using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Text.Json;

namespace Dcron.Contracts.Responses;

[Description("The authenticated caller.")]
public sealed record CallerResponse(
    [Description("`token`, `person`, `machine` or `certificate`; `anonymous` where authentication is disabled.")] string Kind,
    string Name,
    [Schema("Role")] string Role,
    [Schema("LabelLimit")] IReadOnlyDictionary<string, string> Labels,
    DateTimeOffset? ExpiresAt,
    string? TokenId,
    [Description("The caller's address, as the node sees it or a proxy of `dcron.http.proxies` reports it.")] string From,
    IReadOnlyList<string> Rights);

[Description("An API token or a session.")]
public sealed record TokenResponse(
    [OmitEmpty, Description("What is sent as `Authorization: Bearer`. Only in the response that creates it.")] string? Token,
    string Id,
    [Description("`api`; or the session of a browser (`web`) or of a command line (`cli`).")] string Kind,
    string Name,
    [Schema("Role")] string Role,
    [Schema("LabelLimit")] IReadOnlyDictionary<string, string> Labels,
    DateTimeOffset? ExpiresAt,
    [AllowedValues("valid", "expired", "revoked")] string State,
    [Description("Empty: it was created on the machine of a node.")] string CreatedBy,
    DateTimeOffset CreatedAt,
    [Description("After a failover it may be up to an hour behind.")] DateTimeOffset? LastUsedAt,
    DateTimeOffset? RevokedAt);

[Description("What has been revoked.")]
public sealed record TokensRevokedResponse(
    [Description("The one that was named, then those that end with it.")] IReadOnlyList<TokenResponse> Revoked,
    [Description("Api nodes that did not confirm. They may let it read for 10 more minutes.")] IReadOnlyList<string> Unreached);

[Description("One thing that somebody did or tried.")]
public sealed record AuditEntryResponse(
    [Description("Unique; ids sort by time.")] string Id,
    [Description("In UTC. Unlike other times it is not cut to milliseconds.")] DateTime At,
    [Description("The caller's name; empty: unknown.")] string Who,
    [Description("How they authenticated, such as `token`, `person` or `anonymous`.")] string Kind,
    [Description("The id of their token or session; may be empty.")] string Token,
    [Description("Where they called from; may be empty.")] string Address,
    [Description("The interface, such as `api`, `dkron`, `ops` or `ui`.")] string Door,
    [Description("The node that received the request.")] string Node,
    string Action,
    string Thing,
    [AllowedValues("Unknown", "Done", "Unchanged", "Failed", "Denied"), Description("`Unknown`: in progress, or no result was seen.")] string Outcome,
    string Detail,
    [Description("How many refusals or sign-ins this stands for.")] int Count,
    [Description("Those that the job had both before and after.")] IReadOnlyDictionary<string, string> Labels,
    [OmitEmpty] long? RevisionBefore,
    [OmitEmpty] long? RevisionAfter,
    [OmitEmpty, Description("The document as it was, with values masked.")] JsonElement? Before,
    [OmitEmpty, Description("The requested document, with values masked.")] JsonElement? After);
