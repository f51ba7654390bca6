namespace Dcron.Actors.Nodes;

/// <summary>Shutdown reason for a node that a new process is about to replace. The new process may adopt its
/// commands.</summary>
public sealed class RestartShutdownReason : CoordinatedShutdown.Reason
{
    public static readonly RestartShutdownReason Instance = new();

    private RestartShutdownReason() { }

    public override int ExitCode => 0;
}
