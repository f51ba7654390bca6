using System.Text.Json.Nodes;
using Dcron.Api.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace Dcron.Api.Description;

/// <summary>The OpenAPI 3.1 document of the native API, built from the endpoint descriptions and the schemas in the
/// <c>Schemas</c> directory.</summary>
internal static class ApiDocument
{
    private const string ProblemContentType = "application/problem+json";

    private const string TokenSchemeDescription =
        "An API token from `dcron token create`. Not required if authentication is disabled on the node.";

    private const string ApiOverviewText = """
        The native API of Dcron, a distributed cron. Unknown fields and parameters are rejected, and the error names them. Errors are problem details
        (RFC 9457) with a stable `type`. Later releases may add fields to responses, so clients should ignore fields that they do not recognize.
        """;

    /// <param name="prefix">The path prefix that a proxy adds. Empty if there is none.</param>
    public static byte[] GenerateJson(IEnumerable<Endpoint> endpoints, string prefix)
    {
        var paths = new JsonObject();
        foreach (var endpoint in endpoints.OfType<RouteEndpoint>())
        {
            if (endpoint.Metadata.GetMetadata<EndpointDescription>() is not { } description)
                continue;
            var path = "/" + endpoint.RoutePattern.RawText!.TrimStart('/');
            // A GET route that also accepts HEAD is documented once.
            var method = endpoint.Metadata.GetRequiredMetadata<HttpMethodMetadata>().HttpMethods[0];
            if (!paths.ContainsKey(path))
                paths[path] = new JsonObject();
            var right = endpoint.Metadata.GetMetadata<IAccessRequirement>()?.Right;
            paths[path]![method.ToLowerInvariant()] = BuildOperation(path, method, description, right);
        }

        var problems = ProblemKind.All.Select(kind => $"| `{kind.Type}` | {kind.Status} | {kind.Meaning} |");
        var document = new JsonObject
        {
            ["openapi"] = "3.1.1",
            ["info"] = new JsonObject
            {
                ["title"] = "Dcron",
                ["version"] = typeof(ApiDocument).Assembly.GetName().Version!.ToString(fieldCount: 3),
                ["description"] =
                    $"{UnwrapLines(ApiOverviewText)}\n\n## Errors\n\n| `type` | Status | Meaning |\n|---|---|---|\n{string.Join("\n", problems)}",
                ["license"] = new JsonObject { ["name"] = "Apache-2.0", ["identifier"] = "Apache-2.0" },
            },
            ["servers"] = new JsonArray(new JsonObject { ["url"] = prefix.Length > 0 ? prefix : "/" }),
            ["paths"] = paths,
            ["components"] = new JsonObject
            {
                ["schemas"] = ApiSchemas.SchemasByName.DeepClone(),
                ["examples"] = BuildProblemExamples(),
                ["securitySchemes"] = new JsonObject
                {
                    ["token"] = new JsonObject
                    {
                        ["type"] = "http",
                        ["scheme"] = "bearer",
                        ["description"] = TokenSchemeDescription,
                    },
                },
            },
        };
        var options = new JsonSerializerOptions { Encoder = JobDocument.WriterOptions.Encoder };
        return JsonSerializer.SerializeToUtf8Bytes(document, options);
    }

    private static JsonObject BuildOperation(string path, string method, EndpointDescription description, Right? right)
    {
        var resource = path.Split('/', ':')[path.StartsWith("/api/", StringComparison.Ordinal) ? 2 : 1];
        var operation = new JsonObject
        {
            ["operationId"] = description.OperationId,
            ["summary"] = ToSentenceCase(description.OperationId),
            ["description"] =
                UnwrapLines(description.Description)
                + (right is { } needed ? $"\n\nMinimum role: {Rights.RulesByRight[needed].RequiredRoleText}." : ""),
            ["security"] = right is null
                ? new JsonArray()
                : new JsonArray(new JsonObject { ["token"] = new JsonArray() }),
            ["tags"] = new JsonArray(ToSentenceCase(resource)),
        };
        if (
            Parameter.FromRouteTemplate(path).Concat(description.Parameters).Select(BuildParameter).ToArray() is
            { Length: > 0 } parameters
        )
            operation["parameters"] = new JsonArray(parameters);
        if (description.RequestBodies.Count > 0)
            operation["requestBody"] = new JsonObject
            {
                ["required"] = description.IsBodyRequired,
                ["content"] = BuildRequestBodies(description.RequestBodies),
            };
        operation["responses"] = BuildResponses(path, method, description);
        return operation;
    }

    private static JsonNode BuildParameter(Parameter parameter)
    {
        var written = new JsonObject
        {
            ["name"] = parameter.Name,
            ["in"] = parameter.Location,
            ["description"] = parameter.Description,
        };
        if (parameter.IsRequired)
            written["required"] = true;
        written["schema"] = JsonNode.Parse(parameter.Schema);
        if (parameter.Example is { } example)
            written["example"] =
                written["schema"]!["type"]!.GetValue<string>() == "string" ? example : JsonNode.Parse(example);
        return written;
    }

    private static JsonObject BuildRequestBodies(IEnumerable<Content> bodies)
    {
        var content = new JsonObject();
        foreach (var body in bodies)
        {
            // Request bodies are validated strictly, whereas responses may gain fields.
            var schema = ApiSchemas.CreateReference(body.Schema);
            schema["unevaluatedProperties"] = false;
            var examples = new JsonObject();
            foreach (var (i, example) in ApiSchemas.GetExamples(body.Schema).Index())
                examples[$"example{i + 1}"] = new JsonObject
                {
                    ["value"] = body.IsList ? new JsonArray(example) : example,
                };
            content[body.MediaType] = new JsonObject
            {
                ["schema"] = body.IsList ? new JsonObject { ["type"] = "array", ["items"] = schema } : schema,
                ["examples"] = examples,
            };
        }

        return content;
    }

    private static JsonObject BuildResponses(string path, string method, EndpointDescription description)
    {
        var responses = new JsonObject();
        foreach (var (status, when, answer) in description.SuccessResponses)
        {
            var example = ApiSchemas.GetExamples(answer.Schema).FirstOrDefault();
            var content = new JsonObject
            {
                ["schema"] = answer.IsList
                    ? ApiSchemas.BuildPagedListSchema(answer.Schema)
                    : ApiSchemas.CreateReference(answer.Schema),
            };
            if (example is not null)
                content["example"] = answer.IsList
                    ? new JsonObject { ["items"] = new JsonArray(example), ["next"] = null }
                    : example;
            // One status may have several content types.
            if (responses[status.ToString()] is { } before)
                before["content"]![answer.MediaType] = content;
            else
                responses[status.ToString()] = new JsonObject
                {
                    ["description"] = when ?? ReasonPhrases.GetReasonPhrase(status),
                    ["content"] = new JsonObject { [answer.MediaType] = content },
                };
        }

        foreach (var (status, when) in description.EmptyResponses)
            responses[status.ToString()] = new JsonObject { ["description"] = when };

        var problemsByStatus = GetPossibleProblems(path, method, description).GroupBy(kind => kind.Status);
        foreach (var problems in problemsByStatus.OrderBy(group => group.Key))
        {
            var examples = new JsonObject();
            foreach (var kind in problems)
                examples.Add(kind.Name, new JsonObject { ["$ref"] = "#/components/examples/" + kind.Name });
            var content = new JsonObject
            {
                ["schema"] = ApiSchemas.CreateReference("Problem"),
                ["examples"] = examples,
            };
            responses[problems.Key.ToString()] = new JsonObject
            {
                ["description"] = string.Join("\n", problems.Select(kind => $"- `{kind.Name}`: {kind.Meaning}")),
                ["content"] = new JsonObject { [ProblemContentType] = content },
            };
        }

        return responses;
    }

    private static IEnumerable<ProblemKind> GetPossibleProblems(
        string path,
        string method,
        EndpointDescription description
    )
    {
        yield return ProblemKind.ForeignHost;
        yield return ProblemKind.CrossOrigin;
        yield return ProblemKind.Internal;
        if (!path.StartsWith("/api/", StringComparison.Ordinal))
            yield break;
        yield return ProblemKind.Unauthenticated;
        yield return ProblemKind.Forbidden;
        yield return ProblemKind.TooManyAttempts;
        yield return ProblemKind.BadRequest;
        yield return ProblemKind.InvalidQuery;
        yield return ProblemKind.TooManyRequests;
        yield return ProblemKind.SchedulerUnavailable;
        if (path.Contains('{'))
            yield return ProblemKind.InvalidName;
        foreach (var problem in description.ProblemKinds)
            yield return problem;
        if (HttpMethods.IsGet(method))
            yield break;
        yield return ProblemKind.InvalidJson;
        yield return ProblemKind.InvalidDocument;
        yield return ProblemKind.BodyTooLarge;
        yield return ProblemKind.UnsupportedMediaType;
    }

    private static JsonObject BuildProblemExamples()
    {
        var examples = new JsonObject();
        foreach (var kind in ProblemKind.All)
        {
            var problem = new JsonObject
            {
                ["type"] = kind.Type,
                ["title"] = kind.Title,
                ["status"] = kind.Status,
                ["detail"] = kind.Meaning,
            };
            examples.Add(kind.Name, new JsonObject { ["summary"] = kind.Title, ["value"] = problem });
        }

        return examples;
    }

    /// <summary>Joins the lines of each paragraph. Blank lines separate paragraphs.</summary>
    private static string UnwrapLines(string text) =>
        string.Join(
            "\n\n",
            text.ReplaceLineEndings("\n").Split("\n\n").Select(paragraph => paragraph.Replace('\n', ' '))
        );

    /// <summary>Converts <c>runJob</c> to <c>Run job</c>.</summary>
    private static string ToSentenceCase(string id) =>
        char.ToUpperInvariant(id[0])
        + string.Concat(id.Skip(1).Select(c => char.IsUpper(c) ? $" {char.ToLowerInvariant(c)}" : $"{c}"));
}
