using System.Text.Json;
using YamlDotNet.Core;

namespace Dcron.Core.Yaml;

/// <summary>
/// Turns YAML into JSON by the core schema of YAML 1.2: <c>on</c>, <c>yes</c> and dates are text. Anchors and aliases are resolved. What
/// JSON cannot say is an error, with its line.
/// </summary>
public static class YamlDocuments
{
    /// <summary>What aliases may add to a file with many documents.</summary>
    private const int MaxCopiedInFile = 64 << 20;

    /// <param name="maxCopiedBytes">What aliases may add to the text.</param>
    /// <exception cref="UnreadableYamlException">It is no YAML, or has no JSON form.</exception>
    public static List<JsonElement> Parse(string text, int maxCopiedBytes = MaxCopiedInFile)
    {
        // YAML forbids it, and the library can take it for the end of the text.
        if (text.IndexOf('\0', StringComparison.Ordinal) is >= 0 and var at)
            throw new UnreadableYamlException(text.AsSpan(0, at).Count('\n') + 1, at - text.AsSpan(0, at).LastIndexOf('\n'), "unexpected NUL character");
        try
        {
            return new YamlToJson(new Parser(new StringReader(text)), maxCopiedBytes).ReadAll();
        }
        catch (YamlException e)
        {
            throw new UnreadableYamlException((int)e.Start.Line, (int)e.Start.Column, Why(e, text));
        }
    }

    // The two ways in which a schedule that was not quoted is misread, by the character that YAML keeps for itself.
    private static string Why(YamlException e, string text)
    {
        var message = e.Message.ReplaceLineEndings(" ").TrimEnd('.', ' ');
        var line = text.Split('\n').ElementAtOrDefault((int)e.Start.Line - 1)?.Trim() ?? "";
        var value = line[(line.IndexOf(':') + 1)..].TrimStart();
        return value.StartsWith('*') ? $"{message}. A value that begins with * must be quoted, as in schedule: \"* * * * *\""
            : value.StartsWith('@') ? $"{message}. A value that begins with @ must be quoted, as in schedule: \"@daily\""
            : message;
    }
}

/// <param name="why">Without a full stop.</param>
public sealed class UnreadableYamlException(int line, int column, string why) : Exception($"line {line}, column {column}: {why}")
{
    public int Line => line;
}
