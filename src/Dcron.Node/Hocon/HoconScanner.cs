using System.Buffers;

namespace Dcron.Node.Hocon;

/// <summary>Reads the tokens of a HOCON text and tracks its position. An error gives the position and never the text,
/// which may hold a credential.</summary>
internal sealed class HoconScanner(string text, string file)
{
    private const string TripleQuote = "\"\"\"";

    private static readonly SearchValues<char> CharsRequiringQuotes = SearchValues.Create("$\"{}[]:=,#`^?!@*&\\");

    private int offset;
    private int line = 1;
    private int lineStartOffset;

    public int Line => line;

    public string Position => $"{file}, line {line}, column {offset - lineStartOffset + 1}";

    public bool IsAtEnd => offset >= text.Length;

    /// <summary>The key being parsed, which prefixes error messages. Empty if there is none.</summary>
    public string KeyForErrors { get; set; } = "";

    public bool IsAtComment => IsAt("#") || IsAt("//");

    public bool IsAt(string token) => text.AsSpan(offset).StartsWith(token, StringComparison.Ordinal);

    /// <summary>
    /// If <paramref name="word"/> is next and is followed by white space or a quote, returns the first non-space
    /// character after it. Otherwise null.
    /// </summary>
    public char? PeekAfterWord(string word) =>
        IsAt(word)
        && text.AsSpan(offset + word.Length) is [' ' or '\t' or '\n' or '"', ..] rest
        && rest.TrimStart() is [var next, ..]
            ? next
            : null;

    public bool TrySkip(string token)
    {
        if (!IsAt(token))
            return false;
        ReadChars(token.Length);
        return true;
    }

    public void SkipWhitespaceAndComments()
    {
        while (!IsAtEnd && (IsAtComment || char.IsWhiteSpace(text[offset])))
        {
            if (IsAtComment)
                ReadWhile(c => c != '\n');
            else
                Advance();
        }
    }

    public string ReadInlineWhitespace() => ReadWhile(c => c != '\n' && char.IsWhiteSpace(c));

    public string ReadUnquoted() => ReadWhile(c => !char.IsWhiteSpace(c) && IsAllowedUnquoted(c));

    /// <summary>One segment of a path, which may contain spaces.</summary>
    public string ReadUnquotedKey() =>
        ReadWhile(c => c is not ('.' or '\n') && IsAllowedUnquoted(c) && !IsAt("+=")).TrimEnd();

    public string ReadQuoted()
    {
        var start = Position;
        if (TrySkip(TripleQuote))
        {
            var raw = ReadWhile(_ => !IsAt(TripleQuote) || IsAt(TripleQuote + '"'));
            return TrySkip(TripleQuote) ? raw : throw CreateError("unterminated \"\"\" string", start);
        }

        Advance();
        var read = new StringBuilder();
        while (!TrySkip("\""))
        {
            if (IsAtEnd || IsAt("\n"))
                throw CreateError("unterminated quoted string", start);
            read.Append(IsAt("\\") ? ReadEscape() : Advance());
        }

        return read.ToString();
    }

    public ConfigException CreateError(string message, string? position = null) =>
        new(position ?? Position, KeyForErrors.Length > 0 ? $"{KeyForErrors}: {message}" : message);

    private bool IsAllowedUnquoted(char c) => !CharsRequiringQuotes.Contains(c) && !IsAtComment;

    private char ReadEscape()
    {
        const NumberStyles hex = NumberStyles.AllowHexSpecifier;
        var start = Position;
        return ReadChars(2) switch
        {
            [_, var same and ('"' or '\\' or '/')] => same,
            @"\b" => '\b',
            @"\f" => '\f',
            @"\n" => '\n',
            @"\r" => '\r',
            @"\t" => '\t',
            @"\u" when ushort.TryParse(ReadChars(4), hex, CultureInfo.InvariantCulture, out var code) => (char)code,
            _ => throw CreateError(@"invalid escape sequence; write a backslash as \\", start),
        };
    }

    private string ReadChars(int length)
    {
        var end = offset + length;
        return ReadWhile(_ => offset < end);
    }

    private string ReadWhile(Func<char, bool> accepts)
    {
        var start = offset;
        while (!IsAtEnd && accepts(text[offset]))
            Advance();
        return text[start..offset];
    }

    private char Advance()
    {
        var c = text[offset++];
        if (c == '\n')
        {
            line = line + 1;
            lineStartOffset = offset;
        }
        return c;
    }
}
