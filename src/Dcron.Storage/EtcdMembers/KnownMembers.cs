namespace Dcron.Storage.EtcdMembers;

/// <summary>The last known etcd members, saved so that the node can reconnect to the store.</summary>
/// <param name="Voters">Client URLs of the voting members. Learners do not serve clients.</param>
/// <param name="Version">The oldest etcd version among the members, or null if unknown.</param>
public sealed record SavedMembership(string[] Voters, int Members, Version? Version)
{
    /// <summary>Whether this node must bootstrap the store. It is set only when the cluster is initialized, so that a
    /// node that later loses its data does not create an empty store.</summary>
    public bool Founds { get; init; }

    /// <summary>Whether this node's member was a voter when last seen.</summary>
    public bool Votes { get; init; }
}

/// <summary>The last observed etcd members. The reconciler writes them, and every store client reads them.</summary>
public sealed class KnownMembers(StoreFolder folder)
{
    private volatile CachedFile? cachedFile;

    /// <summary>Null until this process has polled the members.</summary>
    public StoreReport? LatestReport { get; set; }

    public SavedMembership LastSavedMembership => GetOrLoadFile().Membership;

    public IReadOnlyList<Uri> VoterUrls => GetOrLoadFile().VoterUrls;

    public void Save(SavedMembership next)
    {
        var text = JsonSerializer.Serialize(next);
        if (text == cachedFile?.Text)
            return;
        StoreFolder.WriteFileAtomically(folder.MembersFile, text);
        cachedFile = Parse(text);
    }

    private CachedFile GetOrLoadFile() => cachedFile ??= Parse(File.ReadAllText(folder.MembersFile));

    private CachedFile Parse(string text)
    {
        try
        {
            return JsonSerializer.Deserialize<SavedMembership>(text) is { Voters.Length: > 0 } read
                ? new CachedFile(text, read, [.. read.Voters.Select(v => new Uri(v))])
                : throw new JsonException("The file lists no members.");
        }
        catch (Exception e) when (e is JsonException or UriFormatException)
        {
            throw new StartException(
                NodeExitCode.StoreUnavailable,
                $$"""{{folder.MembersFile}} is corrupt. List one member in it, as in {"Voters":["https://host1:2379"]}; the others are discovered.""",
                e
            );
        }
    }

    private sealed record CachedFile(string Text, SavedMembership Membership, Uri[] VoterUrls);
}
