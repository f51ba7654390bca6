namespace Dcron.Core.Membership;

/// <summary>
/// Decides when a node outside the cluster reads the revocations from the store. A node that was revoked while offline
/// cannot learn that from its peers, because they reject its certificate.
/// </summary>
internal sealed class RevocationCheck
{
    /// <summary>
    /// The founder of a new store creates the journal's tables. A concurrent reader would try to create them too.
    /// </summary>
    private static readonly TimeSpan NewStoreGrace = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private TimeSpan? pendingSince;
    private TimeSpan? readAt;
    private TimeSpan? failedAt;
    private (long? List, TimeSpan Since)? founding;

    public RevokedNodes Known { get; private set; } = RevokedNodes.None;

    /// <param name="read">Null if the read failed.</param>
    public void RecordRead(RevokedNodes? read, TimeSpan now)
    {
        if (read is null)
            failedAt = now;
        else
        {
            Known = read;
            readAt = pendingSince;
        }
        pendingSince = null;
    }

    public bool AllowsSearch(MembershipObservation look, DateTimeOffset at) =>
        readAt is not null || IsNewStore(look, at);

    /// <summary>
    /// Any live member can still revoke a node, so founding requires a read that began after all members were found
    /// dead.
    /// </summary>
    public bool AllowsFounding(MembershipObservation look, TimeSpan now)
    {
        if (founding is null || founding.Value.List != look.List?.Number)
            founding = (look.List?.Number, now);
        return look.StoreIsNew || readAt >= founding.Value.Since;
    }

    public void CancelFounding() => founding = null;

    public ImmutableArray<MembershipStep> Refresh(MembershipObservation look, TimeSpan now, DateTimeOffset at)
    {
        var isDue =
            founding is not null || (!IsNewStore(look, at) && (readAt is null || now - readAt >= RefreshInterval));
        if (!isDue || pendingSince is not null || now - failedAt < RetryInterval)
            return [];
        pendingSince = now;
        return [new MembershipStep.ReadRevocations()];
    }

    private static bool IsNewStore(MembershipObservation look, DateTimeOffset at) =>
        look.StoreIsNew || (look.List?.Founding is { Number: 1 } first && (at - first.At).Duration() < NewStoreGrace);
}
