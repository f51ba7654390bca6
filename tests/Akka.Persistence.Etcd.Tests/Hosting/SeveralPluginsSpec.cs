using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Persistence.Etcd.Hosting;
using Akka.Persistence.Etcd.Query;
using Akka.Persistence.Etcd.Tests.Servers;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Dcron.Testing.Servers;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Akka.Persistence.Etcd.Tests.Hosting;

/// <summary>Several journals, snapshot stores and read journals in one actor system.</summary>
public sealed class SeveralPluginsSpec(SharedEtcd etcd)
{
    [Fact]
    public async Task Each_plugin_keeps_its_settings_when_others_are_added()
    {
        var first = etcd.NewPrefix();
        var second = etcd.NewPrefix();
        using (var alone = await StartAsync(akka => akka.WithEtcdPersistence([etcd.Endpoint], keyPrefix: first)))
        {
            Assert.Equal(3, await PersistAndCountAsync(alone, "", 3));
            await alone.StopAsync(TestContext.Current.CancellationToken);
        }

        using var host = await StartAsync(akka =>
            akka.WithEtcdPersistence([etcd.Endpoint], keyPrefix: first)
                .WithEtcdPersistence(
                    [etcd.Endpoint],
                    keyPrefix: second,
                    pluginIdentifier: "orders",
                    isDefaultPlugin: false,
                    journalBuilder: journal => journal.WithConnectivityCheck(),
                    snapshotBuilder: snapshots => snapshots.WithConnectivityCheck()
                )
                .WithEtcdReadJournal()
                .WithEtcdReadJournal("akka.persistence.journal.orders", identifier: "orders")
        );

        Assert.Equal(4, await PersistAndCountAsync(host, "", 1));
        Assert.Equal(2, await PersistAndCountAsync(host, "orders", 2));
        Assert.Equal(4, await CountEventsAsync(host, EtcdReadJournal.Identifier));
        Assert.Equal(2, await CountEventsAsync(host, "akka.persistence.query.journal.orders"));
        using var probe = new Probe(etcd.Endpoint);
        Assert.Equal(2, (await probe.KeysAsync(first + "n/")).Count);
        Assert.Single(await probe.KeysAsync(second + "n/"));
        var health = await host
            .Services.GetRequiredService<HealthCheckService>()
            .CheckHealthAsync(TestContext.Current.CancellationToken);
        Assert.Equal(
            (HealthStatus.Healthy, 2),
            (health.Status, health.Entries.Count(e => e.Key.EndsWith("orders.Connectivity", StringComparison.Ordinal)))
        );
    }

    [Fact]
    public async Task Credentials_are_not_inherited_by_a_plugin_with_other_endpoints()
    {
        var config = ConfigurationFactory
            .ParseString(
                """
                akka.loglevel = OFF
                akka.persistence.etcd { endpoints = ["http://127.0.0.1:1"], username = u, password = secret, status-interval = off }
                akka.persistence.journal.near.connection.key-prefix = "near/"
                akka.persistence.journal.far.connection.endpoints = ["http://127.0.0.1:2"]
                akka.persistence.journal.wrong.connection.key-prefx = "x/"
                """
            )
            .WithFallback(EtcdPersistence.DefaultConfiguration);
        using var system = ActorSystem.Create("secrets", config);
        var etcds = EtcdPersistence.Get(system);
        EtcdAccess GetAccess(string id) =>
            etcds.GetAccess($"akka.persistence.journal.{id}", config.GetConfig($"akka.persistence.journal.{id}"));

        Assert.Equal(("near/", "secret"), (GetAccess("near").Settings.KeyPrefix, GetAccess("near").Settings.Password));
        Assert.Equal(("akka/", ""), (GetAccess("far").Settings.KeyPrefix, GetAccess("far").Settings.Password));
        Assert.Same(GetAccess("near"), GetAccess("near"));
        Assert.Contains(
            "akka.persistence.journal.wrong.connection.key-prefx is not a setting",
            Assert.Throws<ConfigurationException>(() => GetAccess("wrong")).Message
        );
        await system.Terminate();
    }

    private static async Task<IHost> StartAsync(Action<AkkaConfigurationBuilder> configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddHealthChecks();
        builder.Services.AddLogging().AddAkka("several", akka => configure(akka));
        var host = builder.Build();
        await host.StartAsync(TestContext.Current.CancellationToken);
        return host;
    }

    // Persists the given number of events and a snapshot, and returns the total event count.
    private static async Task<long> PersistAndCountAsync(IHost host, string plugin, int more)
    {
        var counter = host.Services.GetRequiredService<ActorSystem>().ActorOf(Props.Create(() => new Counter(plugin)));
        for (var i = 0; i < more; i++)
            await counter.Ask<long>("more", Patience);
        var count = await counter.Ask<long>("save", Patience);
        await counter.GracefulStop(Patience);
        return count;
    }

    private static async Task<int> CountEventsAsync(IHost host, string id)
    {
        var system = host.Services.GetRequiredService<ActorSystem>();
        var events = PersistenceQuery
            .Get(system)
            .ReadJournalFor<EtcdReadJournal>(id)
            .CurrentEventsByPersistenceId("counter", 0, long.MaxValue);
        return (
            await events
                .RunWith(Sink.Seq<EventEnvelope>(), system.Materializer())
                .WaitAsync(Patience, TimeProvider.System)
        ).Count;
    }

    private sealed class Counter : ReceivePersistentActor
    {
        private IActorRef replyTo = ActorRefs.Nobody;

        public Counter(string plugin)
        {
            if (plugin.Length > 0)
            {
                JournalPluginId = $"akka.persistence.journal.{plugin}";
                SnapshotPluginId = $"akka.persistence.snapshot-store.{plugin}";
            }
            Recover<string>(_ => { });
            Recover<SnapshotOffer>(_ => { });
            Command<string>(
                message => message == "more",
                message => Persist(message, _ => Sender.Tell(LastSequenceNr))
            );
            Command<string>(_ =>
            {
                replyTo = Sender;
                SaveSnapshot("here");
            });
            Command<SaveSnapshotSuccess>(_ => replyTo.Tell(LastSequenceNr));
        }

        public override string PersistenceId => "counter";
    }
}
