namespace Dcron.Core.Primitives;

/// <summary>Validation rules for a text field of a document.</summary>
/// <param name="MaxBytes">In UTF-8.</param>
/// <param name="Example">A valid example value.</param>
internal sealed record TextRule(
    int MaxBytes,
    string? Example = null,
    bool AllowsLineBreaks = false,
    bool AllowsEmpty = false
)
{
    /// <summary>Returns the validation error, or null if the text is valid.</summary>
    public string? Validate(string text)
    {
        if (text.Length == 0)
            return AllowsEmpty ? null : "must not be empty; leave the field out instead";
        if (text.Length > MaxBytes || Encoding.UTF8.GetByteCount(text) > MaxBytes)
            return $"must not be longer than {MaxBytes} bytes";
        foreach (var c in text)
            if (IsForbidden(c))
                return $"must not contain the control character U+{(int)c:X4}";

        return null;
    }

    /// <summary>Shortens the text and replaces control characters, for use in a message or a field path.</summary>
    public static string ToPrintable(string text) => Excerpt.Truncate(text, 60).ReplaceControlCharacters('\uFFFD');

    private bool IsForbidden(char c) => char.IsControl(c) && c != '\t' && !(AllowsLineBreaks && c is '\n' or '\r');
}
