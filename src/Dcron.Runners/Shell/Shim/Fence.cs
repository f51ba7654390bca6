namespace Dcron.Runners.Shell.Shim;

/// <summary>
/// Deadlines for a shim to stop a non-overlapping command when its node has not returned. The command must be gone by
/// the end of the return grace, because the scheduler may then start the job elsewhere.
/// </summary>
/// <param name="Grace">The return grace. All times here are in milliseconds.</param>
internal readonly record struct Fence(long Grace)
{
    public long TerminateAfter => Grace - Math.Min(10_000, Grace / 4);

    public long KillAfter => Grace - Math.Min(2_000, Grace / 10);
}
