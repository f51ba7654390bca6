namespace Dcron.Runners.Shell.Shim;

/// <summary>Deadlines by which a shim stops a command that forbids overlap while its node is disconnected. The command
/// must have exited when the return grace period ends, because the scheduler may then start the job
/// elsewhere.</summary>
internal readonly record struct Fence(long ReturnGraceMs)
{
    public long TerminateAfterMs => ReturnGraceMs - Math.Min(10_000, ReturnGraceMs / 4);

    public long KillAfterMs => ReturnGraceMs - Math.Min(2_000, ReturnGraceMs / 10);
}
