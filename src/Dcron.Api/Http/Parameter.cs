namespace Dcron.Api.Http;

/// <summary>A request parameter in the OpenAPI document.</summary>
/// <param name="Location"><c>query</c>, <c>path</c> or <c>header</c>.</param>
/// <param name="Schema">Its JSON schema, as text.</param>
/// <param name="Example">A valid value, or null if no value is always valid.</param>
public sealed record Parameter(string Name, string Location, string Description, string Schema, string? Example)
{
    public const int DefaultLimit = 100;
    public const int MaxLimit = 1000;

    public static readonly Parameter Limit = Number(
        "limit",
        "Maximum number of items to return.",
        DefaultLimit,
        1,
        MaxLimit
    );
    public static readonly Parameter Cursor = FreeText(
        "cursor",
        "The `next` value from the previous page of the same list.",
        example: null
    );

    // The path parameters, keyed by the path segment that precedes them, such as "jobs" in /jobs/{name}.
    private static readonly Dictionary<string, Parameter> InPaths = new()
    {
        ["jobs"] = InPath("name", $"The job's name: {JobId.NamingRule}.", "backup"),
        ["calendars"] = InPath("name", $"The calendar's name: {CalendarId.NamingRuleText}.", "holidays"),
        ["channels"] = InPath("name", "The notification channel's name.", "ops"),
        ["changes"] = InPath("id", "The change `id`, or `latest` for the caller's most recent change.", "latest"),
        ["executions"] = InPath("id", "The execution `id`, as shown in execution lists.", "backup.20261124T070000Z"),
        ["nodes"] = InPath("name", "The node's name.", "a"),
        ["tokens"] = InPath("id", "The `id` of a token, or the name of an API token.", "dashboard"),
        ["invitations"] = InPath("id", "The invitation `id`, as shown in the list of invitations.", "k3Xb7Qm2Tz9w"),
        ["silences"] = InPath("id", "The silence `id`, as shown in the list of silences.", "3f9a1c7e52d0"),
        ["pauses"] = InPath("id", "The pause `id`, as shown in the list of pauses.", "all"),
    };

    public bool IsRequired { get; init; }

    public static Parameter FreeText(string name, string text, string? example) =>
        new(name, "query", text, """{"type": "string"}""", example);

    public static Parameter Choice(string name, string text, IReadOnlyList<string> words) =>
        new(name, "query", text, $$"""{"type": "string", "enum": {{JsonSerializer.Serialize(words)}} }""", words[0]);

    /// <summary>A query parameter with fixed values that may be given several times.</summary>
    public static Parameter MultipleChoice(string name, string text, IReadOnlyList<string> words) =>
        new(
            name,
            "query",
            text,
            $$"""{"type": "array", "items": {"enum": {{JsonSerializer.Serialize(words)}} } }""",
            $"[\"{words[0]}\"]"
        );

    /// <param name="otherwise">Null if the parameter has no default.</param>
    public static Parameter Number(string name, string text, int? otherwise, int least, int? most)
    {
        var schema =
            $"\"type\": \"integer\", \"minimum\": {least}"
            + (most is null ? "" : $", \"maximum\": {most}")
            + (otherwise is null ? "" : $", \"default\": {otherwise}");
        return new Parameter(name, "query", text, $"{{{schema}}}", (otherwise ?? least).ToString());
    }

    public static Parameter Time(string name, string text, string example) =>
        new(name, "query", text, """{"type": "string", "format": "date-time"}""", example);

    public static Parameter Flag(string name, string text, string example = "true") =>
        new(name, "query", text, """{"type": "boolean", "default": false}""", example);

    public static Parameter Header(string name, string text, string? example) =>
        new(name, "header", text, """{"type": "string"}""", example);

    /// <summary>Returns the parameters in a route template.</summary>
    /// <exception cref="InvalidOperationException">One of them has no description.</exception>
    public static IEnumerable<Parameter> FromRouteTemplate(string path)
    {
        var before = "";
        foreach (var part in path.Split('/'))
        {
            if (part.StartsWith('{'))
            {
                if (!InPaths.TryGetValue(before, out var known))
                    throw new InvalidOperationException(
                        $"{path}: add the path parameter that follows '{before}/' to {nameof(Parameter)}.{nameof(InPaths)}."
                    );
                yield return known;
            }

            before = part;
        }
    }

    private static Parameter InPath(string name, string text, string example) =>
        new(name, "path", text, """{"type": "string"}""", example) { IsRequired = true };
}
