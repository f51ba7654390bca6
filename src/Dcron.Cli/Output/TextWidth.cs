using System.Globalization;

namespace Dcron.Cli.Output;

/// <summary>Measures text in terminal columns, including wide and zero-width characters.</summary>
internal static class TextWidth
{
    public static int Measure(string text) =>
        Ascii.IsValid(text) ? text.Length : text.EnumerateRunes().Sum(MeasureRune);

    /// <summary>Ends a text that is too wide with an ellipsis.</summary>
    public static string Shorten(string text, int width) =>
        Measure(text) <= width
            ? text
            : string.Concat(text.EnumerateRunes().TakeWhile(rune => (width -= MeasureRune(rune)) > 0)) + "…";

    /// <summary>Wraps text to the given width, at word boundaries where possible.</summary>
    public static List<string> Wrap(string text, int width)
    {
        var lines = new List<string>();
        while (TextWidth.Measure(text) > width)
        {
            var end = Math.Min(width, text.Length);
            while (TextWidth.Measure(text[..end]) > width)
                end--;
            var blank = text.LastIndexOf(' ', end);
            if (blank > 0)
                end = blank;
            else if (char.IsHighSurrogate(text[end - 1]))
                end--;
            lines.Add(text[..end]);
            text = text[end..].TrimStart();
        }

        lines.Add(text);
        return lines;
    }

    private static int MeasureRune(Rune rune)
    {
        var category = Rune.GetUnicodeCategory(rune);
        if (category is UnicodeCategory.NonSpacingMark or UnicodeCategory.EnclosingMark or UnicodeCategory.Format)
            return 0;
        return IsWide(rune.Value) ? 2 : 1;
    }

    // The Unicode blocks of Chinese, Japanese and Korean characters, and of emoji.
    private static bool IsWide(int value) =>
        value
            is (>= 0x1100 and <= 0x115F)
                or (>= 0x2E80 and <= 0xA4CF)
                or (>= 0xAC00 and <= 0xD7A3)
                or (>= 0xF900 and <= 0xFAFF)
                or (>= 0xFE30 and <= 0xFE6F)
                or (>= 0xFF00 and <= 0xFF60)
                or (>= 0xFFE0 and <= 0xFFE6)
                or (>= 0x1F300 and <= 0x1FAFF)
                or (>= 0x20000 and <= 0x3FFFD);
}
