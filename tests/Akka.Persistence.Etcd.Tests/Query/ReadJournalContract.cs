using System.Collections.Immutable;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Dcron.Testing.Servers;

namespace Akka.Persistence.Etcd.Tests.Query;

/// <summary>The guarantees of Akka.Persistence.Query: current queries complete with the data that existed when they
/// started, and live queries continue. Each journal's specs derive from the subclasses and supply the
/// configuration.</summary>
public abstract class ReadJournalContract : IAsyncLifetime
{
    private ActorSystem? system;
    private ActorMaterializer? materializer;
    private IReadJournal? journal;

    protected ActorSystem System => system ?? throw new InvalidOperationException("The contract has not been started.");

    protected IMaterializer Materializer =>
        materializer ?? throw new InvalidOperationException("The contract has not been started.");

    /// <summary>Returns a configuration with the journal and an empty store. <see cref="TextAdapter"/> is then added to
    /// <see cref="JournalId"/>.</summary>
    protected abstract Task<Config> ConfigureAsync();

    /// <summary>The path of the write journal in the configuration.</summary>
    protected abstract string JournalId { get; }

    protected abstract IReadJournal Open(ActorSystem system);

    public async ValueTask InitializeAsync()
    {
        var adapters = ConfigurationFactory.ParseString(
            $$"""
            akka.loglevel = WARNING
            akka.persistence.journal.plugin = "{{JournalId}}"
            {{JournalId}} {
              event-adapters.text = "{{typeof(TextAdapter).AssemblyQualifiedName}}"
              event-adapter-bindings."System.String" = text
            }
            """
        );
        system = ActorSystem.Create("contract", adapters.WithFallback(await ConfigureAsync()));
        materializer = system.Materializer();
        // Run off the test runner's few threads, because opening a journal may block on an actor.
        journal = await Task.Run(() => Open(system));
    }

    public virtual async ValueTask DisposeAsync()
    {
        materializer?.Dispose();
        if (system is not null)
            await system.Terminate();
        GC.SuppressFinalize(this);
    }

    protected TQuery Journal<TQuery>()
        where TQuery : IReadJournal => Assert.IsAssignableFrom<TQuery>(journal);

    /// <summary>Creates a writer and persists the texts one at a time.</summary>
    protected async Task<IActorRef> CreateWriterAsync(string id, params string[] texts)
    {
        var writer = System.ActorOf(Props.Create(() => new EventWriter(id)));
        if (texts.Length > 0)
            await WriteAsync(writer, texts);
        return writer;
    }

    private protected static Task<long> WriteAsync(IActorRef writer, params string[] texts) =>
        writer.Ask<long>(new EventWriter.Write([.. texts]), Patience);

    private protected static Task<long> WriteAtomicallyAsync(IActorRef writer, IEnumerable<string> texts) =>
        writer.Ask<long>(new EventWriter.WriteAtomically([.. texts]), Patience);

    private protected static Task<long> DeleteAsync(IActorRef writer, long toSequenceNr) =>
        writer.Ask<long>(new EventWriter.Delete(toSequenceNr), Patience);

    protected async Task<ImmutableList<T>> ReadAllAsync<T>(Source<T, NotUsed> source) =>
        (await source.RunWith(Sink.Seq<T>(), Materializer).WaitAsync(Patience, TimeProvider.System)).ToImmutableList();

    private protected ReadProbe<T> Probe<T>(Source<T, NotUsed> source) => ReadProbe.Create(source, Materializer);

    protected static string[] NumberedEvents(string id, int count) =>
        [.. Enumerable.Range(1, count).Select(i => $"{id}-{i}")];
}
