namespace Dcron.Core.Primitives;

/// <summary>Characters that look like a space, or like nothing, and come with text copied from a web page. An error
/// must name them, because the reader cannot see them.</summary>
internal static class UnusualSpaces
{
    public static bool Includes(char c) => !char.IsAscii(c) && (char.IsWhiteSpace(c) || IsInvisible(c));

    /// <summary>Names the first such character and the fix, or returns null if the text has none.</summary>
    public static string? DescribeFirst(string? text) =>
        text?.FirstOrDefault(Includes) switch
        {
            null or '\0' => null,
            '\u00A0' => "a no-break space (U+00A0); replace it with a plain space",
            { } c when IsInvisible(c) => $"an invisible character (U+{(int)c:X4}); remove it",
            { } c => $"a Unicode space (U+{(int)c:X4}); replace it with a plain space",
        };

    private static bool IsInvisible(char c) => char.GetUnicodeCategory(c) == UnicodeCategory.Format;
}
