namespace Dcron.Runners.Shell.Shim;

/// <summary>
/// When a shim ends a command that must not overlap, because its node has not returned. After the return grace the scheduler may start the
/// job elsewhere, so the command has to be gone by then.
/// </summary>
/// <param name="Grace">In milliseconds, like all times here.</param>
internal readonly record struct Fence(long Grace)
{
    public long TerminateAfter => Grace - Math.Min(10_000, Grace / 4);

    public long KillAfter => Grace - Math.Min(2_000, Grace / 10);
}
