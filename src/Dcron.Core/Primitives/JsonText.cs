namespace Dcron.Core.Primitives;

/// <summary>Decodes untrusted JSON text, and describes JSON in error messages. Invalid UTF-8 and unpaired surrogates
/// are detected only when a string is decoded, not when the document is parsed.</summary>
public static class JsonText
{
    /// <summary>Returns null if the value is not a string, or is not valid Unicode.</summary>
    public static string? DecodeString(JsonElement value)
    {
        try
        {
            return value.ValueKind == JsonValueKind.String ? value.GetString() : null;
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Returns null if the name is not valid Unicode.</summary>
    public static string? DecodeName(JsonProperty member)
    {
        try
        {
            return member.Name;
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }

    public static string DescribeKind(JsonElement value) =>
        value.ValueKind switch
        {
            JsonValueKind.Object => "an object",
            JsonValueKind.Array => "an array",
            // Such a character turns an object, a list or a number into a string in YAML.
            JsonValueKind.String when UnusualSpaces.DescribeFirst(DecodeString(value)) is { } space =>
                $"a string with {space}",
            JsonValueKind.String => "a string",
            JsonValueKind.Number => "a number",
            JsonValueKind.True or JsonValueKind.False => "a boolean",
            _ => "null",
        };

    /// <summary>Returns null if the member is missing or null, or if the object has a name with invalid Unicode, which
    /// its reader rejects later.</summary>
    public static JsonElement? FindMember(JsonElement root, string name)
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

    /// <summary>Describes a parse error with its 1-based line and byte position.</summary>
    public static string DescribeParseError(JsonException e)
    {
        // Remove the 0-based position that the reader appends to its message.
        var what = e.Message.Split(" LineNumber:", 2)[0].Split(" Path:", 2)[0].TrimEnd(' ', '|');
        return e.LineNumber is { } line && e.BytePositionInLine is { } at
            ? $"The body is not acceptable JSON at line {line + 1}, byte {at + 1}: {Excerpt.Truncate(what, 300)}"
            : $"The body is not acceptable JSON: {Excerpt.Truncate(what, 300)}";
    }
}
