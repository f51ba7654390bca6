using System.Text.Json;

namespace Dcron.Contracts.Client;

/// <summary>Tolerant reads of JSON that has no record: a job's document, a page's envelope, and errors.</summary>
internal static class JsonMembers
{
    /// <summary>The member; null where it is absent or null.</summary>
    public static JsonElement? Member(this JsonElement element, string name) =>
        element.ValueKind == JsonValueKind.Object && element.TryGetProperty(name, out var member) && member.ValueKind != JsonValueKind.Null ? member : null;

    /// <summary>The member as text, whatever its type; empty where it is absent or null.</summary>
    public static string Text(this JsonElement element, string name) => element.Member(name)?.ToString() ?? "";
}
