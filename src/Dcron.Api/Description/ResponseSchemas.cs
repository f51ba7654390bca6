using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Reflection;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;

namespace Dcron.Api.Description;

/// <summary>Generates response schemas. The record <c>XResponse</c> becomes the schema <c>X</c>; other records are
/// inlined.</summary>
internal static class ResponseSchemas
{
    private const string ResponseTypeSuffix = "Response";

    public static JsonObject Generate()
    {
        // Remove the custom converters, because the schema exporter cannot describe what they write.
        var json = new JsonSerializerOptions(ApiJson.WriteOptions);
        json.Converters.Clear();
        var exporter = new JsonSchemaExporterOptions
        {
            TreatNullObliviousAsNonNullable = true,
            TransformSchemaNode = TransformGeneratedSchema,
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
        && type.Name.EndsWith(ResponseTypeSuffix, StringComparison.Ordinal)
            ? type.Name[..^ResponseTypeSuffix.Length]
            : null;

    private static JsonNode TransformGeneratedSchema(JsonSchemaExporterContext context, JsonNode generated)
    {
        var member = context.PropertyInfo;
        var declared = member?.FindAttribute<SchemaAttribute>();
        // A member that is omitted when empty is never written as null, so its schema is not nullable. The "Next"
        // schema is left as it is, because it already allows null.
        var nullable =
            member is { IsGetNullable: true }
            && member.FindAttribute<OmitEmptyAttribute>() is null or { WrittenWithMember: not null }
            && declared?.Name != "Next";
        var name =
            declared is { AppliesToItems: false } ? declared.Name
            : context.Path.IsEmpty ? null
            : GetSchemaName(context.TypeInfo.Type);

        var schema =
            declared?.InlineJson is { } text ? JsonNode.Parse(text)!.AsObject()
            : name is null ? BuildInlineSchema(context.TypeInfo, generated, nullable)
            : nullable ? AllowNull(ApiSchemas.CreateReference(name))
            : ApiSchemas.CreateReference(name);
        if (declared is { AppliesToItems: true })
            schema[schema.ContainsKey("items") ? "items" : "additionalProperties"] = ApiSchemas.CreateReference(
                declared.Name!
            );
        if (member?.FindAttribute<AllowedValuesAttribute>() is { } allowed)
            schema["enum"] = ToJsonArray(allowed.Values.Cast<string>());
        if (member?.FindAttribute<DescriptionAttribute>() is { } about)
            schema["description"] = about.Description;
        return schema;
    }

    private static JsonObject AllowNull(JsonObject schema) =>
        new() { ["anyOf"] = new JsonArray(schema, new JsonObject { ["type"] = "null" }) };

    private static JsonObject BuildInlineSchema(JsonTypeInfo type, JsonNode generated, bool nullable)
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
            schema["allOf"] = new JsonArray(ApiSchemas.CreateReference(parent.Name!));
        if (type.Type.GetCustomAttribute<DescriptionAttribute>(inherit: false) is { } about)
            schema["description"] = about.Description;
        return schema;
    }

    private static JsonArray ToJsonArray(IEnumerable<string> words) => new([.. words.Select(word => (JsonNode)word)]);
}
