namespace Dcron.Core.Files;

/// <summary>Decodes user-written text files: UTF-8, or UTF-16 and UTF-32 with a byte order mark. Invalid bytes are
/// never replaced or guessed.</summary>
public static class FileText
{
    // UTF-32 comes first, because its little-endian byte order mark starts with that of UTF-16.
    private static readonly Encoding[] EncodingsWithBom =
    [
        new UTF32Encoding(false, true, true),
        new UTF32Encoding(true, true, true),
        new UTF8Encoding(true, true),
        new UnicodeEncoding(false, true, true),
        new UnicodeEncoding(true, true, true),
    ];

    /// <summary>Decodes the text, removes its byte order mark, and normalizes line endings to <c>\n</c>.</summary>
    /// <exception cref="UnreadableTextException">The bytes are not valid in a supported encoding. The message gives the
    /// line and a remedy.</exception>
    public static string Decode(ReadOnlySpan<byte> bytes)
    {
        Encoding encoding = new UTF8Encoding(false, true);
        foreach (var marked in EncodingsWithBom)
        {
            if (!bytes.StartsWith(marked.Preamble))
                continue;
            encoding = marked;
            bytes = bytes[marked.Preamble.Length..];
            break;
        }

        try
        {
            var text = encoding.GetString(bytes);
            if (text.Contains('\0'))
                throw new UnreadableTextException(ExplainNulBytes(bytes));
            return NormalizeLineEndings(text);
        }
        catch (DecoderFallbackException wrong)
        {
            throw new UnreadableTextException(
                encoding is UTF8Encoding
                    ? WhyNotUtf8(bytes, wrong.Index)
                    : $"has a {encoding.WebName} byte order mark but is not valid in that encoding"
            );
        }
    }

    /// <summary>Converts CRLF and lone CR line endings to LF.</summary>
    public static string NormalizeLineEndings(string text) =>
        text.Contains('\r') ? text.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n') : text;

    private static string ExplainNulBytes(ReadOnlySpan<byte> bytes)
    {
        // In UTF-16, every second byte of Latin text is zero.
        var even = 0;
        var odd = 0;
        for (var i = 0; i < bytes.Length; i++)
            if (bytes[i] == 0 && i % 2 == 0)
                even++;
            else if (bytes[i] == 0)
                odd++;
        var half = bytes.Length / 4;
        return odd > half && even < odd / 4
                ? "appears to be UTF-16 without a byte order mark; convert it to UTF-8: iconv -f UTF-16LE -t UTF-8"
            : even > half && odd < even / 4
                ? "appears to be UTF-16 without a byte order mark; convert it to UTF-8: iconv -f UTF-16BE -t UTF-8"
            : "is not a text file: it contains NUL characters";
    }

    private static string WhyNotUtf8(ReadOnlySpan<byte> bytes, int wrong)
    {
        var at = Math.Clamp(wrong, 0, bytes.Length - 1);
        var line = 1 + bytes[..at].Count((byte)'\n');
        var start = bytes[..at].LastIndexOfAny((byte)'\n', (byte)'\r') + 1;
        var place = $"line {line}, column {1 + Encoding.UTF8.GetCharCount(bytes[start..at])}";
        var length = bytes[start..].IndexOfAny((byte)'\n', (byte)'\r');
        var whole = bytes.Slice(start, length < 0 ? bytes.Length - start : length);
        if (Encoding.UTF8.GetString(whole).Any(c => c is > '\u007F' and not '\uFFFD'))
            return $"is not valid UTF-8: {place} has an invalid character; retype it";

        // Windows-1252 is the most likely encoding. Show only the invalid character, because its line may hold a
        // credential.
        var text = CodePagesEncodingProvider.Instance.GetEncoding(1252)!.GetString(whole);
        if (text.Any(c => char.IsControl(c) && c != '\t'))
            return $"is not valid UTF-8 (line {line})";
        return $"is not valid UTF-8; in windows-1252, {place} reads '{text[at - start]}'. "
            + "If that is correct, convert the file: iconv -f WINDOWS-1252 -t UTF-8";
    }
}

/// <param name="reason">The problem, phrased to follow the file's name, without a final period.</param>
public sealed class UnreadableTextException(string reason) : Exception(reason);
