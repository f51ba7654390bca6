namespace Dcron.Node.Hocon;

/// <summary>Setting paths such as <c>akka.actor.serializers."a.b"</c>. Dots separate the segments. A segment is quoted
/// if it has characters other than letters, digits, <c>_</c> and <c>-</c>.</summary>
internal static class HoconPath
{
    public const string TooLongMessage = "a key may have at most 32 parts and 1024 characters";

    public static bool IsTooLong(string path) =>
        path.Length > 1024 || (path.AsSpan().Count('.') >= 32 && Split(path).Count > 32);

    public static string Join(string section, string path) => section.Length == 0 ? path : $"{section}.{path}";

    /// <summary>Cuts at the first unusual character: an unknown key may be a misplaced credential.</summary>
    public static string TruncateForErrorMessage(string path)
    {
        var plain = string.Concat(path.TakeWhile(c => char.IsLetterOrDigit(c) || c is '-' or '_' or '.' or '"'));
        return plain == path ? path : plain + "...";
    }

    public static string Append(string path, string segment) =>
        path.Length == 0 ? QuoteSegmentIfNeeded(segment) : path + "." + QuoteSegmentIfNeeded(segment);

    public static string QuoteSegmentIfNeeded(string segment) =>
        segment.Length > 0 && segment.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_')
            ? segment
            : QuoteText(segment);

    public static string QuoteText(string text)
    {
        var quoted = new StringBuilder("\"");
        foreach (var c in text)
            quoted.Append(
                c switch
                {
                    '"' => "\\\"",
                    '\\' => "\\\\",
                    '\n' => "\\n",
                    '\r' => "\\r",
                    '\t' => "\\t",
                    < ' ' => $"\\u{(int)c:x4}",
                    _ => c.ToString(),
                }
            );
        return quoted.Append('"').ToString();
    }

    /// <summary>The segments of a path, without their quotes.</summary>
    public static List<string> Split(string path)
    {
        var segments = new List<string>();
        var segment = new StringBuilder();
        var quoted = false;
        for (var i = 0; i < path.Length; i++)
        {
            if (path[i] == '\\' && quoted && i + 1 < path.Length)
                segment.Append(Unescape(path, ref i));
            else if (path[i] == '"')
                quoted = !quoted;
            else if (path[i] == '.' && !quoted)
            {
                segments.Add(segment.ToString());
                segment.Clear();
            }
            else
                segment.Append(path[i]);
        }

        segments.Add(segment.ToString());
        return segments;
    }

    private static char Unescape(string path, ref int at)
    {
        var code = path.AsSpan(++at + 1);
        if (
            path[at] != 'u'
            || code.Length < 4
            || !ushort.TryParse(code[..4], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var c)
        )
            return path[at] switch
            {
                'n' => '\n',
                'r' => '\r',
                't' => '\t',
                var same => same,
            };
        at += 4;
        return (char)c;
    }

    public static bool IsUnder(string path, string section) =>
        path.Length > section.Length
        && path[section.Length] == '.'
        && path.StartsWith(section, StringComparison.Ordinal);
}
