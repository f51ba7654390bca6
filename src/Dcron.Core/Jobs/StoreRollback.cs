namespace Dcron.Core.Jobs;

/// <summary>
/// The store lost its latest writes, through a restore or a failover to a stale replica. Work that it does not know of
/// may have run.
/// </summary>
/// <param name="At">When this became known. Everything planned later is in the store.</param>
/// <param name="Through">The last due time that a lost write may have armed on an executor.</param>
public sealed record StoreRollback(DateTimeOffset At, DateTimeOffset Through)
{
    // Allows for clock skew between nodes, and for attempts that the scheduler armed while it was stopping.
    private static readonly TimeSpan SafetyMargin = TimeSpan.FromSeconds(2);

    public static StoreRollback Create(DateTimeOffset at, TimeSpan armAhead) =>
        new(at, JobState.TruncateToSecond(at + armAhead + SafetyMargin));
}
