using System.Text.Json;
using System.Text.Json.Nodes;
using CsCheck;

namespace Dcron.Api.Tests.Description;

/// <summary>Generates values for the OpenAPI schemas: minimal valid ones, and random valid and invalid ones.</summary>
internal sealed class SchemaValues(JsonObject document)
{
    private static readonly Gen<string> UnexpectedValues = Gen.OneOf(
        "true",
        "0",
        "-1",
        "1.5",
        "1e400",
        "\"\"",
        "\"zzz\"",
        "[]",
        "{}",
        "[1]",
        "[\"x\", \"x\"]",
        "{\"zzz\": 1}",
        "[[]]"
    );

    /// <summary>Enumerates each object with properties in a document of this schema: its path, its schema, a minimal
    /// value, and a function that embeds it in an otherwise valid document.</summary>
    public IEnumerable<(
        string Path,
        JsonObject Schema,
        JsonObject Plain,
        Func<JsonObject, JsonObject> Whole
    )> EnumerateObjects(JsonObject schema, string path = "", Func<JsonObject, JsonObject>? whole = null)
    {
        whole ??= part => part;
        schema = ResolveReference(schema);
        if (schema["properties"] is not JsonObject properties)
        {
            foreach (var one in Alternatives(schema).SelectMany(branch => EnumerateObjects(branch, path, whole)))
                yield return one;
            yield break;
        }

        yield return (path, schema, MinimalObject(schema, null), whole);
        foreach (var (name, property) in properties)
        {
            var found = ResolveReference(property!.AsObject());
            var isList = found["items"] is not null;
            JsonObject Embed(JsonObject part)
            {
                var around = MinimalObject(schema, name);
                around[name] = isList ? new JsonArray(part) : part;
                return whole(around);
            }

            if (isList)
                found = found["items"]!.AsObject();
            foreach (var one in EnumerateObjects(found, path.Length == 0 ? name : $"{path}.{name}", Embed))
                yield return one;
        }
    }

    /// <summary>Generates values of the schema, occasionally with an invalid part.</summary>
    public Gen<string> GenerateValues(JsonObject schema)
    {
        schema = ResolveReference(schema);
        if (schema["const"] is { } only)
            return Gen.Const(only.ToJsonString());
        if (schema["enum"] is JsonArray words)
            return Gen.OneOf(words.Select(w => w!.ToJsonString()).ToArray());
        if (schema["properties"] is JsonObject properties)
            return GenerateObjects(schema, properties);
        if (Alternatives(schema).ToArray() is { Length: > 0 } branches)
            return Gen.OneOf(branches.Select(GenerateValues).ToArray());
        return (string?)schema["type"] switch
        {
            "boolean" => Gen.OneOf("true", "false"),
            "integer" or "number" => Gen.OneOf(BoundaryValues(schema).ToArray()),
            "array" => GenerateValues(schema["items"]!.AsObject())
                .Array[0, 3]
                .Select(items => $"[{string.Join(", ", items)}]"),
            "object" when schema["additionalProperties"] is JsonObject values => GenerateValues(values)
                .Select(value => $"{{\"x\": {value}}}"),
            _ => Gen.OneOf(
                MinimalValue(schema).ToJsonString(),
                "\"x\"",
                "\"\"",
                "\"5\"",
                "\"1m1h\"",
                "\"250ms\"",
                "\"2026-11-24T07:00:00+02:00\""
            ),
        };
    }

    public JsonObject ResolveReference(JsonObject schema) =>
        schema["$ref"] is { } name
            ? ResolveReference(document["components"]!["schemas"]![name.GetValue<string>().Split('/')[^1]]!.AsObject())
            : schema;

    private Gen<string> GenerateObjects(JsonObject schema, JsonObject properties)
    {
        var required = schema["required"]?.AsArray().Select(r => (string)r!).ToHashSet() ?? [];
        var all = properties.Aggregate(Gen.Const(""), (before, property) =>
        {
            var value = Gen.Frequency((30, GenerateValues(property.Value!.AsObject())), (1, UnexpectedValues));
            var member = Gen.Select(Gen.Int[0, 5], value, (dice, text) =>
                dice == 0 || (required.Contains(property.Key) && dice < 5)
                    ? $", {JsonSerializer.Serialize(property.Key)}: {text}"
                    : ""
            );
            return Gen.Select(before, member, (a, b) => a + b);
        });
        return Gen.Select(all, Gen.Int[0, 50], (text, dice) =>
            $"{{{(dice == 0 ? text + ", \"zzz\": 1" : text).TrimStart(',')}}}"
        );
    }

    private static IEnumerable<string> BoundaryValues(JsonObject schema)
    {
        foreach (var (name, beyond) in new[] { ("minimum", -1), ("maximum", 1) })
        {
            if (schema[name] is not { } bound)
                continue;
            yield return bound.ToJsonString();
            yield return (bound.GetValue<double>() + beyond).ToString();
        }

        yield return "7";
    }

    private static IEnumerable<JsonObject> Alternatives(JsonObject schema) =>
        schema["oneOf"]?.AsArray().Select(branch => branch!.AsObject()) ?? [];

    /// <param name="with">A field that the caller will add. The result has the fields that it requires and none that it
    /// excludes.</param>
    private JsonObject MinimalObject(JsonObject schema, string? with)
    {
        var needed = (schema["required"]?.AsArray() ?? []).Select(r => (string)r!).ToList();
        var branches = Alternatives(schema)
            .Select(branch => (branch["required"]?.AsArray() ?? []).Select(r => (string)r!).ToList())
            .ToList();
        if (branches.Count > 0)
            needed.AddRange(branches.Find(b => with is not null && b.Contains(with)) ?? branches[0]);
        return new JsonObject(
            needed.Select(name =>
                KeyValuePair.Create(name, (JsonNode?)MinimalValue(schema["properties"]![name]!.AsObject()))
            )
        );
    }

    private JsonNode MinimalValue(JsonObject schema)
    {
        if (schema["examples"] is JsonArray own)
            return own[0]!.DeepClone();
        schema = ResolveReference(schema);
        if ((schema["examples"]?[0] ?? schema["const"] ?? schema["enum"]?[0] ?? schema["default"]) is { } value)
            return value.DeepClone();
        if (Alternatives(schema).FirstOrDefault() is { } branch && schema["properties"] is null)
            return MinimalValue(branch);
        return (string?)schema["type"] switch
        {
            "object" => schema["properties"] is null ? [] : MinimalObject(schema, null),
            "array" => new JsonArray(MinimalValue(schema["items"]!.AsObject())),
            "integer" or "number" => 1,
            "boolean" => false,
            _ => (string?)schema["format"] == "date-time" ? "2026-11-24T07:00:00Z" : "x",
        };
    }
}
