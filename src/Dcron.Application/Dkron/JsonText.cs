using System.Text.Json;

namespace Dcron.Application.Dkron;

/// <summary>What was wrong with a body, in words for people.</summary>
public static class JsonText
{
    public static string KindOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => "an object",
        JsonValueKind.Array => "an array",
        JsonValueKind.String => "a string",
        JsonValueKind.Number => "a number",
        JsonValueKind.Null => "null",
        _ => "a boolean",
    };

    /// <summary>A member that is there and not null. None where a name in the object is no Unicode: its reader will refuse it for that.</summary>
    public static JsonElement? MemberOf(JsonElement root, string name)
    {
        try
        {
            return root.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null ? value : null;
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>What the reader stumbled on and where, lines and bytes counted from 1.</summary>
    public static string Explain(JsonException e)
    {
        // The reader appends its position to the message, counted from 0.
        var what = e.Message.Split(" LineNumber:", 2)[0].Split(" Path:", 2)[0].TrimEnd(' ', '|');
        return e.LineNumber is { } line && e.BytePositionInLine is { } at
            ? $"The body is not acceptable JSON at line {line + 1}, byte {at + 1}: {Excerpt.Within(what, 300)}"
            : $"The body is not acceptable JSON: {Excerpt.Within(what, 300)}";
    }
}
