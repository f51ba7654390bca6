namespace Dcron.Core.Primitives;

/// <summary>Shortens text for messages.</summary>
public static class Excerpt
{
    public static string TruncateForErrorMessage(string text) => Truncate(text, 80);

    /// <summary>At most <paramref name="length"/> characters, including a trailing "...".</summary>
    public static string Truncate(string text, int length) =>
        text.Length > length ? TakeWholeCharacters(text, length - 3) + "..." : text;

    /// <summary>The ellipsis is added only to shortened text, and does not count towards the length.</summary>
    public static string TakeAndAppendEllipsis(string text, int maxLength) =>
        text.Length <= maxLength ? text : TakeWholeCharacters(text, maxLength) + "…";

    /// <summary>An ellipsis and the last characters.</summary>
    public static string Tail(string text, int maxLength)
    {
        if (text.Length <= maxLength)
            return text;
        var tail = text[^maxLength..];
        return "…" + (tail is [var first, .. var rest] && char.IsLowSurrogate(first) ? rest : tail);
    }

    /// <summary>The start of a longer text. Never ends in half of a surrogate pair, which cannot be encoded.</summary>
    public static string TakeWholeCharacters(string text, int count) =>
        text[..(char.IsLowSurrogate(text[count]) ? count - 1 : count)];
}
