namespace Dcron.Contracts.Client;

/// <summary>Lenient accessors for untyped JSON: job documents, page envelopes and errors.</summary>
internal static class JsonMembers
{
    /// <summary>Returns the member, or null if it is absent or JSON null.</summary>
    public static JsonElement? FindMember(this JsonElement element, string name) =>
        element.ValueKind == JsonValueKind.Object
        && element.TryGetProperty(name, out var member)
        && member.ValueKind != JsonValueKind.Null
            ? member
            : null;

    /// <summary>Returns a member of any type as text. Empty if it is absent or JSON null.</summary>
    public static string GetText(this JsonElement element, string name) => element.FindMember(name)?.ToString() ?? "";
}
