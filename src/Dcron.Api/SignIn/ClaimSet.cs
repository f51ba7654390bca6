using System.Buffers.Text;
using System.Text.Json;

namespace Dcron.Api.SignIn;

/// <summary>What a provider says of somebody. Of its documents the first that has a claim counts.</summary>
internal sealed class ClaimSet(params IReadOnlyList<JsonElement> documents)
{
    /// <param name="payload">The middle part of a JWT that has been checked.</param>
    public static ClaimSet OfPayload(string payload) => new(JsonElement.Parse(Base64Url.DecodeFromChars(payload)));

    public ClaimSet And(JsonElement document) => new([.. documents, document.Clone()]);

    /// <summary>The value of the first of these that has one; empty: none has.</summary>
    public string First(params IEnumerable<string> claims) => claims.SelectMany(All).FirstOrDefault() ?? "";

    /// <param name="claim">Its name, or a path such as <c>realm_access.roles</c>.</param>
    public IReadOnlyList<string> All(string claim) => documents.Select(document => In(document, claim)).FirstOrDefault(found => found.Count > 0) ?? [];

    private static List<string> In(JsonElement document, string claim)
    {
        // At many providers anybody can write any address into their profile.
        if (claim == "email" && In(document, "email_verified") is not ["true"]) return [];
        var values = Find(document, claim) is { } found ? Texts(found) : [];
        return [.. (claim is "scope" or "scp" ? values.SelectMany(value => value.Split(' ')) : values).Where(value => value.Length > 0)];
    }

    // Names have dots of their own where they are addresses.
    private static JsonElement? Find(JsonElement within, string path)
    {
        if (within.ValueKind != JsonValueKind.Object) return null;
        if (within.TryGetProperty(path, out var whole)) return whole;
        return path.Split('.', 2) is [var first, var rest] && within.TryGetProperty(first, out var inner) ? Find(inner, rest) : null;
    }

    private static IEnumerable<string> Texts(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Array => value.EnumerateArray().SelectMany(Texts),
        JsonValueKind.String => [value.GetString()!],
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => [value.GetRawText()],
        _ => [],
    };
}
