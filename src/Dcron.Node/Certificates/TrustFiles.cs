namespace Dcron.Node.Certificates;

/// <summary>
/// The source of a node's credentials, and their only writer. It changes the files first, then <see cref="Trust"/>,
/// except for routine changes to a long list of keys.
/// </summary>
/// <param name="folder">The <c>trust</c> subdirectory of the data directory.</param>
internal abstract class TrustFiles(string folder, NodeCredentials initialCredentials, TimeProvider clock)
{
    protected const string ClusterTrustFileName = "cluster.json";

    private const int MaxKeysSavedAtOnce = 64;
    private const string RecentRevocationsFileName = "revoked.json";

    private static readonly TimeSpan SaveDelay = TimeSpan.FromSeconds(30);

    private long? unsavedSince;
    private ClusterTrust savedTrust = initialCredentials.Cluster;

    public NodeTrust Trust { get; } = new(initialCredentials, clock);

    protected string Folder { get; } = folder;

    protected TimeProvider Clock { get; } = clock;

    protected Lock UpdateLock { get; } = new();

    public static string GetTrustDirectory(string dataDir) => Path.Combine(dataDir, "trust");

    /// <summary>Applies an update from the trust keeper, unless the local version is at least as new.</summary>
    public void ApplyUpdate(ClusterTrust cluster)
    {
        lock (UpdateLock)
        {
            if (cluster.Id != Trust.Current.Cluster.Id || cluster.Version <= Trust.Current.Cluster.Version)
                return;
            var updated = Trust.Current with { Cluster = cluster };
            var isRevoked = updated.GetRevocationTime(updated.Certificate) is not null;
            if (!isRevoked && CanBeSavedLater(cluster))
            {
                SaveRecentRevocations(cluster);
                unsavedSince ??= Clock.GetTimestamp();
                Trust.ReplaceCredentials(updated);
                return;
            }

            // Skip PrepareCredentials if the update revokes this node. That method needs the new CA's key, which a
            // revoked node never gets.
            var next = isRevoked ? updated : PrepareCredentials(cluster);
            SaveWholeList(cluster);
            Trust.ReplaceCredentials(next);
        }
    }

    public void SaveDelayedUpdates()
    {
        lock (UpdateLock)
        {
            if (unsavedSince is not { } since || Clock.GetElapsedTime(since) < SaveDelay)
                return;
            SaveWholeList(Trust.Current.Cluster);
        }
    }

    /// <summary>Saves a revocation that was read from the store, so that the next start is refused before it opens the
    /// store.</summary>
    public void SaveRevocation()
    {
        try
        {
            lock (UpdateLock)
                SaveWholeList(Trust.Current.Cluster);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next start reads the revocation from the store again.
        }
    }

    /// <summary>Renews the certificate if it is due, or loads a new one if the files have changed.</summary>
    /// <returns>False if the certificate is unchanged.</returns>
    /// <exception cref="TrustException">The refresh failed, and the old certificate stays in use.</exception>
    public abstract Task<bool> RefreshAsync(CancellationToken cancel);

    /// <summary>Writes any other files that the update requires, and returns the updated credentials.</summary>
    protected abstract NodeCredentials PrepareCredentials(ClusterTrust update);

    protected static ClusterTrust ReadClusterTrust(string folder)
    {
        var saved = ReadFile(Path.Combine(folder, ClusterTrustFileName));
        return saved with { Nodes = saved.Nodes.Apply(ReadRecentRevocations(folder, saved), []) };
    }

    protected static void WriteClusterTrust(string folder, ClusterTrust cluster)
    {
        PrivateFile.CreateFolder(folder);
        WriteFile(Path.Combine(folder, ClusterTrustFileName), cluster);
    }

    private static ClusterTrust ReadFile(string path) =>
        TrustException.ReadFile(path, text =>
            JsonSerializer.Deserialize<ClusterTrust>(text, JoinProtocol.JsonOptions)
            ?? throw new JsonException("The file is empty.")
        );

    private static void WriteFile(string path, ClusterTrust cluster) =>
        PrivateFile.Write(path, JsonSerializer.Serialize(cluster, JoinProtocol.JsonOptions));

    private static TrustedNodes ReadRecentRevocations(string folder, ClusterTrust saved)
    {
        var path = Path.Combine(folder, RecentRevocationsFileName);
        return
            File.Exists(path) && ReadFile(path) is var recent && recent.Id == saved.Id && recent.Version > saved.Version
            ? recent.Nodes
            : [];
    }

    private void SaveWholeList(ClusterTrust cluster)
    {
        WriteClusterTrust(Folder, cluster);
        savedTrust = cluster;
        unsavedSince = null;
    }

    // A node that has confirmed a revocation must know it after a crash, even before it reaches the scheduler.
    private void SaveRecentRevocations(ClusterTrust update)
    {
        var revoked = update.GetRevocationsSince(Trust.Current.Cluster).Where(node => node.RetiredAt is null).ToList();
        if (revoked.Count == 0)
            return;
        var recent = ReadRecentRevocations(Folder, savedTrust).Apply(revoked, []);
        WriteFile(Path.Combine(Folder, RecentRevocationsFileName), update with { Nodes = recent });
    }

    // Executors that come and go must not rewrite thousands of keys each. A restarted node gets these changes again.
    private bool CanBeSavedLater(ClusterTrust update)
    {
        var known = Trust.Current.Cluster;
        return update is { Nodes.Count: > MaxKeysSavedAtOnce, ExcerptVersion: > 0 }
            && update.ExcerptVersion == known.ExcerptVersion
            && !update.IsRotatingAuthority();
    }
}
