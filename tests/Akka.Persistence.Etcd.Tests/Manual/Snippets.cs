using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Hosting;
using Akka.Persistence.Etcd.Query;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Streams;
using Microsoft.Extensions.Hosting;

namespace Akka.Persistence.Etcd.Tests.Manual;

/// <summary>Compiles the C# snippets of the library's README. <see cref="ManualSpec"/> checks that each one appears
/// here.</summary>
internal static class Snippets
{
    public static void SetUp(HostApplicationBuilder builder)
    {
        builder.Services.AddAkka("orders", akka => akka
            .WithEtcdPersistence(
                ["http://etcd1:2379", "http://etcd2:2379", "http://etcd3:2379"],
                keyPrefix: "orders/",
                journalBuilder: journal => journal.AddWriteEventAdapter<Tagger>("tagger", [typeof(Ordered)])));
    }

    public static void SeveralStores(AkkaConfigurationBuilder akka)
    {
        akka
            .WithEtcdPersistence(["http://etcd1:2379"], keyPrefix: "orders/")
            .WithEtcdPersistence(["http://etcd1:2379"], keyPrefix: "billing/", pluginIdentifier: "billing", isDefaultPlugin: false)
            .WithEtcdReadJournal()
            .WithEtcdReadJournal("akka.persistence.journal.billing", identifier: "billing");
    }

    public static void FromCode(AkkaConfigurationBuilder akka, IVault vault, X509Certificate2 certificate)
    {
        akka.WithEtcdPersistence(
            new EtcdConnectionOptions
            {
                Endpoints = ["https://etcd1:2379"],
                Client = new EtcdClientOptions
                {
                    Credentials = async stop => new EtcdCredentials("orders", await vault.ReadAsync("etcd", stop)),
                    ConfigureHandler = handler => handler.SslOptions.ClientCertificates = [certificate],
                },
            },
            new EtcdJournalOptions(),
            new EtcdSnapshotOptions());
    }

    public static async Task ReadAsync(ActorSystem system, IMaterializer materializer, long last)
    {
        var journal = PersistenceQuery.Get(system).ReadJournalFor<EtcdReadJournal>(EtcdReadJournal.Identifier);
        await journal.EventsByTag("order", Offset.Sequence(last)).RunForeach(Project, materializer);
    }

    private static void Project(EventEnvelope envelope) => Console.WriteLine(envelope.Event);

    internal interface IVault
    {
        Task<string> ReadAsync(string name, CancellationToken stop);
    }

    internal sealed record Ordered(string What);

    internal sealed class Tagger : IWriteEventAdapter
    {
        public string Manifest(object evt) => "";

        public object ToJournal(object evt) => new Tagged(evt, ["order"]);
    }
}
