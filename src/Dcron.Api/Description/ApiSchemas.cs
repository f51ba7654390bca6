using System.Text.Json.Nodes;

namespace Dcron.Api.Description;

/// <summary>
/// The named schemas of the OpenAPI document. Response schemas are generated. The files in the <c>Schemas</c> directory
/// hold the schemas of requests, plain text and shared values, and the examples for the generated ones.
/// </summary>
internal static class ApiSchemas
{
    private const string Folder = "Dcron.Api.Description.Schemas.";

    public static readonly JsonObject All = Read();

    public static JsonObject ReferenceTo(string schema) => new() { ["$ref"] = "#/components/schemas/" + schema };

    public static JsonObject ListOf(string schema) =>
        new()
        {
            ["type"] = "object",
            ["properties"] = new JsonObject
            {
                ["items"] = new JsonObject { ["type"] = "array", ["items"] = ReferenceTo(schema) },
                ["next"] = ReferenceTo("Next"),
            },
            ["required"] = new JsonArray("items", "next"),
        };

    /// <exception cref="InvalidOperationException">There is no such schema.</exception>
    public static IEnumerable<JsonNode> ExamplesOf(string schema)
    {
        if (All[schema] is not { } found)
            throw new InvalidOperationException(
                $"There is no record {schema}Response, and no file of {Folder} has a schema '{schema}'."
            );
        return found["examples"] is JsonArray examples ? examples.Select(example => example!.DeepClone()) : [];
    }

    // Built from a copy of the job document's schema, because a schema that references another cannot relax its
    // required fields.
    private static JsonObject PreviewRequest(JsonObject document)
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

    private static JsonObject Read()
    {
        var all = ResponseSchemas.Generate();
        var assembly = typeof(ApiSchemas).Assembly;
        foreach (
            var name in assembly
                .GetManifestResourceNames()
                .Where(name => name.StartsWith(Folder, StringComparison.Ordinal))
                .Order(StringComparer.Ordinal)
        )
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

        all.Add("PreviewRequest", PreviewRequest(all["JobDocument"]!.DeepClone().AsObject()));
        return all;
    }
}
