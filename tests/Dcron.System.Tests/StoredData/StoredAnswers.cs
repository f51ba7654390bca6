using System.Text.Json;

namespace Dcron.SystemTests.StoredData;

/// <summary>A node's API responses by path, recorded with the archived store. Later versions must return the same, but
/// may add fields.</summary>
internal sealed class StoredAnswers(IReadOnlyDictionary<string, JsonElement> byPath)
{
    // Fields that change over time, which the comparison ignores at any depth.
    private static readonly HashSet<string> VolatileFields =
    [
        "state",
        "next",
        "nextExcluded",
        "open",
        "last",
        "recent",
        "waiting",
        "warnings",
    ];

    private IReadOnlyDictionary<string, JsonElement> ByPath { get; } = byPath;

    public IEnumerable<string> Paths => ByPath.Keys;

    public IEnumerable<JsonElement> All => ByPath.Values;

    public StoredAnswers FilterByPath(Func<string, bool> path) =>
        new(ByPath.Where(answer => path(answer.Key)).ToDictionary());

    public static async Task<StoredAnswers> FetchAsync(TestNode node, IEnumerable<string> paths)
    {
        var answers = new Dictionary<string, JsonElement>();
        foreach (var path in paths)
            answers[path] = await node.GetAsync(path);
        return new StoredAnswers(answers);
    }

    public static async Task<StoredAnswers> ReadAsync(string file)
    {
        await using var stream = File.OpenRead(file);
        return new StoredAnswers((await JsonSerializer.DeserializeAsync<Dictionary<string, JsonElement>>(stream))!);
    }

    public async Task WriteAsync(string file)
    {
        await using var stream = File.Create(file);
        await JsonSerializer.SerializeAsync(stream, ByPath, new JsonSerializerOptions { WriteIndented = true });
    }

    /// <summary>Lists the values that are missing or different in the later responses.</summary>
    public IReadOnlyList<string> FindChanges(StoredAnswers later)
    {
        var changes = new List<string>();
        foreach (var (path, answer) in ByPath)
            Compare(path + ":", answer, later.ByPath[path], changes);
        return changes;
    }

    private static void Compare(string place, JsonElement was, JsonElement now, List<string> changes)
    {
        if (was.ValueKind == JsonValueKind.Object && now.ValueKind == JsonValueKind.Object)
        {
            foreach (var member in was.EnumerateObject().Where(m => !VolatileFields.Contains(m.Name)))
                if (now.TryGetProperty(member.Name, out var found))
                    Compare($"{place} {member.Name}", member.Value, found, changes);
                else
                    changes.Add($"{place} has no {member.Name} any more, which was {member.Value.GetRawText()}");
        }
        else if (
            was.ValueKind == JsonValueKind.Array
            && now.ValueKind == JsonValueKind.Array
            && was.GetArrayLength() == now.GetArrayLength()
        )
        {
            for (var i = 0; i < was.GetArrayLength(); i++)
                Compare($"{place} [{i}]", was[i], now[i], changes);
        }
        else if (!JsonElement.DeepEquals(was, now))
        {
            changes.Add($"{place} was {was.GetRawText()}, is {now.GetRawText()}");
        }
    }
}
