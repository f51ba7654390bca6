using System.Buffers;
using System.Globalization;
using System.Text;

namespace Dcron.Node.Hocon;

/// <summary>
/// Reads the tokens of a HOCON text and tracks its position. An error gives the position and never the text, which may
/// hold a credential.
/// </summary>
internal sealed class HoconScanner(string text, string file)
{
    private const string TripleQuote = "\"\"\"";

    private static readonly SearchValues<char> NeedQuotes = SearchValues.Create("$\"{}[]:=,#`^?!@*&\\");

    private int at;
    private int line = 1;
    private int lineStart;

    public int Line => line;

    public string Position => $"{file}, line {line}, column {at - lineStart + 1}";

    public bool IsAtEnd => at >= text.Length;

    /// <summary>Empty if there is none.</summary>
    public string Key { get; set; } = "";

    public bool IsAtComment => IsAt("#") || IsAt("//");

    public bool IsAt(string token) => text.AsSpan(at).StartsWith(token, StringComparison.Ordinal);

    /// <summary>
    /// If <paramref name="word"/> is next and is followed by white space or a quote, returns the first non-space
    /// character after it. Otherwise null.
    /// </summary>
    public char? PeekAfterWord(string word) =>
        IsAt(word)
        && text.AsSpan(at + word.Length) is [' ' or '\t' or '\n' or '"', ..] rest
        && rest.TrimStart() is [var next, ..]
            ? next
            : null;

    public bool Skip(string token)
    {
        if (!IsAt(token))
            return false;
        Read(token.Length);
        return true;
    }

    public void SkipBlank()
    {
        while (!IsAtEnd && (IsAtComment || char.IsWhiteSpace(text[at])))
        {
            if (IsAtComment)
                ReadWhile(c => c != '\n');
            else
                Advance();
        }
    }

    public string ReadSpace() => ReadWhile(c => c != '\n' && char.IsWhiteSpace(c));

    public string ReadUnquoted() => ReadWhile(c => !char.IsWhiteSpace(c) && IsUnquoted(c));

    /// <summary>One segment of a path, which may contain spaces.</summary>
    public string ReadUnquotedKey() => ReadWhile(c => c is not ('.' or '\n') && IsUnquoted(c) && !IsAt("+=")).TrimEnd();

    public string ReadQuoted()
    {
        var start = Position;
        if (Skip(TripleQuote))
        {
            var raw = ReadWhile(_ => !IsAt(TripleQuote) || IsAt(TripleQuote + '"'));
            return Skip(TripleQuote) ? raw : throw Error("unterminated \"\"\" string", start);
        }

        Advance();
        var read = new StringBuilder();
        while (!Skip("\""))
        {
            if (IsAtEnd || IsAt("\n"))
                throw Error("unterminated quoted string", start);
            read.Append(IsAt("\\") ? ReadEscape() : Advance());
        }

        return read.ToString();
    }

    public ConfigException Error(string message, string? position = null) =>
        new(position ?? Position, Key.Length > 0 ? $"{Key}: {message}" : message);

    private bool IsUnquoted(char c) => !NeedQuotes.Contains(c) && !IsAtComment;

    private char ReadEscape()
    {
        var from = line;
        var column = at - lineStart + 1;
        return Read(2) switch
        {
            [_, var same and ('"' or '\\' or '/')] => same,
            @"\b" => '\b',
            @"\f" => '\f',
            @"\n" => '\n',
            @"\r" => '\r',
            @"\t" => '\t',
            @"\u"
                when ushort.TryParse(
                    Read(4),
                    NumberStyles.AllowHexSpecifier,
                    CultureInfo.InvariantCulture,
                    out var code
                ) => (char)code,
            _ => throw Error(
                @"invalid escape sequence; write a backslash as \\",
                $"{file}, line {from}, column {column}"
            ),
        };
    }

    private string Read(int length)
    {
        var end = at + length;
        return ReadWhile(_ => at < end);
    }

    private string ReadWhile(Func<char, bool> accepts)
    {
        var start = at;
        while (!IsAtEnd && accepts(text[at]))
            Advance();
        return text[start..at];
    }

    private char Advance()
    {
        var c = text[at++];
        if (c == '\n')
        {
            line = line + 1;
            lineStart = at;
        }
        return c;
    }
}
