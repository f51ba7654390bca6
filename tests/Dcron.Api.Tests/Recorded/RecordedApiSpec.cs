using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dcron.Api.Tests.Description;

namespace Dcron.Api.Tests.Recorded;

/// <summary>Compares responses byte for byte, and the OpenAPI schemas, with the recordings in this folder. In a
/// recording, <c>&gt;</c> starts a request and <c>&lt;</c> a line of its response. Before a request, <c>+</c> adds a
/// header and <c>~</c> names members whose text is not compared.</summary>
public sealed class RecordedApiSpec : ApiSpec
{
    private const string RecordingsDirectory = "tests/Dcron.Api.Tests/Recorded";

    [Fact]
    public Task Minimal_responses_match_the_recording()
    {
        ApiWorld.Reset(Client);
        return ReplayAsync("minimal.txt");
    }

    [Fact]
    public Task Responses_with_every_optional_member_match_the_recording()
    {
        RichCluster.Fill(Client);
        return ReplayAsync("rich.txt");
    }

    [Fact]
    public void Every_operation_that_returns_JSON_has_a_recorded_success()
    {
        var lines = ReadRecording("minimal.txt").Concat(ReadRecording("rich.txt")).ToList();
        var succeeded = lines
            .Where((_, i) => lines.ElementAtOrDefault(i + 1) is ['<', ' ', '2', ..])
            .Select(line => line.Split(' ', '?'))
            .Where(words => words[0] == ">")
            .ToList();

        var missing = Host
            .Contract.Operations.Where(operation =>
                operation.Node["responses"]!.ToJsonString().Contains("\"application/json\"", StringComparison.Ordinal)
            )
            .Where(operation => !succeeded.Exists(words => words[1] == operation.Method && operation.Matches(words[2])))
            .ToList();

        Assert.True(
            missing.Count == 0,
            $"Add a line '> METHOD PATH [BODY]' to {RecordingsDirectory}/minimal.txt, and then its recorded response, for: {string.Join(", ", missing)}"
        );
    }

    [Fact]
    public void Schemas_match_the_recording()
    {
        var schemas = Host.Contract.Document["components"]!["schemas"]!
            .AsObject()
            .OrderBy(schema => schema.Key, StringComparer.Ordinal);

        AssertMatchesRecording(
            "schemas.txt",
            [
                .. schemas.Select(schema =>
                    IsJobDocument(schema.Key) ? schema.Key : $"{schema.Key} = {FormatSchema(schema.Value!)}"
                ),
            ]
        );
    }

    // DocumentSchemaSpec checks these schemas against the parser, so a new job field needs no edit here.
    private static bool IsJobDocument(string name) =>
        name is "JobDocument" or "PreviewRequest" or "ConnectorTls" || name.EndsWith("Work", StringComparison.Ordinal);

    // Renders the validation keywords of a schema. A question mark denotes an optional member.
    private static string FormatSchema(JsonNode node)
    {
        if (node is not JsonObject schema)
            return node.ToJsonString();
        var required = schema["required"]?.AsArray().Select(name => (string)name!).ToList() ?? [];
        var members = schema["properties"]?.AsObject() ?? [];
        var parts = schema
            .OrderBy(keyword => keyword.Key != "type")
            .ThenBy(keyword => keyword.Key, StringComparer.Ordinal)
            .Select(part =>
                part.Key switch
                {
                    "description" or "examples" => "",
                    "$ref" => ((string)part.Value!).Split('/')[^1] is var name and not "Names"
                        ? name
                        : "array of string",
                    "type" when schema.ContainsKey("enum") => "",
                    "type" => part.Value is JsonArray types ? string.Join('|', types) : (string)part.Value!,
                    "enum" => $"({string.Join('|', part.Value!.AsArray())})",
                    "items" or "additionalProperties" => $"of {FormatSchema(part.Value!)}",
                    "allOf" or "anyOf" or "oneOf" =>
                        $"{part.Key}({string.Join(", ", part.Value!.AsArray().Select(one => FormatSchema(one!)))})",
                    "properties" => "{"
                        + string.Join(
                            ", ",
                            members
                                .OrderBy(member => member.Key, StringComparer.Ordinal)
                                .Select(member =>
                                    $"{member.Key}{(required.Contains(member.Key) ? "" : "?")}: {FormatSchema(member.Value!)}"
                                )
                        )
                        + "}",
                    "required" => string.Join(
                        ' ',
                        required.Where(name => !members.ContainsKey(name)).Select(name => $"requires {name}")
                    ),
                    _ => $"{part.Key}={part.Value}",
                }
            );
        return string.Join(' ', parts.Where(part => part.Length > 0));
    }

    private async Task ReplayAsync(string file)
    {
        var actual = new List<string>();
        var options = new List<string>();
        foreach (var line in ReadRecording(file).Where(line => !line.StartsWith('<')))
        {
            actual.Add(line);
            if (line is ['+' or '~', ..])
                options.Add(line);
            if (line is not ['>', ..])
                continue;
            actual.AddRange(
                (await SendAsync(line.Split(' ', 4), options))
                    .TrimEnd('\n')
                    .Split('\n')
                    .Select(text => $"< {text}".TrimEnd())
            );
            options.Clear();
        }

        AssertMatchesRecording(file, actual);
    }

    private async Task<string> SendAsync(string[] request, List<string> options)
    {
        var headers = options
            .Where(line => line[0] == '+')
            .Select(line => line[2..].Split(": "))
            .ToDictionary(header => header[0], header => header[1]);
        var type = headers.Remove("Content-Type", out var given) ? given : "application/json";
        var body = request is [_, _, _, var text]
            ? ApiHost.Json(Encoding.UTF8.GetBytes(text.Replace("<CRLF>", "\r\n", StringComparison.Ordinal)), type)
            : null;
        var answer = await Host.SendAsync(HttpMethod.Parse(request[1]), request[2], body, message =>
        {
            foreach (var (name, value) in headers)
                message.Headers.Add(name, value);
        });

        var masked = options
            .Where(line => line[0] == '~')
            .SelectMany(line => line[2..].Split(' '))
            .Aggregate(answer.Text, Mask);
        return $"{answer.Status} {answer.ContentType} {masked}";
    }

    private static string Mask(string json, string member) =>
        Regex.Replace(json, $@"""{member}"":""(\\.|[^""\\])+""", $@"""{member}"":""*""", RegexOptions.NonBacktracking);

    private static string[] ReadRecording(string file) =>
        File.ReadAllLines(Repository.PathOf($"{RecordingsDirectory}/{file}"));

    private static void AssertMatchesRecording(string file, List<string> actual)
    {
        var recorded = ReadRecording(file);
        if (recorded.SequenceEqual(actual))
            return;
        var path = Path.Combine(AppContext.BaseDirectory, "actual-" + file);
        File.WriteAllText(path, string.Join('\n', actual) + "\n");
        var line = recorded.TakeWhile((text, i) => text == actual.ElementAtOrDefault(i)).Count();
        Assert.Fail(
            $"""
            Line {line
                + 1} differs. If the change is intended and breaks no client, copy {path} to {RecordingsDirectory}/{file}.
            recorded: {recorded.ElementAtOrDefault(line)}
            actual:   {actual.ElementAtOrDefault(line)}
            """
        );
    }
}
