using System.Text.Json.Nodes;

namespace Dcron.Api.Description;

/// <summary>The named schemas of the OpenAPI document. Response schemas are generated. The files in the <c>Schemas</c>
/// directory hold the schemas of requests, plain text and shared values, and the examples for the generated
/// ones.</summary>
internal static class ApiSchemas
{
    private const string ResourceNamePrefix = "Dcron.Api.Description.Schemas.";

    public static readonly JsonObject SchemasByName = LoadAllSchemas();

    public static JsonObject CreateReference(string schema) => new() { ["$ref"] = "#/components/schemas/" + schema };

    public static JsonObject BuildPagedListSchema(string schema) =>
        new()
        {
            ["type"] = "object",
            ["properties"] = new JsonObject
            {
                ["items"] = new JsonObject { ["type"] = "array", ["items"] = CreateReference(schema) },
                ["next"] = CreateReference("Next"),
            },
            ["required"] = new JsonArray("items", "next"),
        };

    /// <exception cref="InvalidOperationException">There is no such schema.</exception>
    public static IEnumerable<JsonNode> GetExamples(string schema)
    {
        if (SchemasByName[schema] is not { } found)
            throw new InvalidOperationException(
                $"There is no record {schema}Response, and no file of {ResourceNamePrefix} has a schema '{schema}'."
            );
        return found["examples"] is JsonArray examples ? examples.Select(example => example!.DeepClone()) : [];
    }

    // Built from a copy of the job document's schema, because a schema that references another cannot relax its
    // required fields.
    private static JsonObject BuildPreviewRequestSchema(JsonObject document)
    {
        document["description"] = "A job document in which `name` and `work` are optional.";
        document.Remove("required");
        document["examples"] = new JsonArray(
            new JsonObject
            {
                ["schedule"] = "0 3 * * *",
                ["timezone"] = "Europe/Berlin",
                ["jitter"] = "5m",
            }
        );
        return document;
    }

    private static JsonObject LoadAllSchemas()
    {
        var all = ResponseSchemas.Generate();
        var assembly = typeof(ApiSchemas).Assembly;
        var names = assembly.GetManifestResourceNames().Order(StringComparer.Ordinal);
        foreach (var name in names.Where(name => name.StartsWith(ResourceNamePrefix, StringComparison.Ordinal)))
        {
            using var file = assembly.GetManifestResourceStream(name)!;
            foreach (var (schema, node) in JsonNode.Parse(file)!.AsObject())
            {
                if (node!.AsObject().Count == 1 && all[schema] is { } generated)
                    generated["examples"] = node["examples"]!.DeepClone();
                else
                    all.Add(schema, node.DeepClone());
            }
        }

        all.Add("PreviewRequest", BuildPreviewRequestSchema(all["JobDocument"]!.DeepClone().AsObject()));
        return all;
    }
}
