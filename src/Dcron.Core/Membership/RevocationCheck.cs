namespace Dcron.Core.Membership;

/// <summary>Decides when a node outside the cluster reads the revocations from the store. A node that was revoked while
/// offline cannot learn that from its peers, because they reject its certificate.</summary>
internal sealed class RevocationCheck
{
    /// <summary>For this long after a cluster is first founded, its store counts as new and the revocations are not
    /// read. The founder is still creating the journal's tables, and a concurrent reader would try to create them
    /// too.</summary>
    private static readonly TimeSpan NewStoreReadDelay = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private TimeSpan? pendingReadStartedAt;
    private TimeSpan? lastSuccessfulReadStartedAt;
    private TimeSpan? lastReadFailedAt;
    private (long? List, TimeSpan Since)? pendingFounding;

    public RevokedNodes KnownRevocations { get; private set; } = RevokedNodes.None;

    /// <param name="read">Null if the read failed.</param>
    public void RecordRead(RevokedNodes? read, TimeSpan now)
    {
        if (read is null)
            lastReadFailedAt = now;
        else
        {
            KnownRevocations = read;
            lastSuccessfulReadStartedAt = pendingReadStartedAt;
        }
        pendingReadStartedAt = null;
    }

    public bool AllowsClusterDiscovery(MembershipObservation look, DateTimeOffset at) =>
        lastSuccessfulReadStartedAt is not null || IsNewStore(look, at);

    /// <summary>Any live member can still revoke a node, so founding requires a read that began after all members were
    /// found dead.</summary>
    public bool AllowsFounding(MembershipObservation look, TimeSpan now)
    {
        if (pendingFounding is null || pendingFounding.Value.List != look.Table?.Number)
            pendingFounding = (look.Table?.Number, now);
        return look.StoreIsNew || lastSuccessfulReadStartedAt >= pendingFounding.Value.Since;
    }

    public void CancelFounding() => pendingFounding = null;

    public ImmutableArray<MembershipStep> BeginReadIfDue(MembershipObservation look, TimeSpan now, DateTimeOffset at)
    {
        var isStale = lastSuccessfulReadStartedAt is null || now - lastSuccessfulReadStartedAt >= RefreshInterval;
        var isDue = pendingFounding is not null || (!IsNewStore(look, at) && isStale);
        if (!isDue || pendingReadStartedAt is not null || now - lastReadFailedAt < RetryInterval)
            return [];
        pendingReadStartedAt = now;
        return [new MembershipStep.ReadRevocations()];
    }

    private static bool IsNewStore(MembershipObservation look, DateTimeOffset at) =>
        look.StoreIsNew
        || (look.Table?.LastFoundingChange is { Number: 1 } first && (at - first.At).Duration() < NewStoreReadDelay);
}
