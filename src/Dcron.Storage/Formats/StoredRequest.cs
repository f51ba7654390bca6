namespace Dcron.Storage.Formats;

/// <summary>The JSON form of a manual run request in the history. Properties may only be added.</summary>
internal sealed record StoredRequest(
    bool Forced,
    IReadOnlyDictionary<string, string>? Environment,
    IReadOnlyList<string>? Arguments,
    string? By = null,
    string? InPlaceOf = null
)
{
    public static string Serialize(RunRequest request) =>
        JsonSerializer.Serialize(
            new StoredRequest(
                request.Forced,
                request.Overrides.Environment,
                request.Overrides.Arguments,
                request.By,
                request.InPlaceOf
            )
        );

    public static string ReplaceOverridesWithPlaceholder(string text)
    {
        var request = Deserialize(text);
        return Serialize(
            request with
            {
                Overrides = RunOverrides.None with { Arguments = ["(too long to be kept here)"] },
            }
        );
    }

    public static RunRequest Deserialize(string text)
    {
        var stored = JsonSerializer.Deserialize<StoredRequest>(text)
            ?? throw new JsonException("A run request in the history is null.");
        var environment = (
            stored.Environment ?? ImmutableSortedDictionary<string, string>.Empty
        ).ToImmutableSortedDictionary(StringComparer.Ordinal);
        return new RunRequest(stored.Forced, new RunOverrides(environment, [.. stored.Arguments ?? []]))
        {
            By = stored.By ?? "",
            InPlaceOf = stored.InPlaceOf,
        };
    }
}
