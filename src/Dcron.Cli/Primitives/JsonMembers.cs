using System.Text.Json;

namespace Dcron.Cli.Primitives;

/// <summary>
/// Helpers for raw JSON, which is printed or forwarded unchanged to preserve fields of newer releases.
/// </summary>
internal static class JsonMembers
{
    /// <summary>Returns the member, or null if it is absent or JSON null.</summary>
    /// <param name="property">The <c>nameof</c> of its property in the contract.</param>
    public static JsonElement? FindMember(this JsonElement element, string property) =>
        element.ValueKind == JsonValueKind.Object
        && element.TryGetProperty(ToJsonName(property), out var member)
        && member.ValueKind != JsonValueKind.Null
            ? member
            : null;

    public static string ToJsonName(string property) => JsonNamingPolicy.CamelCase.ConvertName(property);

    /// <inheritdoc cref="JsonText.DecodeString"/>
    public static string? AsText(this JsonElement element) => JsonText.DecodeString(element);
}
