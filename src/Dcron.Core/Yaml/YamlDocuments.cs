namespace Dcron.Core.Yaml;

/// <summary>Converts YAML to JSON by the YAML 1.2 core schema, so <c>on</c>, <c>yes</c> and dates are strings. Anchors
/// and aliases are resolved. Anything that JSON cannot represent is an error with a line number.</summary>
public static class YamlDocuments
{
    /// <summary>The default limit on bytes added by alias expansion, for a file with many documents.</summary>
    private const int DefaultMaxAliasBytes = 64 << 20;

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
        try
        {
            return new YamlToJson(new Parser(new StringReader(text)), maxCopiedBytes).ReadDocuments();
        }
        catch (YamlException e)
        {
            throw new UnreadableYamlException((int)e.Start.Line, (int)e.Start.Column, DescribeError(e, text));
        }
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
}

/// <param name="reason">The error, without a trailing period.</param>
public sealed class UnreadableYamlException(int line, int column, string reason)
    : Exception($"line {line}, column {column}: {reason}")
{
    public int Line => line;
}
