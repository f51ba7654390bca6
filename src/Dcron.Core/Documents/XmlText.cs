namespace Dcron.Core.Documents;

public static class XmlText
{
    /// <summary>Replaces the characters that XML 1.0 forbids even when escaped: most control characters, unpaired
    /// surrogates, U+FFFE and U+FFFF.</summary>
    public static string ReplaceInvalidCharacters(string text) =>
        string.Concat(
            text.EnumerateRunes()
                .Select(rune =>
                    rune.Value is '\t' or '\n' or '\r' or (>= ' ' and not (0xFFFE or 0xFFFF))
                        ? rune.ToString()
                        : "\uFFFD"
                )
        );
}
