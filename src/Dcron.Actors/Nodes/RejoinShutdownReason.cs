namespace Dcron.Actors.Nodes;

/// <summary>Shutdown reason for a node that rejoins at once. A cluster singleton moves only when its node leaves the
/// cluster.</summary>
public sealed class RejoinShutdownReason : CoordinatedShutdown.Reason
{
    public static readonly RejoinShutdownReason Instance = new();

    private RejoinShutdownReason() { }

    /// <summary>Unused, because the process keeps running.</summary>
    public override int ExitCode => 0;
}
