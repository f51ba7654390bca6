using Dcron.Core.Documents;
using YamlDotNet.Core.Events;
using ScalarEvent = YamlDotNet.Core.Events.Scalar;

namespace Dcron.Core.Yaml;

/// <summary>
/// Streams parser events to JSON, so that a long file needs little memory. Only anchored nodes are retained.
/// </summary>
/// <param name="maxAliasBytes">Limits alias expansion, because nested aliases can make a short file huge. The file's
/// own content is not counted.</param>
internal sealed class YamlToJson(IParser parser, int maxAliasBytes)
{
    private const int MaxDepth = 32;

    // The memory overhead of a parsed JSON token.
    private const int MinBytesPerToken = 32;

    private readonly Dictionary<AnchorName, List<ParsingEvent>> anchors = [];
    private long expandedAliasBytes;

    /// <exception cref="YamlException"/>
    public List<JsonElement> ReadDocuments()
    {
        var documents = new List<JsonElement>();
        var source = new Source(ReadNextEvent, IsAliasExpansion: false);
        while (source.Next() is not StreamEnd)
        {
            if (parser.Current is not DocumentStart)
                continue;
            anchors.Clear();
            var buffer = new ArrayBufferWriter<byte>(4096);
            using (var json = new Utf8JsonWriter(buffer, JobDocument.WriterOptions))
                WriteNodeOrAlias(json, source.Next(), source, 0, YamlNodeContext.Other);
            documents.Add(JsonElement.Parse(buffer.WrittenSpan));
        }

        return documents;
    }

    private ParsingEvent ReadNextEvent()
    {
        var after = parser.Current?.End ?? Mark.Empty;
        try
        {
            return parser.MoveNext() ? parser.Current! : throw new YamlException("unexpected end of input");
        }
        // For some syntax errors, the library throws internal exceptions without a position.
        catch (Exception e)
            when (e is InvalidOperationException or ArgumentException or FormatException or OverflowException)
        {
            const string message =
                "invalid YAML after this point; check for an unclosed bracket or an invalid tag or escape sequence";
            throw new YamlException(after, after, message, e);
        }
    }

    private void WriteNodeOrAlias(
        Utf8JsonWriter json,
        ParsingEvent begin,
        Source source,
        int depth,
        YamlNodeContext place
    )
    {
        if (begin is AnchorAlias alias)
        {
            if (!anchors.TryGetValue(alias.Value, out var events))
                throw CreateError(
                    alias,
                    "the alias does not refer to a complete, previously defined anchor; quote a value that starts with *"
                );
            var copy = new Source(CreateEventReader(events), IsAliasExpansion: true);
            WriteNodeOrAlias(json, copy.Next(), copy, depth, place);
        }
        else if (begin is NodeEvent { Anchor.IsEmpty: false } node && !source.IsAliasExpansion)
        {
            var events = ReadNodeEvents(node, source);
            var content = new Source(CreateEventReader(events, from: 1), IsAliasExpansion: false);
            WriteNode(json, node, content, depth, place);
            anchors[node.Anchor] = events;
        }
        else
        {
            WriteNode(json, begin, source, depth, place);
        }
    }

    private void WriteNode(Utf8JsonWriter json, ParsingEvent begin, Source source, int depth, YamlNodeContext place)
    {
        if (depth > MaxDepth)
            throw CreateError(begin, "the nesting is too deep");
        CountAliasBytes(begin, source);
        if (begin is NodeEvent { Tag.IsEmpty: false } and not ScalarEvent)
            throw CreateError(begin, "this tag is not supported; remove it");
        switch (begin)
        {
            case ScalarEvent scalar:
                YamlScalar.Write(json, scalar, place);
                break;
            case SequenceStart:
                json.WriteStartArray();
                var ofItems = place == YamlNodeContext.InputList ? YamlNodeContext.InputItem : YamlNodeContext.Other;
                for (var next = source.Next(); next is not SequenceEnd; next = source.Next())
                    WriteNodeOrAlias(json, next, source, depth + 1, ofItems);
                json.WriteEndArray();
                break;
            case MappingStart when place == YamlNodeContext.InputItem:
                var events = ReadNodeEvents(begin, source);
                var members = source with { Next = CreateEventReader(events, from: 1) };
                WriteMapping(json, members, depth, ClassifyInputDefault(events));
                break;
            case MappingStart:
                WriteMapping(json, source, depth, YamlNodeContext.Other);
                break;
            default:
                throw CreateError(begin, "this value cannot be represented in JSON");
        }
    }

    private void WriteMapping(Utf8JsonWriter json, Source source, int depth, YamlNodeContext ofDefault)
    {
        var names = new HashSet<string>();
        json.WriteStartObject();
        for (var key = source.Next(); key is not MappingEnd; key = source.Next())
        {
            if (key is not ScalarEvent name)
                throw CreateError(key, "a key must be a string");
            if (!names.Add(name.Value))
                throw CreateError(key, $"duplicate key {name.Value}");
            CountAliasBytes(name, source);
            json.WritePropertyName(name.Value);
            var place = name.Value switch
            {
                "inputs" => YamlNodeContext.InputList,
                "default" => ofDefault,
                _ => YamlNodeContext.Other,
            };
            WriteNodeOrAlias(json, source.Next(), source, depth + 1, place);
        }

        json.WriteEndObject();
    }

    // An input's kind may follow its default, so look ahead.
    private YamlNodeContext ClassifyInputDefault(List<ParsingEvent> input)
    {
        var members = new Source(CreateEventReader(input, from: 1), IsAliasExpansion: false);
        for (var key = members.Next(); key is ScalarEvent name; key = members.Next())
        {
            var value = ReadNodeEvents(members.Next(), members)[0];
            if (name.Value != "kind")
                continue;
            var kind = (value is AnchorAlias alias ? anchors.GetValueOrDefault(alias.Value)?[0] : value) as ScalarEvent;
            return kind?.Value switch
            {
                "number" => YamlNodeContext.NumberInputDefault,
                "boolean" => YamlNodeContext.Other,
                _ => YamlNodeContext.TextInputDefault,
            };
        }

        return YamlNodeContext.TextInputDefault;
    }

    private void CountAliasBytes(ParsingEvent token, Source source)
    {
        if (!source.IsAliasExpansion)
            return;
        var bytes = token is ScalarEvent scalar ? Encoding.UTF8.GetByteCount(scalar.Value) : 0;
        expandedAliasBytes += Math.Max(MinBytesPerToken, bytes);
        if (expandedAliasBytes > maxAliasBytes)
            throw CreateError(token, "alias expansion exceeds the size limit");
    }

    private static List<ParsingEvent> ReadNodeEvents(ParsingEvent begin, Source source)
    {
        var events = new List<ParsingEvent> { begin };
        for (var open = begin.NestingIncrease; open > 0; open += events[^1].NestingIncrease)
        {
            if (open > MaxDepth + 1)
                throw CreateError(events[^1], "the nesting is too deep");
            events.Add(source.Next());
        }

        return events;
    }

    private static Func<ParsingEvent> CreateEventReader(List<ParsingEvent> events, int from = 0)
    {
        var at = from;
        return () => at < events.Count ? events[at++] : throw CreateError(events[^1], "unexpected end of input");
    }

    private static YamlException CreateError(ParsingEvent at, string message) => new(at.Start, at.End, message);

    private sealed record Source(Func<ParsingEvent> Next, bool IsAliasExpansion);
}
