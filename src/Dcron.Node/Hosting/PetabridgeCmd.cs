using Akka.Actor;
using Akka.Hosting;
using Dcron.Actors.Client;
using Dcron.Actors.Protocol;
using Dcron.Api.Ops;
using Dcron.Application.Access;
using Dcron.Application.Errors;
using Dcron.Application.Nodes;
using Dcron.Core.Identity;
using Dcron.Node.Configuration;
using Petabridge.Cmd;
using Petabridge.Cmd.Cluster;
using Petabridge.Cmd.Host;

namespace Dcron.Node.Hosting;

// Compiled only with -p:PetabridgeCmd=true.
internal static partial class NodeHost
{
    static partial void AddPetabridgeCmd(AkkaConfigurationBuilder akka, IServiceProvider services)
    {
        // Every job of this machine could use its port. Where callers are asked who they are, there is 'dcron pbm'.
        var config = services.GetRequiredService<NodeConfig>();
        if (config.Access.Required) return;
        // It would listen on all addresses, and asks nobody who they are.
        akka.AddHocon("petabridge.cmd.host = \"127.0.0.1\"", HoconAddMode.Append);
        akka.AddPetabridgeCmd(cmd =>
        {
            cmd.RegisterCommandPalette(ClusterCommands.Instance);
            cmd.RegisterCommandPalette(new DcronPaletteHandler(services));
        });
    }
}

/// <summary>The palette <c>dcron</c> for the real <c>pbm</c>, whose host has <c>cluster</c>, <c>actor</c> and <c>log</c> of its own.</summary>
internal sealed class DcronPaletteHandler(IServiceProvider services) : CommandPaletteHandler(Definition)
{
    // The definitions need no client; only running one does.
    private static readonly OpsPalette Commands = DcronPalette.Of(client: null!, nodes: null!);

    internal static readonly CommandPalette Definition = new(Commands.Name, Commands.Commands.Select(Define).ToArray());

    public override Props HandlerProps => Props.Create(() => new DcronPaletteActor(services));

    private static CommandDefinition Define(OpsCommand command)
    {
        var builder = new CommandDefinitionBuilder().WithName(command.Name).WithDescription(command.Description);
        foreach (var argument in command.Arguments)
            builder = builder.WithArgument(
                a => a.WithName(argument.Name).WithDescription(argument.Description).IsMandatory(argument.Required).WithSwitch(argument.Switch));
        return builder.Build();
    }
}

/// <summary>Runs what <c>pbm</c> sends. Started by Petabridge.Cmd for each of its clients.</summary>
internal sealed class DcronPaletteActor : CommandHandlerActor
{
    private readonly IServiceScope scope;

    public DcronPaletteActor(IServiceProvider services)
        : base(DcronPaletteHandler.Definition)
    {
        scope = services.CreateScope();
        var own = scope.ServiceProvider;
        own.GetRequiredService<CallerContext>().Enter(Caller.Anybody, "127.0.0.1", "ops");
        foreach (var command in DcronPalette.Of(own.GetRequiredService<IDcronClient>(), own.GetRequiredService<NodeService>()).Commands)
            Process(command.Name, call => _ = AnswerAsync(command, call, Sender));
    }

    protected override void PostStop() => scope.Dispose();

    // Touches nothing of the actor: the client waits for a last, empty answer.
    private static async Task AnswerAsync(OpsCommand command, Command call, IActorRef client)
    {
        try
        {
            var values = command.Arguments
                .Select(argument => (argument.Name, Given: call.Arguments.FirstOrDefault(given => given.Item1 == argument.Switch)))
                .Where(pair => pair.Given is not null)
                .ToDictionary(pair => pair.Name, pair => pair.Given!.Item2);
            await foreach (var line in command.Run(new OpsValues(values), CancellationToken.None)) client.Tell(new CommandResponse(line, false));
            client.Tell(CommandResponse.Empty);
        }
        catch (Exception e) when (e is RefusalException or SchedulerUnavailableException)
        {
            client.Tell(new ErroredCommandResponse(e.Message));
        }
    }
}
