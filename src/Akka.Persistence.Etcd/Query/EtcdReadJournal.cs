using Akka.Actor;
using Akka.Persistence.Etcd.Chunks;
using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Journal;
using Akka.Streams;
using Akka.Streams.Dsl;

namespace Akka.Persistence.Etcd.Query;

/// <summary>The read journal <c>akka.persistence.query.journal.etcd</c>. Live streams resume automatically after a lost
/// connection or a compaction, without gaps or duplicates, and apply backpressure.</summary>
/// <remarks>Offsets for events by tag and for all events are exclusive <see cref="Sequence"/> values. They follow
/// etcd's commit order, are unique across persistence ids and never expire, but are not interchangeable between the two
/// queries. For events by persistence id, the offset is the sequence number.</remarks>
public sealed class EtcdReadJournal
    : IPersistenceIdsQuery,
        ICurrentPersistenceIdsQuery,
        IEventsByPersistenceIdQuery,
        ICurrentEventsByPersistenceIdQuery,
        IEventsByTagQuery,
        ICurrentEventsByTagQuery,
        IAllEventsQuery,
        ICurrentAllEventsQuery
{
    /// <summary>The plugin id, to be given to <see cref="PersistenceQuery"/>.</summary>
    public const string Identifier = "akka.persistence.query.journal.etcd";

    private const int MaxConcurrentChunkReads = 2;

    private readonly PersistenceIds persistenceIdsQuery;
    private readonly EventsById eventsByIdQuery;
    private readonly EventsByTag eventsByTagQuery;
    private readonly AllEvents allEventsQuery;

    /// <summary>Called by <see cref="PersistenceQuery"/>.</summary>
    /// <param name="system">The actor system that provides the settings and serializers.</param>
    /// <param name="config">The plugin's section.</param>
    /// <exception cref="ConfigurationException">A setting is unknown or out of range; the message names it.</exception>
    public EtcdReadJournal(ExtendedActorSystem system, Config config)
    {
        var settings = ReadSettings.From(config);
        var etcd = GetAccess(system, config, settings.WritePlugin);
        var log = Logging.GetLogger(system, typeof(EtcdReadJournal));
        var connection = etcd.Connection;
        var keys = etcd.Keys;
        var clock = TimeProvider.System;
        var chunks = new ChunkStore(connection, MaxConcurrentChunkReads);
        var reader = new EventReader(connection, keys, chunks, settings.MaxPageEvents, settings.PageBytes);
        var serializer = new EventSerializer(system, keys, defaultSerializer: "", clock);
        var envelopes = new EventEnvelopeFactory(
            serializer,
            Persistence.Instance.Apply(system).AdaptersFor(settings.WritePlugin)
        );
        persistenceIdsQuery = new PersistenceIds(connection, keys, log, clock);
        var highestSequenceNr = new HighestSequenceNrReader(connection, keys);
        eventsByIdQuery = new EventsById(connection, keys, reader, highestSequenceNr, envelopes, log, clock);
        eventsByTagQuery = new EventsByTag(connection, keys, reader, envelopes, settings, log, clock);
        allEventsQuery = new AllEvents(connection, keys, reader, envelopes, settings, log, clock);
    }

    /// <summary>The default configuration, which <see cref="PersistenceQuery"/> looks up.</summary>
    public static Config DefaultConfiguration() => EtcdPersistence.DefaultConfiguration;

    /// <inheritdoc/>
    public Source<string, NotUsed> PersistenceIds() => Source.From(() => persistenceIdsQuery.ReadLiveAsync());

    /// <inheritdoc/>
    public Source<string, NotUsed> CurrentPersistenceIds() =>
        CreateFiniteSource(() => persistenceIdsQuery.ReadCurrentAsync());

    /// <inheritdoc/>
    public Source<EventEnvelope, NotUsed> EventsByPersistenceId(
        string persistenceId,
        long fromSequenceNr,
        long toSequenceNr
    ) => CreateFiniteSource(() => eventsByIdQuery.ReadLiveAsync(persistenceId, fromSequenceNr, toSequenceNr));

    /// <inheritdoc/>
    public Source<EventEnvelope, NotUsed> CurrentEventsByPersistenceId(
        string persistenceId,
        long fromSequenceNr,
        long toSequenceNr
    ) => CreateFiniteSource(() => eventsByIdQuery.ReadCurrentAsync(persistenceId, fromSequenceNr, toSequenceNr));

    /// <inheritdoc/>
    public Source<EventEnvelope, NotUsed> EventsByTag(string tag, Offset offset) =>
        Source.From(() => eventsByTagQuery.ReadLiveAsync(tag, offset));

    /// <inheritdoc/>
    public Source<EventEnvelope, NotUsed> CurrentEventsByTag(string tag, Offset offset) =>
        CreateFiniteSource(() => eventsByTagQuery.ReadCurrentAsync(tag, offset));

    /// <inheritdoc/>
    public Source<EventEnvelope, NotUsed> AllEvents(Offset offset) =>
        Source.From(() => allEventsQuery.ReadLiveAsync(offset));

    /// <inheritdoc/>
    public Source<EventEnvelope, NotUsed> CurrentAllEvents(Offset offset) =>
        CreateFiniteSource(() => allEventsQuery.ReadCurrentAsync(offset));

    // An enumerable signals its end only on the next pull. The buffer pulls ahead, so that the stream completes with
    // its last element.
    private static Source<T, NotUsed> CreateFiniteSource<T>(Func<IAsyncEnumerable<T>> elements) =>
        Source.From(elements).Buffer(1, OverflowStrategy.Backpressure);

    // Without its own connection, the read journal uses that of its write-plugin.
    private static EtcdAccess GetAccess(ExtendedActorSystem system, Config own, string writePlugin)
    {
        var hasOwn = own.HasPath(PluginConnection.SectionName) && !own.GetConfig(PluginConnection.SectionName).IsEmpty;
        var persistence = EtcdPersistence.Get(system);
        if (hasOwn)
            return persistence.GetAccess(Identifier, own);
        var config = system.Settings.Config;
        return persistence.GetAccess(writePlugin, config.HasPath(writePlugin) ? config.GetConfig(writePlugin) : null);
    }
}

/// <summary>Creates the read journal for Akka.Persistence.Query, which finds this class in the configuration.</summary>
public sealed class EtcdReadJournalProvider(ExtendedActorSystem system, Config config) : IReadJournalProvider
{
    /// <inheritdoc/>
    public IReadJournal GetReadJournal() => new EtcdReadJournal(system, config);
}
