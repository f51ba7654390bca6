using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;

namespace Dcron.Api.Description;

/// <summary>
/// Generates response schemas. The record <c>XResponse</c> becomes the schema <c>X</c>; other records are inlined.
/// </summary>
internal static class ResponseSchemas
{
    private const string Suffix = "Response";

    public static JsonObject Generate()
    {
        // The exporter cannot describe what a custom converter writes.
        var json = new JsonSerializerOptions(ApiJson.WriteOptions);
        json.Converters.Clear();
        var exporter = new JsonSchemaExporterOptions
        {
            TreatNullObliviousAsNonNullable = true,
            TransformSchemaNode = Transform,
        };
        var all = new JsonObject
        {
            ["Remarks"] = json.GetJsonSchemaAsNode(typeof(IReadOnlyList<ChangeRemark>), exporter),
        };
        foreach (var type in typeof(ApiJson).Assembly.GetExportedTypes())
            if (GetSchemaName(type) is { } name)
                all[name] = json.GetJsonSchemaAsNode(type, exporter);
        return all;
    }

    private static string? GetSchemaName(Type type) =>
        !type.IsAbstract
        && type.Namespace == typeof(ApiJson).Namespace
        && type.Name.EndsWith(Suffix, StringComparison.Ordinal)
            ? type.Name[..^Suffix.Length]
            : null;

    private static JsonNode Transform(JsonSchemaExporterContext context, JsonNode generated)
    {
        var member = context.PropertyInfo;
        var declared = member?.FindAttribute<SchemaAttribute>();
        // An optional member is omitted, not written as null. The "Next" schema already allows null.
        var nullable =
            member is { IsGetNullable: true }
            && member.FindAttribute<OmitEmptyAttribute>() is null or { With: not null }
            && declared?.Name != "Next";
        var name =
            declared is { OfItems: false } ? declared.Name
            : context.Path.IsEmpty ? null
            : GetSchemaName(context.TypeInfo.Type);

        var schema =
            declared?.Json is { } text ? JsonNode.Parse(text)!.AsObject()
            : name is null ? Inline(context.TypeInfo, generated, nullable)
            : nullable
                ? new JsonObject
                {
                    ["anyOf"] = new JsonArray(ApiSchemas.ReferenceTo(name), new JsonObject { ["type"] = "null" }),
                }
            : ApiSchemas.ReferenceTo(name);
        if (declared is { OfItems: true })
            schema[schema.ContainsKey("items") ? "items" : "additionalProperties"] = ApiSchemas.ReferenceTo(
                declared.Name!
            );
        if (member?.FindAttribute<AllowedValuesAttribute>() is { } allowed)
            schema["enum"] = ToJsonArray(allowed.Values.Cast<string>());
        if (member?.FindAttribute<DescriptionAttribute>() is { } about)
            schema["description"] = about.Description;
        return schema;
    }

    private static JsonObject Inline(JsonTypeInfo type, JsonNode generated, bool nullable)
    {
        // The exporter allows any value for a JsonElement, but responses use it only for objects.
        var schema = generated as JsonObject ?? new JsonObject { ["type"] = "object", ["additionalProperties"] = true };
        var kind = (string)(schema["type"] is JsonArray kinds ? kinds[0] : schema["type"])!;
        schema["type"] = nullable ? ToJsonArray([kind, "null"]) : (JsonNode)kind;
        if (type.Kind != JsonTypeInfoKind.Object)
            return schema;

        // Inherited members are in the schema that this one extends.
        var own = type.Properties.ToLookup(member => member.DeclaringType == type.Type);
        foreach (var inherited in own[false])
            schema["properties"]!.AsObject().Remove(inherited.Name);
        var required = own[true]
            .Where(member => member.FindAttribute<OmitEmptyAttribute>() is null)
            .Select(member => member.Name);
        schema["required"] = ToJsonArray(
            type.Type.IsSubclassOf(typeof(DocumentResponse)) ? required.Prepend("name") : required
        );
        if (type.Type.GetCustomAttribute<SchemaAttribute>() is { } parent)
            schema["allOf"] = new JsonArray(ApiSchemas.ReferenceTo(parent.Name!));
        if (type.Type.GetCustomAttribute<DescriptionAttribute>(inherit: false) is { } about)
            schema["description"] = about.Description;
        return schema;
    }

    private static JsonArray ToJsonArray(IEnumerable<string> words) => new([.. words.Select(word => (JsonNode)word)]);
}
