using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dcron.Api.Description;
using Json.Schema;
using Microsoft.AspNetCore.Routing;

namespace Dcron.Fixtures;

/// <summary>Validates API responses against the OpenAPI document. Unlike a client, it also rejects undocumented
/// properties.</summary>
internal sealed class ApiContract
{
    private const string Id = "https://dcron.test/api";

    private static readonly Lock Gate = new();
    private static ApiContract? instance;

    private static readonly EvaluationOptions Options = new()
    {
        OutputFormat = OutputFormat.List,
        RequireFormatValidation = true,
    };

    private readonly JsonObject schemas = [];
    private readonly ConcurrentDictionary<string, JsonSchema> validators = new();

    private ApiContract(JsonObject document)
    {
        Document = document;
        foreach (var (name, schema) in document["components"]!["schemas"]!.AsObject())
            schemas[name] = ForbidUnknownProperties(schema!, isWholeValue: false);
        Operations =
        [
            .. document["paths"]!
                .AsObject()
                .SelectMany(path =>
                    path.Value!.AsObject()
                        .Select(one => new ApiOperation(one.Key.ToUpperInvariant(), path.Key, one.Value!.AsObject()))
                ),
        ];
        foreach (var operation in Operations)
        foreach (var (name, schema) in operation.Schemas())
            schemas[name] = ForbidUnknownProperties(schema, isWholeValue: true);

        // JSON Schema keeps named schemas under $defs, whereas OpenAPI keeps them under components/schemas.
        var text = new JsonObject
        {
            ["$schema"] = "https://json-schema.org/draft/2020-12/schema",
            ["$id"] = Id,
            ["$defs"] = schemas,
        }
            .ToJsonString()
            .Replace("#/components/schemas/", "#/$defs/", StringComparison.Ordinal);
        JsonSchema.FromText(text);
    }

    public JsonObject Document { get; }

    public IReadOnlyList<ApiOperation> Operations { get; }

    /// <summary>Returns a shared instance, because all hosts have the same document.</summary>
    public static ApiContract ForEndpoints(EndpointDataSource endpoints)
    {
        lock (Gate)
            return instance ??= new ApiContract(
                JsonNode.Parse(ApiDocument.GenerateJson(endpoints.Endpoints, prefix: ""))!.AsObject()
            );
    }

    /// <summary>Asserts that the response matches the OpenAPI document.</summary>
    public void Check(HttpMethod method, string path, BufferedResponse answer)
    {
        if (Operations.FirstOrDefault(o => o.Method == method.Method && o.Matches(path)) is not { } operation)
            return;
        var type = answer.ContentType?.Split(';')[0];
        // Kestrel rejects a malformed request with a status code and no body.
        if (type is null && answer.Status >= 400)
            return;
        Assert.True(
            operation.DocumentsResponse(answer.Status, type),
            $"{method} {path} answered {answer.Status} as '{type}', which its description does not tell of: {answer.Text}"
        );
        foreach (var value in ParseJsonValues(type, answer.Text))
            if (Validate(operation.ResponseSchemaName(answer.Status, type!), value) is { } wrong)
                Assert.Fail($"{method} {path} answered {answer.Status} otherwise than described: {wrong}\n{value}");
    }

    /// <summary>Returns the validation errors, or null if the value matches the schema.</summary>
    /// <param name="schema">The name of a component schema or an operation's schema.</param>
    public string? Validate(string schema, JsonElement value)
    {
        var result = validators
            .GetOrAdd(schema, name => JsonSchema.FromText($$"""{"$ref": "{{Id}}#/$defs/{{name}}"}"""))
            .Evaluate(value, Options);
        if (result.IsValid)
            return null;
        return string.Join(
            "; ",
            (result.Details ?? [])
                .Where(d => d.Errors is { Count: > 0 })
                .SelectMany(d => d.Errors!.Select(e => $"{d.InstanceLocation}: {e.Value}"))
                .Distinct()
                .Take(8)
        );
    }

    private static IEnumerable<JsonElement> ParseJsonValues(string? type, string text) =>
        type switch
        {
            null => [],
            _ when type.EndsWith("json", StringComparison.Ordinal) && type != "application/x-ndjson" =>
            [
                JsonDocument.Parse(text).RootElement,
            ],
            "application/x-ndjson" => text.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => JsonDocument.Parse(line).RootElement),
            _ => [],
        };

    // Copies the schema and makes it reject undocumented properties. The restriction is added only to a schema that
    // describes a whole value, not to a branch of allOf, anyOf or oneOf.
    private static JsonNode ForbidUnknownProperties(JsonNode schema, bool isWholeValue)
    {
        if (schema is not JsonObject from)
            return schema.DeepClone();
        var to = new JsonObject();
        foreach (var (keyword, value) in from)
        {
            to[keyword] = keyword switch
            {
                "properties" => new JsonObject(
                    value!
                        .AsObject()
                        .Select(p =>
                            KeyValuePair.Create(p.Key, (JsonNode?)ForbidUnknownProperties(p.Value!, isWholeValue: true))
                        )
                ),
                "items" or "additionalProperties" => ForbidUnknownProperties(value!, isWholeValue: true),
                "allOf" or "anyOf" or "oneOf" => new JsonArray([
                    .. value!.AsArray().Select(part => ForbidUnknownProperties(part!, isWholeValue: false)),
                ]),
                _ => value?.DeepClone(),
            };
        }

        if (isWholeValue && !from.ContainsKey("additionalProperties"))
            to["unevaluatedProperties"] = false;
        return to;
    }
}

/// <summary>An OpenAPI operation: an HTTP method and a path.</summary>
internal sealed record ApiOperation(string Method, string Path, JsonObject Node)
{
    private readonly Regex pattern = new(
        "^"
            + Regex.Replace(Regex.Escape(Path), @"\\\{\w+}", "[^/]+", RegexOptions.None, TimeSpan.FromSeconds(1))
            + "/?$",
        RegexOptions.None,
        TimeSpan.FromSeconds(1)
    );

    public string Id => Node["operationId"]!.GetValue<string>();

    public IEnumerable<JsonObject> Parameters => Node["parameters"]?.AsArray().Select(p => p!.AsObject()) ?? [];

    /// <summary>The request body's content types, each with its schema and examples.</summary>
    public IEnumerable<KeyValuePair<string, JsonNode?>> Bodies => Node["requestBody"]?["content"]?.AsObject() ?? [];

    public bool Matches(string path) => this.pattern.IsMatch(path);

    public bool DocumentsResponse(int status, string? type) =>
        Node["responses"]![status.ToString()] is { } response
        && (type is null || response["content"]!.AsObject().ContainsKey(type));

    public string ResponseSchemaName(int status, string type) => SchemaName(status.ToString(), type);

    public string RequestSchemaName(string type) => SchemaName("body", type);

    public IEnumerable<(string Name, JsonNode Schema)> Schemas() =>
        Node["responses"]!
            .AsObject()
            .SelectMany(r =>
                (r.Value!["content"]?.AsObject() ?? []).Select(c =>
                    (ResponseSchemaName(int.Parse(r.Key), c.Key), c.Value!["schema"]!)
                )
            )
            .Concat(Bodies.Select(b => (RequestSchemaName(b.Key), b.Value!["schema"]!)));

    public override string ToString() => $"{Method} {Path}";

    // The name is part of a URI, so only the letters of the content type are kept.
    private string SchemaName(string part, string type) => $"{Id}-{part}-{string.Concat(type.Where(char.IsLetter))}";
}
