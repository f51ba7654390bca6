using Akka.Actor;
using Akka.Cluster;
using Akka.Remote;
using Akka.TestKit.TestActors;
using Akka.TestKit.Xunit;
using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Tests.Wire;

namespace Dcron.Actors.Tests.AkkaInternals;

/// <summary>Detects Akka upgrades that change the internal types of which Dcron makes minor use.</summary>
public sealed class InternalApiSpec(ITestOutputHelper output)
    : TestKit(StrictNode.Settings("remote"), "internals", output)
{
    [Fact]
    public async Task Quarantines_the_process_at_an_address()
    {
        Sys.EventStream.Subscribe(TestActor, typeof(QuarantinedEvent));
        var process = new UniqueAddress(StrictNode.AddressOf(Sys).WithSystem("crashed"), 7);

        RemoteProvider.Quarantine((ExtendedActorSystem)Sys, process);

        var quarantined = await ExpectMsgAsync<QuarantinedEvent>(
            cancellationToken: TestContext.Current.CancellationToken
        );
        Assert.Equal((process.Address, process.Uid), (quarantined.Address, quarantined.Uid));
    }

    [Fact]
    public async Task Lists_the_actors_under_user_with_their_types()
    {
        await Sys.ActorOf(SimpleEchoActor.Props(), "echo")
            .Ask<string>("started?", Until.Patience, TestContext.Current.CancellationToken);

        var tree = ActorTree.FromSystem(Sys);

        var echo = Assert.Single(tree.Children);
        Assert.Equal(
            ("user", "echo", typeof(SimpleEchoActor), 0),
            (tree.Name, echo.Name, echo.Type, echo.MailboxLength)
        );
    }
}
