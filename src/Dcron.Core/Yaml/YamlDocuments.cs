namespace Dcron.Core.Yaml;

/// <summary>Converts YAML to JSON by the YAML 1.2 core schema, so <c>on</c>, <c>yes</c> and dates are strings. Anchors
/// and aliases are resolved. Anything that JSON cannot represent is an error with a line number.</summary>
public static class YamlDocuments
{
    /// <summary>The default limit on bytes added by alias expansion, for a file with many documents.</summary>
    private const int DefaultMaxAliasBytes = 64 << 20;

    /// <summary>Each line that may explain an error costs two more passes over the text.</summary>
    private const int MaxSuspectLines = 3;

    /// <param name="maxCopiedBytes">The maximum number of bytes that alias expansion may add.</param>
    /// <exception cref="UnreadableYamlException">The text is invalid YAML, or JSON cannot represent it.</exception>
    public static List<JsonElement> Parse(string text, int maxCopiedBytes = DefaultMaxAliasBytes)
    {
        // YAML forbids NUL, and the library may treat it as the end of the text.
        if (text.IndexOf('\0', StringComparison.Ordinal) is >= 0 and var at)
            throw new UnreadableYamlException(
                text.AsSpan(0, at).Count('\n') + 1,
                at - text.AsSpan(0, at).LastIndexOf('\n'),
                "unexpected NUL character"
            );
        if (TryRead(text, maxCopiedBytes, out var documents) is not { } failure)
            return documents;
        var error = failure.Error;
        throw FindWhitespaceError(text, maxCopiedBytes, failure)
            ?? new UnreadableYamlException((int)error.Start.Line, (int)error.Start.Column, DescribeError(error, text));
    }

    private static ParseFailure? TryRead(string text, int maxCopiedBytes, out List<JsonElement> documents)
    {
        var scanner = new Scanner(new StringReader(text));
        try
        {
            documents = new YamlToJson(new Parser(scanner), maxCopiedBytes).ReadDocuments();
            return null;
        }
        catch (YamlException e)
        {
            documents = [];
            return new(e, (int)scanner.CurrentPosition.Line);
        }
    }

    // The library reports wrong whitespace at another line, often the first. The same characters are valid in strings,
    // so one is blamed only if parsing gets further without it.
    private static UnreadableYamlException? FindWhitespaceError(string text, int maxCopiedBytes, ParseFailure failure)
    {
        if (failure.Error is not (SyntaxErrorException or SemanticErrorException))
            return null;
        var lines = text.Split('\n');
        var suspects = lines.Take(failure.ReachedLine).Index().Where(line => FindWrongWhitespace(line.Item) >= 0);
        foreach (var (index, line) in suspects.TakeLast(MaxSuspectLines))
        {
            var plain = string.Concat(line.Select(c => c == '\t' || UnusualSpaces.Includes(c) ? ' ' : c));
            var at = FindWrongWhitespace(line);
            var isIndentation = plain.AsSpan(0, at).IsWhiteSpace();
            // Removing the indentation of a valid line also changes the error, so that must repair the whole text.
            if (!IsProgress(ReadWith(index, plain)) && !(isIndentation && ReadWith(index, plain.TrimStart()) is null))
                continue;
            var what = UnusualSpaces.DescribeFirst(line.Substring(at, 1)) ?? "a tab; indent with spaces";
            return new(index + 1, at + 1, $"found {what}");
        }

        return null;

        ParseFailure? ReadWith(int index, string replacement)
        {
            string[] repaired = [.. lines];
            repaired[index] = replacement;
            return TryRead(string.Join('\n', repaired), maxCopiedBytes, out _);
        }

        bool IsProgress(ParseFailure? next) =>
            next is null
            || next.ReachedLine > failure.ReachedLine
            || (next.ReachedLine == failure.ReachedLine && next.Error.Message != failure.Error.Message);
    }

    private static int FindWrongWhitespace(string line)
    {
        var indentation = line.Length - line.AsSpan().TrimStart(" \t-").Length;
        for (var i = 0; i < line.Length; i++)
            if ((line[i] == '\t' && i < indentation) || UnusualSpaces.Includes(line[i]))
                return i;
        return -1;
    }

    // Adds a hint for an unquoted schedule, whose leading * or @ is reserved in YAML.
    private static string DescribeError(YamlException e, string text)
    {
        var message = e.Message.ReplaceLineEndings(" ").TrimEnd('.', ' ');
        var line = text.Split('\n').ElementAtOrDefault((int)e.Start.Line - 1)?.Trim() ?? "";
        var value = line[(line.IndexOf(':') + 1)..].TrimStart();
        return value.StartsWith('*')
                ? $"{message}. A value that begins with * must be quoted, as in schedule: \"* * * * *\""
            : value.StartsWith('@')
                ? $"{message}. A value that begins with @ must be quoted, as in schedule: \"@daily\""
            : message;
    }

    private sealed record ParseFailure(YamlException Error, int ReachedLine);
}

/// <param name="reason">The error, without a trailing period.</param>
public sealed class UnreadableYamlException(int line, int column, string reason)
    : Exception($"line {line}, column {column}: {reason}")
{
    public int Line => line;
}
