using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence.Etcd.Hosting;
using Akka.Persistence.Etcd.Tests.Servers;
using Akka.Persistence.Journal;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Akka.Persistence.Etcd.Tests.Hosting;

public sealed class EtcdPersistenceHostingSpec(SharedEtcd etcd)
{
    [Fact]
    public async Task Persists_events_through_event_adapters_and_passes_the_health_check()
    {
        using var host = await StartAsync(etcd.Endpoint, TimeSpan.FromSeconds(20));
        var actor = host.Services.GetRequiredService<ActorRegistry>().Get<WordListActor>();

        Assert.Equal("one", await actor.Ask<string>("one", TimeSpan.FromSeconds(60)));
        await actor.GracefulStop(TimeSpan.FromSeconds(60));
        var again = host.Services.GetRequiredService<ActorSystem>().ActorOf(Props.Create(() => new WordListActor()));

        Assert.Equal("adapted one,two", await again.Ask<string>("two", TimeSpan.FromSeconds(60)));
        var health = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(HealthStatus.Healthy, health.Status);
        Assert.Equal(2, health.Entries.Count(e => e.Key.Contains("etcd", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Health_check_fails_and_names_the_setting_when_etcd_is_unreachable()
    {
        using var host = await StartAsync("http://127.0.0.1:1", TimeSpan.FromSeconds(4));

        var health = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();

        Assert.NotEqual(HealthStatus.Healthy, health.Status);
        Assert.Contains(
            "akka.persistence.etcd.endpoints",
            string.Join(
                '\n',
                health.Entries.Select(e => $"{e.Key}: {e.Value.Description} {e.Value.Exception?.Message}")
            ),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Requires_a_journal_or_a_snapshot_store()
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Services.AddAkka("none", akka => akka.WithEtcdPersistence(new EtcdConnectionOptions(), null, null));
        using var host = builder.Build();

        Assert.Throws<ArgumentException>(() => host.Services.GetRequiredService<ActorSystem>());
    }

    private async Task<IHost> StartAsync(string endpoint, TimeSpan deadline)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka("hosted", akka => akka.WithEtcdPersistence(
                    new EtcdConnectionOptions
                    {
                        Endpoints = [endpoint],
                        KeyPrefix = etcd.NewPrefix(),
                        Deadline = deadline,
                    },
                    new EtcdJournalOptions { MaxInFlight = 2 },
                    new EtcdSnapshotOptions { ChunkSize = 100_000 },
                    journal =>
                        journal.AddReadEventAdapter<PrefixingAdapter>("adapted", [typeof(string)]).WithHealthCheck(),
                    snapshots => snapshots.WithHealthCheck()
                )
                .WithActors(
                    (system, registry) =>
                        registry.Register<WordListActor>(system.ActorOf(Props.Create(() => new WordListActor())))
                ));
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private sealed class PrefixingAdapter : IReadEventAdapter
    {
        public IEventSequence FromJournal(object evt, string manifest) => EventSequence.Single($"adapted {evt}");
    }

    private sealed class WordListActor : ReceivePersistentActor
    {
        private readonly List<string> words = [];

        public WordListActor()
        {
            Recover<string>(words.Add);
            Command<string>(word => Persist(word, w =>
                {
                    words.Add(w);
                    Sender.Tell(string.Join(',', words));
                }));
        }

        public override string PersistenceId => "words";
    }
}
