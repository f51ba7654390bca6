using Akka.Actor;
using Dcron.Application.Errors;
using Dcron.Application.Nodes;
using Dcron.Core.Identity;
using Dcron.Node.Configuration;
using Petabridge.Cmd;
using Petabridge.Cmd.Cluster;
using Petabridge.Cmd.Host;
using PbmCommand = Petabridge.Cmd.Command;

namespace Dcron.Node.Hosting;

/// <summary>Serves Petabridge's <c>pbm</c> client. Part of the node only with
/// <c>-p:PetabridgeCmd=true</c>.</summary>
internal static class PetabridgeCmd
{
    public static void AddHost(AkkaConfigurationBuilder akka, IServiceProvider services)
    {
        // The pbm port stays closed if authentication is required, because any job on this machine could use it.
        // Operators use 'dcron pbm' instead.
        var config = services.GetRequiredService<NodeConfig>();
        if (config.Access.IsAuthenticationRequired)
            return;
        // By default Petabridge.Cmd listens on all addresses, and it has no authentication.
        akka.AddPetabridgeCmd(new PetabridgeCmdOptions { Host = "127.0.0.1", Port = 9110 }, cmd =>
        {
            cmd.RegisterCommandPalette(ClusterCommands.Instance);
            cmd.RegisterCommandPalette(new DcronPaletteHandler(services));
        });
    }
}

/// <summary>The <c>dcron</c> palette for Petabridge's <c>pbm</c>, whose host has its own <c>cluster</c>, <c>actor</c>
/// and <c>log</c> palettes.</summary>
internal sealed class DcronPaletteHandler(IServiceProvider services) : CommandPaletteHandler(Definition)
{
    // The arguments are null because only the command definitions are read here. A client is needed only to run a
    // command.
    private static readonly OpsPalette Commands = DcronPalette.Create(client: null!, nodes: null!);

    internal static readonly CommandPalette Definition = new(Commands.Name, Commands.Commands.Select(Define).ToArray());

    public override Props HandlerProps => Props.Create(() => new DcronPaletteActor(services));

    private static CommandDefinition Define(OpsCommand command)
    {
        var builder = new CommandDefinitionBuilder().WithName(command.Name).WithDescription(command.Description);
        foreach (var argument in command.Arguments)
            builder = builder.WithArgument(a =>
                a.WithName(argument.Name)
                    .WithDescription(argument.Description)
                    .IsMandatory(argument.Required)
                    .WithSwitch(argument.ShortOption)
            );
        return builder.Build();
    }
}

/// <summary>Runs the commands that <c>pbm</c> sends. Petabridge.Cmd starts one per client.</summary>
internal sealed class DcronPaletteActor : CommandHandlerActor
{
    private readonly IServiceScope scope;

    public DcronPaletteActor(IServiceProvider services)
        : base(DcronPaletteHandler.Definition)
    {
        scope = services.CreateScope();
        var own = scope.ServiceProvider;
        own.GetRequiredService<CallerContext>().SetCaller(Caller.Anonymous, "127.0.0.1", "ops");
        var log = own.GetRequiredService<ILogger<DcronPaletteActor>>();
        foreach (
            var command in DcronPalette
                .Create(own.GetRequiredService<IDcronClient>(), own.GetRequiredService<NodeService>())
                .Commands
        )
            Process(command.Name, call => _ = AnswerAsync(command, call, Sender, log));
    }

    protected override void PostStop() => scope.Dispose();

    // This method is static, so that it cannot touch actor state. It must end with a final response, which the pbm
    // client waits for.
    private static async Task AnswerAsync(OpsCommand command, PbmCommand call, IActorRef client, ILogger log)
    {
        try
        {
            var values = command
                .Arguments.Select(argument =>
                    (argument.Name, Given: call.Arguments.FirstOrDefault(given => given.Item1 == argument.ShortOption))
                )
                .Where(pair => pair.Given is not null)
                .ToDictionary(pair => pair.Name, pair => pair.Given!.Item2);
            await foreach (var line in command.Handler(new OpsArgumentValues(values), CancellationToken.None))
                client.Tell(new CommandResponse(line, false));
            client.Tell(CommandResponse.Empty);
        }
        catch (Exception e)
        {
            if (e is not (RefusalException or SchedulerUnavailableException))
                log.LogError(e, "The pbm command {Command} failed.", command.Name);
            client.Tell(new ErroredCommandResponse(e.Message));
        }
    }
}
