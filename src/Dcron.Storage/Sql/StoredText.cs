namespace Dcron.Storage.Sql;

/// <summary>Makes job output storable. PostgreSQL rejects U+0000, and both databases reject unpaired
/// surrogates.</summary>
internal static class StoredText
{
    /// <summary>Replaces U+0000 with U+2400 (the symbol for null), and unpaired surrogates with U+FFFD.</summary>
    public static string Sanitize(string text)
    {
        if (text.AsSpan().IndexOfAnyInRange('\uD800', '\uDFFF') < 0)
            return text.Replace('\0', '\u2400');

        var clean = new StringBuilder(text.Length);
        foreach (var rune in text.EnumerateRunes())
            clean.Append(rune.Value == 0 ? "\u2400" : rune.ToString());
        return clean.ToString();
    }
}
