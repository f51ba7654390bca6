using Akka.Actor;
using Petabridge.Cmd.Host;

namespace Petabridge.Cmd.Cluster;

internal sealed class ClusterCommands() : CommandPaletteHandler(new("cluster", []))
{
    public static readonly ClusterCommands Instance = new();

    public override Props HandlerProps => Props.Empty;
}
