using Akka.Actor;

namespace Dcron.Actors.Nodes;

/// <summary>Why a node shuts down when a new process is about to take its place, and may adopt its commands.</summary>
public sealed class Restarting : CoordinatedShutdown.Reason
{
    public static readonly Restarting Instance = new();

    private Restarting()
    {
    }

    public override int ExitCode => 0;
}
