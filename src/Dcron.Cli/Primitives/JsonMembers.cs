namespace Dcron.Cli.Primitives;

/// <summary>Reads raw JSON, which the CLI passes on unchanged to keep fields of newer releases.</summary>
internal static class JsonMembers
{
    /// <summary>Returns the member, or null if it is absent or JSON null.</summary>
    /// <param name="property">The C# name of the contract property.</param>
    public static JsonElement? FindMember(this JsonElement element, string property) =>
        element.ValueKind == JsonValueKind.Object
        && element.TryGetProperty(ToJsonName(property), out var member)
        && member.ValueKind != JsonValueKind.Null
            ? member
            : null;

    public static string ToJsonName(string property) => JsonNamingPolicy.CamelCase.ConvertName(property);

    /// <inheritdoc cref="JsonText.DecodeString"/>
    public static string? GetStringOrNull(this JsonElement element) => JsonText.DecodeString(element);
}
