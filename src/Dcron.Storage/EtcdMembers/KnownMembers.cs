using System.Text.Json;

namespace Dcron.Storage.EtcdMembers;

/// <summary>What a node remembers of the store, so that it finds it again.</summary>
/// <param name="Voters">Their client addresses. A learner serves no client.</param>
/// <param name="Version">The oldest etcd among the members; null: not seen yet.</param>
public sealed record Remembered(string[] Voters, int Members, Version? Version)
{
    /// <summary>The store is yet to be begun, by this node. Once only: a node that has lost its data must not begin an empty one.</summary>
    public bool Founds { get; init; }

    /// <summary>This node's member was last seen as a voter.</summary>
    public bool Votes { get; init; }
}

/// <summary>The members as this node last saw them: written by whoever looks, read by every client of the store.</summary>
public sealed class KnownMembers(StoreFolder folder)
{
    private volatile Kept? kept;

    /// <summary>Null: this process has not looked yet.</summary>
    public StoreReport? Report { get; set; }

    public Remembered Last => Read().Remembered;

    public IReadOnlyList<Uri> Voters => Read().Voters;

    public void Keep(Remembered next)
    {
        var text = JsonSerializer.Serialize(next);
        if (text == kept?.Text) return;
        StoreFolder.Write(folder.Members, text);
        kept = Parse(text);
    }

    private Kept Read() => kept ??= Parse(File.ReadAllText(folder.Members));

    private Kept Parse(string text)
    {
        try
        {
            return JsonSerializer.Deserialize<Remembered>(text) is { Voters.Length: > 0 } read
                ? new Kept(text, read, [.. read.Voters.Select(v => new Uri(v))])
                : throw new JsonException("The file lists no members.");
        }
        catch (Exception e) when (e is JsonException or UriFormatException)
        {
            throw new StartException(
                NodeExitCode.Store,
                $$"""{{folder.Members}} is corrupt. List one member in it, as in {"Voters":["https://host1:2379"]}; the others are discovered.""", e);
        }
    }

    private sealed record Kept(string Text, Remembered Remembered, Uri[] Voters);
}
