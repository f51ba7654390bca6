using System.Text.Json;
using Dcron.Cli.Api;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Pbm;

/// <summary>The operators' commands of a node: the palettes that it has, and the answers to their lines.</summary>
internal sealed class OpsLines(ApiConnection api)
{
    private List<JsonElement>? palettes;

    /// <summary>Prints the answer as it comes.</summary>
    /// <exception cref="Failure">The server refused, or could not be reached.</exception>
    public async Task RunAsync(string line, TextWriter output, CancellationToken cancel)
    {
        var body = JsonOutput.Text(json =>
        {
            json.WriteStartObject();
            json.WriteString("line", line);
            json.WriteEndObject();
        });
        using var response = await api.OpenAsync("api/ops", cancel, body);
        using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(cancel));
        try
        {
            while (await lines.ReadLineAsync(cancel) is { } said)
            {
                output.WriteLine(said);
                output.Flush();
            }
        }
        catch (Exception e) when (e is IOException or HttpRequestException)
        {
            throw Failure.Unreachable("The connection broke before the answer was complete.");
        }
    }

    /// <summary>What may come next after this text.</summary>
    public async Task<IReadOnlyList<string>> SuggestAsync(string text, CancellationToken cancel)
    {
        palettes ??= [.. (await api.GetAsync("api/ops", cancel)).Items("items")];
        var words = text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var done = text.EndsWith(' ') || words.Length == 0 ? words : words[..^1];
        if (done.Length == 0) return [.. Names(palettes), "help", "exit"];
        if (done is ["help"]) return [.. Names(palettes)];
        if (palettes.Find(palette => palette.Text("name") == done[0]) is not { ValueKind: JsonValueKind.Object } palette) return [];
        var commands = palette.Items("commands").ToList();
        if (done.Length == 1) return [.. Names(commands)];

        var arguments = commands.Find(command => command.Text("name") == done[1]).Items("arguments").ToList();
        var named = arguments.Find(argument => argument.Text("switch") == done[^1]);
        if (named.ValueKind == JsonValueKind.Object) return await ValuesAsync(named, cancel);
        var switches = arguments.Select(argument => argument.Text("switch")).Where(each => !done.Contains(each));
        return done.Length == 2 && arguments.Count > 0 ? [.. switches, .. await ValuesAsync(arguments[0], cancel)] : [.. switches];
    }

    private async Task<IReadOnlyList<string>> ValuesAsync(JsonElement argument, CancellationToken cancel) => argument.Text("name") switch
    {
        "job" => [.. Names((await api.GetAsync("api/jobs?limit=1000", cancel)).Items("items"))],
        "node" => [.. Names((await api.GetAsync("api/nodes", cancel)).Items("items"))],
        _ => [],
    };

    private static IEnumerable<string> Names(IEnumerable<JsonElement> things) => things.Select(thing => thing.Text("name"));
}
