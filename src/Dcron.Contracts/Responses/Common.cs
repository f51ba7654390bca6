using System.Text.Json.Serialization;

namespace Dcron.Contracts.Responses;

/// <summary>One page of a list.</summary>
/// <param name="Items">The items of this page.</param>
/// <param name="Next">The <c>cursor</c> of the next page; null on the last one.</param>
public sealed record ListResponse<T>(IReadOnlyList<T> Items, string? Next);

[Description(
    "Problem details (RFC 9457) for a rejected or failed request. A 4xx response means that nothing was changed."
)]
public sealed record ProblemResponse(
    [
        Schema(InlineJson = """{"type": "string", "format": "uri"}"""),
        Description("A stable, machine-readable identifier of the problem type.")
    ]
        string Type,
    [Description("A short summary of the problem type.")] string Title,
    [Description("The HTTP status.")] int Status,
    [Description("A human-readable explanation of the error and how to fix it.")] string Detail,
    [OmitEmpty, Description("Identifies the error in the node's log. Only for internal errors.")] string? TraceId,
    [Schema(
        InlineJson = """{"type": "object", "additionalProperties": {"type": "array", "items": {"type": "string"}, "minItems": 1}}"""
    )]
    [
        OmitEmpty,
        Description("Validation errors by field or parameter, if any. Errors about the whole body are under `body`.")
    ]
        IReadOnlyDictionary<string, IReadOnlyList<string>> Errors
)
{
    [OmitEmpty, Description("A stable refinement of `type`: `needs-force`, `execution-ended` or `name-taken`.")]
    public string? Code { get; init; }
}

/// <summary>A response that starts with the members of a job or calendar document. The document's fields are not
/// declared again here.</summary>
public abstract record DocumentResponse
{
    /// <summary>The members that the record does not declare: those of the document, and any that a newer server
    /// adds.</summary>
    [JsonExtensionData]
    public Dictionary<string, JsonElement> Document { get; set; } = [];

    /// <summary>The document's <c>name</c>.</summary>
    [JsonIgnore, JsonPropertyName("$name")] // Its real JSON name would keep "name" out of Document.
    public string Name => Document.TryGetValue("name", out var name) ? name.ToString() : "";

    /// <summary>Set by the server instead of <see cref="Document"/>, to avoid serializing and reparsing the
    /// document.</summary>
    internal Action<Utf8JsonWriter>? WriteDocument { get; init; }
}

/// <summary>The <c>data</c> of an event from <c>/api/events</c>. Its type determines which members are set.</summary>
public sealed record ClusterEvent(
    string Type,
    [OmitEmpty] DateTimeOffset? At = null,
    [OmitEmpty] string? Job = null,
    [OmitEmpty] string? Change = null,
    [OmitEmpty] long? Revision = null,
    [OmitEmpty] string? ExecutionId = null,
    [OmitEmpty] long? Term = null,
    [OmitEmpty] string? Node = null,
    [OmitEmpty] int? Attempt = null,
    [OmitEmpty] string? Outcome = null,
    [OmitEmpty] DateTimeOffset? Through = null,
    [OmitEmpty] string? Reason = null,
    [OmitEmpty] string? Address = null,
    [OmitEmpty] string? What = null,
    [OmitEmpty] int? DueMeanwhile = null
);
