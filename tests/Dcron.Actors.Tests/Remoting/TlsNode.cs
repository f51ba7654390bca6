using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Event;
using Dcron.Actors.Protocol;
using Dcron.Actors.Remoting;
using Dcron.Actors.Tests.Wire;
using Dcron.Actors.Trust;

namespace Dcron.Actors.Tests.Remoting;

/// <summary>An actor system on loopback. Its inbox records messages and echoes <see cref="Departing"/>, which every
/// role may send.</summary>
internal sealed class TlsNode
{
    private readonly NodeTrust? trust;

    /// <param name="trust">Null to disable TLS.</param>
    /// <param name="settings">Overrides of the default settings, in which the node advertises the name and roles of its
    /// certificate.</param>
    public TlsNode(NodeTrust? trust, string settings)
    {
        this.trust = trust;
        var config = ConfigurationFactory
            .ParseString(settings)
            .WithFallback(
                $$"""
                akka { loggers = [], loglevel = WARNING, stdout-loglevel = OFF, log-dead-letters = off, scheduler.tick-duration = 50ms }
                akka.remote { retry-gate-closed-for = 50ms, dot-netty.tcp.maximum-frame-size = 4000000b }
                akka.cluster.roles = ["name:{{trust?.Identity.Name}}", {{string.Join(
                    ", ",
                    trust?.Identity.Roles ?? []
                )}}]
                akka.cluster.downing-provider-class = ""
                akka.cluster { retry-unsuccessful-join-after = 1s, pub-sub.gossip-interval = 100ms, singleton-proxy.singleton-identification-interval = 100ms }
                """
            )
            .WithFallback(StrictNode.Settings("cluster"));
        var setup = ActorSystemSetup.Create(
            BootstrapSetup.Create().WithConfig(trust is null ? config : RemotingSetup.Config.WithFallback(config))
        );
        System = (ExtendedActorSystem)
            ActorSystem.Create(
                "dcron",
                trust is null ? setup : setup.And(new RemotingSetup(trust, TimeProvider.System))
            );
        Inbox = System.ActorOf(Props.Create(() => new InboxActor(this)), "inbox");
        System.EventStream.Subscribe(Inbox, typeof(Warning));
        System.EventStream.Subscribe(Inbox, typeof(Error));
    }

    public ExtendedActorSystem System { get; }

    public IActorRef Inbox { get; }

    public NodeTrust Trust => trust!;

    public Cluster Cluster => Cluster.Get(System);

    public Address Address => Cluster.SelfAddress;

    public int Port => Address.Port!.Value;

    public ConcurrentQueue<object> Received { get; } = [];

    public IEnumerable<string> Refusals =>
        Log.Where(line => line.LogClass == typeof(SocketTransport)).Select(line => $"{line.Message}");

    public ConcurrentQueue<LogEvent> Log { get; } = [];

    public ActorSelection SelectActor(TlsNode other, string path = "user/inbox") =>
        System.ActorSelection($"{other.Address}/{path}");

    /// <summary>Names the sender, because a pool thread can still hold the implicit sender of another test.</summary>
    public void Send(TlsNode other, object message) => SelectActor(other).Tell(message, Inbox);

    /// <summary>Resolves a direct reference to the other node's inbox, so that messages are not wrapped in an actor
    /// selection.</summary>
    public IActorRef ResolveInbox(TlsNode other) =>
        System.Provider.ResolveActorRef(other.Inbox.Path.ToSerializationFormatWithAddress(other.Address));

    /// <summary>Completes a round trip. Earlier messages to that node have then either arrived or been
    /// dropped.</summary>
    public Task PingAsync(TlsNode other) => AskUntilAnsweredAsync(SelectActor(other));

    public async Task AskUntilAnsweredAsync(ICanTell target)
    {
        List<Task> asks = [];
        await UntilAsync(
            "an answer",
            () => asks.Exists(a => a.IsCompletedSuccessfully),
            () => asks.Add(target.Ask<Departing>(new Departing(), Patience))
        );
    }

    public async Task JoinAsync(TlsNode seed)
    {
        Cluster.Join(seed.Address);
        await seed.UntilAsync("it is up", () => seed.SeesAsUp(this) && SeesAsUp(this));
    }

    public bool SeesAsUp(TlsNode other) =>
        Cluster.State.Members.Any(m => m.Address == other.Address && m.Status == MemberStatus.Up);

    public Task UntilRefusedAsync(string expectedText, Action? retry = null) =>
        UntilAsync(
            expectedText,
            () => Refusals.Any(line => line.Contains(expectedText, StringComparison.Ordinal)),
            retry
        );

    public async Task UntilAsync(string description, Func<bool> condition, Action? retry = null)
    {
        using var step = new PeriodicTimer(TimeSpan.FromMilliseconds(50), TimeProvider.System);
        for (var since = TimeProvider.System.GetTimestamp(); !condition(); await step.WaitForNextTickAsync())
        {
            if (TimeProvider.System.GetElapsedTime(since) > Patience)
                Assert.Fail(
                    $"Waited in vain for: {description}\n{string.Join('\n', Log.Select(line => $"{line.Message}").Distinct())}"
                );
            retry?.Invoke();
        }
    }

    internal sealed class InboxActor : ReceiveActor
    {
        public InboxActor(TlsNode node)
        {
            Receive<LogEvent>(node.Log.Enqueue);
            Receive<Departing>(m => Sender.Tell(m, ActorRefs.NoSender));
            ReceiveAny(node.Received.Enqueue);
        }
    }
}
