using System.Text;
using System.Text.Json.Nodes;

namespace Dcron.Api.Tests.Description;

/// <summary>A request built from the examples in the OpenAPI document.</summary>
internal sealed record ApiExample(
    ApiOperation Operation,
    string Name,
    string Target,
    IReadOnlyDictionary<string, string> Headers,
    string? ContentType,
    byte[]? Body
)
{
    /// <summary>Creates one request per body example, one per optional parameter, and one with neither unless a body is
    /// required.</summary>
    public static IEnumerable<ApiExample> ForOperation(ApiOperation operation)
    {
        var required = operation
            .Parameters.Where(p => (string?)p["in"] != "path" && p["required"]?.GetValue<bool>() == true)
            .ToList();
        var bodies = GetExampleBodies(operation).ToList();
        if (operation.Node["requestBody"]?["required"]?.GetValue<bool>() != true)
            yield return Create(operation, "plain", required, null);
        foreach (var body in bodies)
            yield return Create(operation, $"{body.Name} as {body.Type}", required, body);
        foreach (
            var parameter in operation.Parameters.Where(p =>
                (string?)p["in"] != "path" && p["example"] is not null && !required.Contains(p)
            )
        )
            yield return Create(
                operation,
                $"with {parameter["name"]}",
                [.. required, parameter],
                bodies.Count > 0 ? bodies[0] : null
            );
    }

    public static string GetExamplePath(ApiOperation operation) =>
        operation
            .Parameters.Where(p => (string?)p["in"] == "path")
            .Aggregate(operation.Path, (path, p) =>
                path.Replace($"{{{p["name"]}}}", Uri.EscapeDataString((string)p["example"]!), StringComparison.Ordinal)
            );

    public Task<BufferedResponse> SendAsync(ApiHost host) =>
        host.SendAsync(
            HttpMethod.Parse(Operation.Method),
            Target,
            Body is null ? null : ApiHost.Json(Body, ContentType!),
            request =>
            {
                foreach (var (name, value) in Headers)
                    request.Headers.TryAddWithoutValidation(name, value);
            }
        );

    public override string ToString() => $"{Operation}, {Name}";

    private static ApiExample Create(
        ApiOperation operation,
        string name,
        List<JsonObject> parameters,
        (string Name, string Type, byte[] Bytes)? body
    )
    {
        var query = new List<string>();
        foreach (var parameter in parameters.Where(p => (string?)p["in"] == "query"))
        {
            var values = parameter["example"] as JsonArray ?? new JsonArray(parameter["example"]!.DeepClone());
            query.AddRange(values.Select(value => $"{parameter["name"]}={Uri.EscapeDataString(value!.ToString())}"));
        }
        var headers = parameters
            .Where(p => (string?)p["in"] == "header")
            .ToDictionary(p => (string)p["name"]!, p => p["example"]!.ToString());
        return new ApiExample(
            operation,
            name,
            GetExamplePath(operation) + (query.Count == 0 ? "" : "?" + string.Join('&', query)),
            headers,
            body?.Type,
            body?.Bytes
        );
    }

    private static IEnumerable<(string Name, string Type, byte[] Bytes)> GetExampleBodies(ApiOperation operation)
    {
        foreach (var (type, body) in operation.Bodies)
        foreach (var (name, example) in body!["examples"]!.AsObject())
            yield return (
                name,
                type,
                Encoding.UTF8.GetBytes(
                    example!["value"] is JsonValue text ? text.GetValue<string>() : example["value"]!.ToJsonString()
                )
            );
    }
}
