using System.Runtime.CompilerServices;
using Akka.Actor;

namespace Petabridge.Cmd.Host;

internal sealed record PetabridgeCmdOptions(string? Host = null, int? Port = null);

internal sealed record PetabridgeCmd(PetabridgeCmdOptions Options)
{
    public List<CommandPaletteHandler> Handlers { get; } = [];

    public void RegisterCommandPalette(CommandPaletteHandler handler) => Handlers.Add(handler);
}

internal static class HostingExtensions
{
    public static ConditionalWeakTable<AkkaConfigurationBuilder, PetabridgeCmd> Added { get; } = [];

    public static void AddPetabridgeCmd(
        this AkkaConfigurationBuilder akka,
        PetabridgeCmdOptions options,
        Action<PetabridgeCmd> configure
    ) => configure(Added.GetValue(akka, _ => new PetabridgeCmd(options)));
}

internal abstract class CommandPaletteHandler(CommandPalette palette)
{
    public CommandPalette Palette => palette;

    public abstract Props HandlerProps { get; }
}

internal abstract class CommandHandlerActor(CommandPalette palette) : ReceiveActor
{
    public CommandPalette Palette => palette;

    protected void Process(string name, Action<Command> handle) => Receive(handle, call => call.Name == name);
}
