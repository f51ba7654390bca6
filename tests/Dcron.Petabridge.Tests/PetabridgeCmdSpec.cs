using Akka.Actor;
using Dcron.Fixtures;
using Dcron.Node.Hosting;
using Petabridge.Cmd;
using Pbm = Petabridge.Cmd;

namespace Dcron.PetabridgeTests;

public sealed class PetabridgeCmdSpec : ApiSpec
{
    [Fact]
    public void Serves_both_palettes_on_loopback()
    {
        var host = AddHost()!;

        Assert.Equal(new Pbm.Host.PetabridgeCmdOptions("127.0.0.1", 9110), host.Options);
        Assert.Equal(["cluster", "dcron"], host.Handlers.Select(handler => handler.Palette.ModuleName));
    }

    [Fact]
    public void Opens_no_port_if_authentication_is_required() => Assert.Null(AddHost("dcron.auth.mode=required"));

    [Fact]
    public async Task Runs_a_command_and_ends_every_answer_with_a_final_response()
    {
        await Host.PutJobAsync("nightly", """{"schedule":"@daily","work":{"kind":"noop"}}""");
        using var system = ActorSystem.Create("pbm");
        var handler = system.ActorOf(new DcronPaletteHandler(Host.Services).HandlerProps);
        var client = Inbox.Create(system);

        client.Send(handler, new Pbm.Command("pause", [new("-j", "nightly"), new("-r", "disk full")]));
        Assert.Equal(new CommandResponse("paused nightly", false), await client.ReceiveAsync(Patience));
        Assert.Equal(CommandResponse.Empty, await client.ReceiveAsync(Patience));
        var pause = (await Host.GetAsync("/api/jobs/nightly")).Json.GetProperty("paused");
        Assert.Equal("disk full", pause.GetProperty("reason").GetString());

        client.Send(handler, new Pbm.Command("run", [new("-j", "gone")]));
        var refusal = Assert.IsType<ErroredCommandResponse>(await client.ReceiveAsync(Patience));
        Assert.StartsWith("Job 'gone' does not exist.", refusal.Msg, StringComparison.Ordinal);

        // Without its mandatory argument, the command throws an exception that is no refusal.
        client.Send(handler, new Pbm.Command("run", []));
        Assert.IsType<ErroredCommandResponse>(await client.ReceiveAsync(Patience));
    }

    private static Pbm.Host.PetabridgeCmd? AddHost(params string[] settings)
    {
        using var loading = new TestConfigLoader();
        var services = new ServiceCollection().AddSingleton(loading.Set(settings).Load());
        var akka = new AkkaConfigurationBuilder(services, "dcron");
        using var provider = services.BuildServiceProvider();
        PetabridgeCmd.AddHost(akka, provider);
        return Pbm.Host.HostingExtensions.Added.TryGetValue(akka, out var host) ? host : null;
    }
}
