using System.Text.Json.Serialization;

namespace Dcron.Storage.Formats;

/// <summary>The JSON form of a manual run request in the history. Properties may only be added.</summary>
internal sealed record StoredRequest(
    bool Forced,
    IReadOnlyDictionary<string, string>? Environment,
    IReadOnlyList<string>? Arguments,
    string? By = null,
    string? InPlaceOf = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<string>? Nodes = null
)
{
    public static string Serialize(RunRequest request)
    {
        var environment = request.Overrides.Environment;
        var arguments = request.Overrides.Arguments;
        var stored = new StoredRequest(
            request.Forced,
            environment,
            arguments,
            request.By,
            request.InPlaceOf,
            request.Overrides.Nodes.IsEmpty ? null : request.Overrides.Nodes
        );
        return JsonSerializer.Serialize(stored);
    }

    public static string ReplaceOverridesWithPlaceholder(string text)
    {
        var placeholder = RunOverrides.None with { Arguments = ["(too long to be kept here)"] };
        return Serialize(Deserialize(text) with { Overrides = placeholder });
    }

    public static RunRequest Deserialize(string text)
    {
        var stored = JsonSerializer.Deserialize<StoredRequest>(text)
            ?? throw new JsonException("A run request in the history is null.");
        var variables = stored.Environment ?? ImmutableSortedDictionary<string, string>.Empty;
        var environment = variables.ToImmutableSortedDictionary(StringComparer.Ordinal);
        return new RunRequest(
            stored.Forced,
            new RunOverrides(environment, [.. stored.Arguments ?? []]) { Nodes = [.. stored.Nodes ?? []] }
        )
        {
            By = stored.By ?? "",
            InPlaceOf = stored.InPlaceOf,
        };
    }
}
