using YamlDotNet.Core.Events;

namespace Dcron.Core.Yaml;

/// <summary>The line number of each field in a valid JSON or YAML file of documents. Each item of a top-level list is a
/// document.</summary>
public sealed class FieldLines
{
    private readonly List<Dictionary<string, int>> fieldLinesByDocument = [];
    private readonly Stack<Container> openContainers = new();

    private FieldLines() { }

    public static FieldLines FromJson(string text)
    {
        var lines = new FieldLines();
        var bytes = Encoding.UTF8.GetBytes(text);
        var reader = new Utf8JsonReader(bytes, new JsonReaderOptions { AllowMultipleValues = true });
        for (var (line, counted) = (1, 0); reader.Read(); counted = (int)reader.TokenStartIndex)
        {
            line += bytes.AsSpan(counted..(int)reader.TokenStartIndex).Count((byte)'\n');
            switch (reader.TokenType)
            {
                case JsonTokenType.StartObject or JsonTokenType.StartArray:
                    lines.BeginContainer(line, isList: reader.TokenType == JsonTokenType.StartArray);
                    break;
                case JsonTokenType.EndObject or JsonTokenType.EndArray:
                    lines.openContainers.Pop();
                    break;
                case JsonTokenType.Null when lines.openContainers.Count == 0:
                    break;
                default:
                    lines.RecordKeyOrValue(line, Encoding.UTF8.GetString(reader.ValueSpan));
                    break;
            }
        }

        return lines;
    }

    public static FieldLines FromYaml(string text)
    {
        var lines = new FieldLines();
        var parser = new Parser(new StringReader(text));
        while (parser.MoveNext())
        {
            var line = (int)parser.Current!.Start.Line;
            switch (parser.Current)
            {
                case MappingStart or SequenceStart:
                    lines.BeginContainer(line, isList: parser.Current is SequenceStart);
                    break;
                case MappingEnd or SequenceEnd:
                    lines.openContainers.Pop();
                    break;
                case Scalar { Value: "" or "~" or "null" } when lines.openContainers.Count == 0:
                    break;
                case Scalar or AnchorAlias:
                    lines.RecordKeyOrValue(line, (parser.Current as Scalar)?.Value ?? "");
                    break;
            }
        }

        return lines;
    }

    /// <summary>The field's line. For a missing field, the line of its nearest existing parent.</summary>
    /// <param name="document">The zero-based index of the document.</param>
    /// <param name="field">As in <see cref="Problem.Field"/>.</param>
    public int GetLineNumber(int document, string field)
    {
        if (document >= fieldLinesByDocument.Count)
            return 1;
        while (!fieldLinesByDocument[document].ContainsKey(field))
            field = field[..Math.Max(0, field.LastIndexOfAny(['.', '[']))];
        return fieldLinesByDocument[document][field];
    }

    private void BeginContainer(int line, bool isList) =>
        openContainers.Push(new(isList && openContainers.Count == 0 ? null : RecordKeyOrValue(line, ""), isList));

    /// <summary>Records a key or a value, and returns its path.</summary>
    private string RecordKeyOrValue(int line, string text)
    {
        if (!openContainers.TryPeek(out var parent) || parent.Path is null)
        {
            fieldLinesByDocument.Add(new() { [""] = line });
            return "";
        }

        var isKey = !parent.IsList && parent.TokenCount % 2 == 0;
        if (parent.IsList)
            parent.CurrentChildPath = $"{parent.Path}[{parent.TokenCount}]";
        else if (isKey)
            parent.CurrentChildPath = parent.Path.Length == 0 ? text : $"{parent.Path}.{text}";
        parent.TokenCount++;
        fieldLinesByDocument[^1].TryAdd(parent.CurrentChildPath, line);
        return parent.CurrentChildPath;
    }

    /// <param name="Path">Null for a top-level list of documents.</param>
    private sealed record Container(string? Path, bool IsList)
    {
        public int TokenCount { get; set; }

        public string CurrentChildPath { get; set; } = "";
    }
}
