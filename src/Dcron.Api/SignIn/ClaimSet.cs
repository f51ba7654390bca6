using System.Buffers.Text;

namespace Dcron.Api.SignIn;

/// <summary>A user's identity provider claims. The first document that has a claim supplies it.</summary>
internal sealed class ClaimSet(params IReadOnlyList<JsonElement> claimDocuments)
{
    /// <param name="payload">The payload segment of a validated JWT.</param>
    public static ClaimSet FromJwtPayload(string payload) => new(JsonElement.Parse(Base64Url.DecodeFromChars(payload)));

    public ClaimSet WithDocument(JsonElement document) => new([.. claimDocuments, document.Clone()]);

    /// <summary>Returns the first value of any of these claims, or an empty string.</summary>
    public string GetFirstValue(params IEnumerable<string> claims) =>
        claims.SelectMany(GetValues).FirstOrDefault() ?? "";

    /// <param name="claim">A claim name, or a path such as <c>realm_access.roles</c>.</param>
    public IReadOnlyList<string> GetValues(string claim) =>
        claimDocuments.Select(document => ReadClaim(document, claim)).FirstOrDefault(found => found.Count > 0) ?? [];

    private static List<string> ReadClaim(JsonElement document, string claim)
    {
        // Many providers let users enter any email address, so only a verified one is trusted.
        if (claim == "email" && ReadClaim(document, "email_verified") is not ["true"])
            return [];
        var values = FindByPath(document, claim) is { } found ? ToStrings(found) : [];
        var words = claim is "scope" or "scp" ? values.SelectMany(value => value.Split(' ')) : values;
        return [.. words.Where(value => value.Length > 0)];
    }

    // Try the whole path as a name first: claim names that are URLs contain dots.
    private static JsonElement? FindByPath(JsonElement within, string path)
    {
        if (within.ValueKind != JsonValueKind.Object)
            return null;
        if (within.TryGetProperty(path, out var whole))
            return whole;
        return path.Split('.', 2) is [var first, var rest] && within.TryGetProperty(first, out var inner)
            ? FindByPath(inner, rest)
            : null;
    }

    private static IEnumerable<string> ToStrings(JsonElement value) =>
        value.ValueKind switch
        {
            JsonValueKind.Array => value.EnumerateArray().SelectMany(ToStrings),
            JsonValueKind.String => [value.GetString()!],
            JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => [value.GetRawText()],
            _ => [],
        };
}
