using System.Text;
using System.Text.Json.Nodes;
using Dcron.Core.Documents;

namespace Dcron.SystemTests.Network;

/// <summary>
/// Generates seeded job documents of nearly 1 MiB, the request size limit. Every text field is at its limit. The
/// collections cannot all be full at once, so each job fills them in a different order.
/// </summary>
/// <param name="url">The address that HTTP jobs call.</param>
internal sealed class LargeJobs(int seed, Uri url)
{
    private const int DocumentBytes = 1_040_000;

    private readonly Random random = new(seed);

    /// <summary>One job for each collection of each work kind, with its expected outcome.</summary>
    public IEnumerable<(JsonObject Document, string Outcome)> All() =>
        from kind in (string[])["shell", "arguments", "http", "foreign", "noop"]
        from first in GetCollectionNames(kind)
        select (CreateDocument(kind, first), kind is "http" or "foreign" ? "Failed" : "Succeeded");

    /// <summary>Generates exactly that many bytes of UTF-8, using characters of one to three bytes.</summary>
    public string CreateText(int bytes, string prefix = "")
    {
        var letter = "xé語"[random.Next(3)];
        var (count, rest) = Math.DivRem(bytes - prefix.Length, Encoding.UTF8.GetByteCount([letter]));
        return prefix + new string(letter, count) + new string('x', rest);
    }

    public static string ToJson(JsonNode document) =>
        document.ToJsonString(new() { Encoder = JobDocument.WriterOptions.Encoder });

    private static string[] GetCollectionNames(string kind) =>
        kind switch
        {
            "shell" => ["labels", "foreign", "inputs", "environment"],
            "arguments" => ["labels", "arguments", "inputs"],
            "http" => ["labels", "headers"],
            "foreign" => ["labels", "config"],
            _ => ["labels", "foreign"],
        };

    private JsonObject CreateDocument(string kind, string first)
    {
        var work = CreateWork(kind);
        var document = new JsonObject
        {
            ["name"] = $"{kind}-{first}-".PadRight(128, 'x'),
            ["description"] = CreateText(4096),
            ["owner"] = new JsonObject { ["name"] = CreateText(512), ["email"] = CreateText(512) },
            ["work"] = work,
        };
        var collections = GetCollectionNames(kind);
        random.Shuffle(collections);
        var room = DocumentBytes - GetJsonSize(document);
        foreach (var name in collections.OrderBy(name => name != first))
        {
            var parent = name is "labels" or "foreign" or "inputs" ? document : work;
            foreach (var (key, value) in CreateItems(name))
            {
                var bytes = GetJsonSize(value) + Encoding.UTF8.GetByteCount(key ?? "") + 4;
                if (bytes > room)
                    break;
                room -= bytes;
                if (key is null)
                    (parent[name] ??= new JsonArray()).AsArray().Add(value);
                else
                    (parent[name] ??= new JsonObject())[key] = value;
            }
        }

        return document;
    }

    private JsonObject CreateWork(string kind) =>
        kind switch
        {
            "shell" => new()
            {
                ["kind"] = kind,
                ["command"] = CreateText(64 * 1024, "true #"),
                ["stdin"] = CreateText(256 * 1024),
            },
            "arguments" => new() { ["kind"] = "shell", ["arguments"] = new JsonArray("true") },
            "http" => new()
            {
                ["kind"] = kind,
                ["method"] = "POST",
                ["url"] = $"{url}none".PadRight(8192, 'x'),
                ["body"] = CreateText(256 * 1024),
            },
            "foreign" => new()
            {
                ["kind"] = kind,
                ["executor"] = CreateText(64),
                ["reason"] = CreateText(64 * 1024),
            },
            _ => new() { ["kind"] = kind },
        };

    private IEnumerable<(string? Key, JsonNode Value)> CreateItems(string collection) =>
        collection switch
        {
            "labels" => CreateMembers(200, 128, 16 * 1024),
            "foreign" => CreateMembers(20, 128, 512 * 1024),
            "environment" => CreateMembers(200, 256, 32 * 1024),
            "config" => CreateMembers(200, 256, 256 * 1024),
            "headers" => Enumerable
                .Range(0, 100)
                .Select(i => ((string?)$"h{i}".PadRight(128, 'x'), (JsonNode)new string('x', 8192))),
            "arguments" => Enumerable.Range(0, 999).Select(_ => ((string?)null, (JsonNode)CreateText(64 * 1024))),
            _ => Enumerable.Range(0, 20).Select(i => ((string?)null, CreateInput(i))),
        };

    private IEnumerable<(string? Key, JsonNode Value)> CreateMembers(int count, int keyBytes, int valueBytes) =>
        Enumerable
            .Range(0, count)
            .Select(i => ((string?)$"k{i}".PadRight(keyBytes, 'x'), (JsonNode)CreateText(valueBytes)));

    private JsonNode CreateInput(int number)
    {
        var choices = Enumerable.Range(0, 100).Select(i => CreateText(256, $"c{i:00}")).ToList();
        return new JsonObject
        {
            ["name"] = $"i{number}",
            ["description"] = CreateText(512),
            ["choices"] = new JsonArray([.. choices.Select(choice => (JsonNode)choice)]),
            ["default"] = choices[0],
        };
    }

    private static int GetJsonSize(JsonNode node) => Encoding.UTF8.GetByteCount(ToJson(node));
}
