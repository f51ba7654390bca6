using System.Text.Json;

namespace Dcron.Cli.Primitives;

/// <summary>For JSON that is printed or passed on as it is, so that members of a later release are kept.</summary>
internal static class JsonMembers
{
    /// <summary>The member; null where it is absent or null.</summary>
    /// <param name="property">The <c>nameof</c> of its property in the contract.</param>
    public static JsonElement? Raw(this JsonElement element, string property) =>
        element.ValueKind == JsonValueKind.Object && element.TryGetProperty(NameOf(property), out var member) && member.ValueKind != JsonValueKind.Null
            ? member
            : null;

    public static string NameOf(string property) => JsonNamingPolicy.CamelCase.ConvertName(property);

    /// <summary>Null where it is no text, or no valid Unicode, which comes to light only when it is asked for.</summary>
    public static string? AsText(this JsonElement element)
    {
        if (element.ValueKind != JsonValueKind.String) return null;
        try
        {
            return element.GetString();
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }
}
