using YamlDotNet.Core.Events;

namespace Dcron.Core.Yaml;

/// <summary>Writes JSON as readable YAML, with quotes only where a parser needs them, and multi-line strings as literal
/// blocks. <see cref="YamlDocuments"/> reads it back unchanged.</summary>
public static class YamlWriter
{
    private static readonly EmitterSettings Settings = new(
        bestIndent: 2,
        bestWidth: int.MaxValue,
        isCanonical: false,
        maxSimpleKeyLength: 1024,
        indentSequences: true
    );

    public static string Write(JsonElement root)
    {
        using var text = new StringWriter(CultureInfo.InvariantCulture) { NewLine = "\n" };
        Write(text, root);
        return text.ToString();
    }

    public static void Write(TextWriter output, JsonElement root)
    {
        var yaml = BeginDocument(output);
        Write(yaml, root);
        EndDocument(yaml);
    }

    /// <summary>Writes the items as they arrive, so that a long list is not buffered.</summary>
    public static async Task WriteListAsync(TextWriter output, IAsyncEnumerable<JsonElement> items)
    {
        var yaml = BeginDocument(output);
        yaml.Emit(new SequenceStart(AnchorName.Empty, TagName.Empty, isImplicit: true, SequenceStyle.Block));
        await foreach (var item in items)
            Write(yaml, item);
        yaml.Emit(new SequenceEnd());
        EndDocument(yaml);
    }

    private static Emitter BeginDocument(TextWriter output)
    {
        // By default, the emitter replaces the writer's line ending with the platform's.
        var yaml = new Emitter(output, Settings.WithNewLine(output.NewLine));
        yaml.Emit(new StreamStart());
        yaml.Emit(new DocumentStart(null, null, isImplicit: true));
        return yaml;
    }

    private static void EndDocument(Emitter yaml)
    {
        yaml.Emit(new DocumentEnd(isImplicit: true));
        yaml.Emit(new StreamEnd());
    }

    private static void Write(Emitter yaml, JsonElement json)
    {
        switch (json.ValueKind)
        {
            case JsonValueKind.Object:
                yaml.Emit(new MappingStart());
                foreach (var member in json.EnumerateObject())
                {
                    WriteText(yaml, member.Name, isKey: true);
                    Write(yaml, member.Value);
                }

                yaml.Emit(new MappingEnd());
                break;
            case JsonValueKind.Array:
                yaml.Emit(new SequenceStart(AnchorName.Empty, TagName.Empty, isImplicit: true, SequenceStyle.Any));
                foreach (var item in json.EnumerateArray())
                    Write(yaml, item);
                yaml.Emit(new SequenceEnd());
                break;
            case JsonValueKind.String:
                WriteText(yaml, json.GetString()!, isKey: false);
                break;
            default:
                WriteScalar(yaml, json.GetRawText(), ScalarStyle.Plain);
                break;
        }
    }

    private static void WriteText(Emitter yaml, string text, bool isKey)
    {
        var style = ScalarStyle.Plain;
        if (!isKey && CanUseLiteralBlock(text))
            style = ScalarStyle.Literal;
        else if (YamlScalar.NeedsQuotes(text) || text.Any(char.IsControl))
            style = ScalarStyle.DoubleQuoted;
        WriteScalar(yaml, text, style);
    }

    private static void WriteScalar(Emitter yaml, string text, ScalarStyle style) =>
        yaml.Emit(
            new YamlDotNet.Core.Events.Scalar(
                AnchorName.Empty,
                TagName.Empty,
                text,
                style,
                isPlainImplicit: true,
                isQuotedImplicit: true
            )
        );

    // Text that would not survive a round trip as a literal block is quoted instead.
    private static bool CanUseLiteralBlock(string text)
    {
        if (!text.Contains('\n', StringComparison.Ordinal) || char.IsWhiteSpace(text[0]))
            return false;
        var hasTrailingSpace = text.Contains(" \n", StringComparison.Ordinal) || text.EndsWith(' ');
        return !hasTrailingSpace && !text.Any(NeedsEscape);

        static bool NeedsEscape(char c) =>
            (char.IsControl(c) && c != '\n')
            || c is '\u0085' or '\u2028' or '\u2029' or '\uFEFF'
            || char.IsSurrogate(c);
    }
}
