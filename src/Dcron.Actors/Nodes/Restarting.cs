namespace Dcron.Actors.Nodes;

/// <summary>Shutdown reason for a node that a new process is about to replace. The new process may adopt its
/// commands.</summary>
public sealed class Restarting : CoordinatedShutdown.Reason
{
    public static readonly Restarting Instance = new();

    private Restarting() { }

    public override int ExitCode => 0;
}
