using Dcron.Api.Http;
using Dcron.Contracts.Errors;

namespace Dcron.Api.Description;

/// <summary>
/// What the API's document says of one endpoint; written beside its mapping. What holds for every endpoint (its path's names, unknown
/// parameters, an absent scheduler, a body that cannot be read) is said by <see cref="ApiDocument"/>.
/// </summary>
/// <param name="Id">The name by which generated clients call it, such as <c>runJob</c>. Never changed.</param>
/// <param name="Text">One or a few sentences.</param>
internal sealed record EndpointDescription(string Id, string Text)
{
    public List<Parameter> Parameters { get; } = [];

    /// <summary>The same content in other types, if there are several.</summary>
    public List<Content> Bodies { get; } = [];

    public bool NeedsBody { get; private set; }

    public List<(int Status, string? When, Content Content)> Successes { get; } = [];

    /// <summary>Answers without a body.</summary>
    public List<(int Status, string When)> Silences { get; } = [];

    public List<ProblemKind> Problems { get; } = [];

    public EndpointDescription Takes(params Parameter[] parameters)
    {
        Parameters.AddRange(parameters);
        return this;
    }

    /// <param name="schema">The name of a schema in the folder <c>Schemas</c>, whose examples are those of the body.</param>
    public EndpointDescription Body(string schema, string type = JsonAnswer.ContentType, bool many = false)
    {
        Bodies.Add(new Content(type, schema, many));
        NeedsBody = true;
        return this;
    }

    /// <summary>A body that may be left out.</summary>
    public EndpointDescription MayHaveBody(string schema)
    {
        Bodies.Add(new Content(JsonAnswer.ContentType, schema));
        return this;
    }

    /// <param name="when">What this status says; null: success, plainly.</param>
    public EndpointDescription Answers(int status, string schema, string? when = null, string type = JsonAnswer.ContentType)
    {
        Successes.Add((status, when, new Content(type, schema)));
        return this;
    }

    /// <summary>Answers by the status alone.</summary>
    public EndpointDescription AnswersNothing(int status, string when)
    {
        Silences.Add((status, when));
        return this;
    }

    /// <summary>Answers <c>{"items": [...], "next": ...}</c>.</summary>
    /// <param name="schema">That of one item.</param>
    public EndpointDescription AnswersList(string schema)
    {
        Successes.Add((StatusCodes.Status200OK, null, new Content(JsonAnswer.ContentType, schema, Many: true)));
        return this;
    }

    /// <summary>Problems beside those that every endpoint may have.</summary>
    public EndpointDescription Refuses(params ProblemKind[] problems)
    {
        Problems.AddRange(problems);
        return this;
    }
}

/// <summary>What a body holds.</summary>
/// <param name="Many">A list of it: of answers with <c>next</c>, of requests a plain array.</param>
internal sealed record Content(string Type, string Schema, bool Many = false);

internal static class DescribedEndpoints
{
    /// <summary>Begins the description of an endpoint; what it answers, takes and refuses follows.</summary>
    public static EndpointDescription Describe(this IEndpointConventionBuilder endpoint, string id, string text)
    {
        var description = new EndpointDescription(id, text);
        endpoint.Add(built => built.Metadata.Add(description));
        return description;
    }
}
