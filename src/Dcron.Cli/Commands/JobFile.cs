using Dcron.Cli.Primitives;
using Dcron.Core.Yaml;

namespace Dcron.Cli.Commands;

/// <summary>Parses job or calendar documents from JSON or YAML: one document, a sequence, or arrays.</summary>
internal static class JobFile
{
    private static readonly JsonReaderOptions MultipleValuesReaderOptions = new() { AllowMultipleValues = true };

    public sealed record Document(string Location, JsonElement Json);

    /// <exception cref="Failure">The text is neither JSON nor YAML, or contains no document.</exception>
    public static IReadOnlyList<Document> Parse(string text, string name, string documentKind = "job document")
    {
        // The YAML parser accepts most JSON, but the JSON parser gives better error messages.
        var roots = IsJson(text, name) ? ParseJson(text, name) : ParseYaml(text, name);
        var documents = roots.SelectMany(ExpandToDocuments).ToList();
        if (documents.Count == 0)
            throw Failure.CreateUsageError($"{name} contains no {documentKind}.");
        if (documents is [var only])
            return [new Document(name, only)];
        return [.. documents.Select((json, i) => new Document($"{name}, document {i + 1}", json))];
    }

    public static bool IsJson(string text, string name) =>
        Path.GetExtension(name).ToLowerInvariant() switch
        {
            ".json" => true,
            ".yaml" or ".yml" => false,
            _ => text.AsSpan().TrimStart() is ['{' or '[', ..],
        };

    private static List<JsonElement> ParseJson(string text, string name)
    {
        var values = new List<JsonElement>();
        try
        {
            var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(text), MultipleValuesReaderOptions);
            while (reader.Read())
                values.Add(JsonElement.ParseValue(ref reader));
            return values;
        }
        catch (JsonException e)
        {
            var message = e.Message.Split(" LineNumber:")[0].TrimEnd('.');
            var line = (int?)e.LineNumber + 1;
            var error = $"{name} is not valid JSON: line {line}, column {e.BytePositionInLine + 1}: {message}.";
            throw new Failure(ExitCode.UsageError, error, []) { LineNumber = line };
        }
    }

    private static List<JsonElement> ParseYaml(string text, string name)
    {
        try
        {
            return YamlDocuments.Parse(text);
        }
        catch (UnreadableYamlException e)
        {
            var error = $"{name} is not valid YAML: {e.Message}.";
            throw new Failure(ExitCode.UsageError, error, []) { LineNumber = e.Line };
        }
    }

    private static IEnumerable<JsonElement> ExpandToDocuments(JsonElement root) =>
        root.ValueKind switch
        {
            JsonValueKind.Array => root.EnumerateArray(),
            JsonValueKind.Null => [],
            _ => [root],
        };
}
