namespace Dcron.Core.Primitives;

/// <summary>One stored reason text and its display text. In the stored text, <c>{name}</c> matches one word,
/// <c>{name*}</c> any text, and <c>{name!}</c> a nested reason, which is reworded too. The display text refers to each
/// as <c>{name}</c>.</summary>
/// <remarks>Matching never backtracks, so its time is linear in the length of the reason.</remarks>
internal sealed class ReasonTemplate(string storedText, string displayText)
{
    // Literal text at the even indexes, placeholders at the odd ones.
    private readonly string[] pattern = storedText.Split('{', '}');
    private readonly string[] replacement = displayText.Split('{', '}');

    public string StoredText => storedText;

    public string DisplayText => displayText;

    /// <summary>Returns null if the reason does not match this template.</summary>
    public string? Reword(string reason, Func<string, string> nested)
    {
        if (Match(reason) is not { } values)
            return null;
        var text = new StringBuilder(replacement[0]);
        for (var i = 1; i < replacement.Length; i += 2)
        {
            var at = Array.FindIndex(values, value =>
                pattern[value.Index].AsSpan().TrimEnd("*!").SequenceEqual(replacement[i])
            );
            var (index, found) = values[at];
            text.Append(pattern[index][^1] == '!' ? nested(found) : found).Append(replacement[i + 1]);
        }

        return text.ToString();
    }

    private (int Index, string Text)[]? Match(string reason)
    {
        if (pattern.Length == 1)
            return reason == storedText ? [] : null;
        var first = pattern[0];
        var last = pattern[^1];
        if (reason.Length < first.Length + last.Length)
            return null;
        if (!reason.StartsWith(first, StringComparison.Ordinal) || !reason.EndsWith(last, StringComparison.Ordinal))
            return null;

        var rest = reason.AsSpan(first.Length, reason.Length - first.Length - last.Length);
        var values = new (int, string)[pattern.Length / 2];
        for (var i = 1; i < pattern.Length; i += 2)
        {
            var isWord = pattern[i][^1] is not ('*' or '!');
            var next = i + 2 < pattern.Length ? pattern[i + 1] : "";
            var length = next.Length == 0 ? rest.Length : rest.IndexOf(next, StringComparison.Ordinal);
            if (length < 0)
                return null;

            // If the literal text after the placeholder occurs twice, one occurrence is part of user text. The match is
            // then ambiguous and is rejected, because user text must not be reworded.
            var isAmbiguous = isWord
                ? rest[..length].Contains(' ')
                : next.Length > 0 && rest[(length + 1)..].Contains(next, StringComparison.Ordinal);
            if (isAmbiguous)
                return null;
            values[i / 2] = (i, rest[..length].ToString());
            rest = rest[(length + next.Length)..];
        }

        return values;
    }
}
