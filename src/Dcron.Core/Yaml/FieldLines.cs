using System.Text;
using System.Text.Json;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Dcron.Core.Yaml;

/// <summary>
/// The line number of each field in a valid JSON or YAML file of documents. Each item of a top-level list is a
/// document.
/// </summary>
public sealed class FieldLines
{
    private readonly List<Dictionary<string, int>> documents = [];
    private readonly Stack<Container> open = new();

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
                    lines.Open(line, isList: reader.TokenType == JsonTokenType.StartArray);
                    break;
                case JsonTokenType.EndObject or JsonTokenType.EndArray:
                    lines.open.Pop();
                    break;
                case JsonTokenType.Null when lines.open.Count == 0:
                    break;
                default:
                    lines.Add(line, Encoding.UTF8.GetString(reader.ValueSpan));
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
                    lines.Open(line, isList: parser.Current is SequenceStart);
                    break;
                case MappingEnd or SequenceEnd:
                    lines.open.Pop();
                    break;
                case Scalar { Value: "" or "~" or "null" } when lines.open.Count == 0:
                    break;
                case Scalar or AnchorAlias:
                    lines.Add(line, (parser.Current as Scalar)?.Value ?? "");
                    break;
            }
        }

        return lines;
    }

    /// <summary>The field's line. For a missing field, the line of its nearest existing parent.</summary>
    /// <param name="document">The zero-based index of the document.</param>
    /// <param name="field">As in <see cref="Problem.Field"/>.</param>
    public int LineOf(int document, string field)
    {
        if (document >= documents.Count)
            return 1;
        while (!documents[document].ContainsKey(field))
            field = field[..Math.Max(0, field.LastIndexOfAny(['.', '[']))];
        return documents[document][field];
    }

    private void Open(int line, bool isList) =>
        open.Push(new Container(isList && open.Count == 0 ? null : Add(line, ""), isList));

    /// <summary>Records a key or a value, and returns its path.</summary>
    private string Add(int line, string text)
    {
        if (!open.TryPeek(out var parent) || parent.Path is null)
        {
            documents.Add(new() { [""] = line });
            return "";
        }

        var isKey = !parent.IsList && parent.Count % 2 == 0;
        if (parent.IsList)
            parent.Current = $"{parent.Path}[{parent.Count}]";
        else if (isKey)
            parent.Current = parent.Path.Length == 0 ? text : $"{parent.Path}.{text}";
        parent.Count++;
        documents[^1].TryAdd(parent.Current, line);
        return parent.Current;
    }

    /// <param name="Path">Null for a top-level list of documents.</param>
    private sealed record Container(string? Path, bool IsList)
    {
        public int Count { get; set; }

        public string Current { get; set; } = "";
    }
}
