namespace Dcron.Runners.Shell.Shim;

/// <summary>Deadlines by which a shim stops a command that forbids overlap while its node is disconnected. The command
/// must have exited when the return grace period ends, because the scheduler may then start the job
/// elsewhere.</summary>
internal readonly record struct FencingDeadlines(long NodeReturnGraceMs)
{
    public long TerminateAfterMs => NodeReturnGraceMs - Math.Min(10_000, NodeReturnGraceMs / 4);

    public long KillAfterMs => NodeReturnGraceMs - Math.Min(2_000, NodeReturnGraceMs / 10);
}
