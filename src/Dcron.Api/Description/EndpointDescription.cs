using Dcron.Api.Http;

namespace Dcron.Api.Description;

/// <summary>The OpenAPI description of one endpoint, declared next to its mapping. <see cref="ApiDocument"/> adds the
/// parts common to all endpoints: path parameters, and the errors for unknown parameters, an unavailable scheduler or
/// an unreadable body.</summary>
/// <param name="OperationId">Used by generated clients, such as <c>runJob</c>. Never change it.</param>
internal sealed record EndpointDescription(string OperationId, string Description)
{
    public List<Parameter> Parameters { get; } = [];

    /// <summary>The request body, once per content type.</summary>
    public List<Content> RequestBodies { get; } = [];

    public bool IsBodyRequired { get; private set; }

    public List<(int Status, string? When, Content Content)> SuccessResponses { get; } = [];

    public List<(int Status, string When)> EmptyResponses { get; } = [];

    public List<ProblemKind> ProblemKinds { get; } = [];

    public EndpointDescription WithParameters(params Parameter[] parameters)
    {
        Parameters.AddRange(parameters);
        return this;
    }

    /// <param name="schema">The name of a schema in the <c>Schemas</c> directory, which also provides the body's
    /// examples.</param>
    public EndpointDescription WithBody(string schema, string type = JsonReply.ContentType, bool many = false)
    {
        RequestBodies.Add(new Content(type, schema, many));
        IsBodyRequired = true;
        return this;
    }

    public EndpointDescription WithOptionalBody(string schema)
    {
        RequestBodies.Add(new Content(JsonReply.ContentType, schema));
        return this;
    }

    /// <param name="when">The description of the status. If null, the standard reason phrase is used.</param>
    public EndpointDescription Returns(
        int status,
        string schema,
        string? when = null,
        string type = JsonReply.ContentType
    )
    {
        SuccessResponses.Add((status, when, new Content(type, schema)));
        return this;
    }

    public EndpointDescription ReturnsNoBody(int status, string when)
    {
        EmptyResponses.Add((status, when));
        return this;
    }

    /// <summary>Declares a response of the form <c>{"items": [...], "next": ...}</c>.</summary>
    /// <param name="schema">The schema of one item.</param>
    public EndpointDescription ReturnsList(string schema)
    {
        SuccessResponses.Add((StatusCodes.Status200OK, null, new Content(JsonReply.ContentType, schema, IsList: true)));
        return this;
    }

    /// <summary>Declares problems in addition to those that every endpoint may return.</summary>
    public EndpointDescription ReturnsProblems(params ProblemKind[] problems)
    {
        ProblemKinds.AddRange(problems);
        return this;
    }
}

/// <summary>The content type and schema of a body.</summary>
/// <param name="IsList">Whether the body is a list: a page with <c>next</c> in a response, or a plain array in a
/// request.</param>
internal sealed record Content(string MediaType, string Schema, bool IsList = false);

internal static class DescribedEndpoints
{
    /// <summary>Starts an endpoint's description. Chain its parameters, responses and problems to the result.</summary>
    public static EndpointDescription Describe(this IEndpointConventionBuilder endpoint, string id, string text)
    {
        var description = new EndpointDescription(id, text);
        endpoint.Add(built => built.Metadata.Add(description));
        return description;
    }
}
