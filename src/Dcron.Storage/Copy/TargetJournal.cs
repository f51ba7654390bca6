using System.Threading.Channels;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Etcd;
using Akka.Persistence.Sql;
using Akka.Serialization;
using Dcron.Actors.Wire;
using Dcron.Storage.Options;
using Dcron.Storage.Sql;
using Npgsql;

namespace Dcron.Storage.Copy;

/// <summary>A serialized event or snapshot. It is never deserialized, so a copy also preserves types that this release
/// does not know.</summary>
internal sealed record RawPayload(string Manifest, byte[] Bytes)
{
    public bool IsSameAs(object? other) =>
        other is RawPayload that && that.Manifest == Manifest && that.Bytes.AsSpan().SequenceEqual(Bytes);
}

/// <summary>Replaces <see cref="DcronSerializer"/> during a copy, and passes the bytes through unchanged.</summary>
internal sealed class RawPayloadSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    public override int Identifier => DcronSerializer.SerializerId;

    public override string Manifest(object o) => ((RawPayload)o).Manifest;

    public override byte[] ToBinary(object obj) => ((RawPayload)obj).Bytes;

    public override object FromBinary(byte[] bytes, string manifest) => new RawPayload(manifest, bytes);
}

/// <summary>Accesses the target journal and snapshot store through the plugins that the node will use. Supports one
/// call at a time.</summary>
internal sealed class TargetJournal : IAsyncDisposable
{
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromMinutes(3);

    private static readonly Config PersistenceOnlyConfig = $$"""
        akka.loglevel = OFF
        akka.extensions = []
        akka.actor.provider = local
        akka.actor.serializers.stored = "{{typeof(RawPayloadSerializer).AssemblyQualifiedName}}"
        akka.actor.serialization-bindings { "{{typeof(RawPayload).AssemblyQualifiedName}}" = stored }
        akka.persistence.journal.sql.replay-filter.mode = off
        akka.persistence.journal.etcd.replay-filter.mode = off
        akka.persistence.etcd.compaction.interval = off
        """;

    private static readonly Config ExistingTablesConfig =
        "akka.persistence { journal.sql.auto-initialize = off, snapshot-store.sql.auto-initialize = off }";

    private readonly Channel<object> replies = Channel.CreateUnbounded<object>();
    private readonly ActorSystem system;
    private readonly IActorRef journal,
        snapshotStore,
        replyListener;
    private readonly NpgsqlDataSource? database;

    public TargetJournal(StorageOptions config, bool createsTables = true)
    {
        var hocon = PersistenceOnlyConfig
            .WithFallback(createsTables ? Config.Empty : ExistingTablesConfig)
            .WithFallback(PostgreSqlStartup.WithConnectionDefaults(config).Hocon)
            .WithFallback(SqlPersistence.DefaultConfiguration)
            .WithFallback(EtcdPersistence.DefaultConfiguration);
        var client = new EtcdPersistenceSetup().With(EtcdStoreOptions.Section, config.Etcd?.Settings.Client ?? new());
        system = ActorSystem.Create("copy", BootstrapSetup.Create().WithConfig(hocon).And(client));
        var plugins = Persistence.Instance.Apply(system);
        journal = plugins.JournalFor("");
        snapshotStore = plugins.SnapshotStoreFor("");
        replyListener = system.ActorOf(Props.Create(() => new Listener(replies.Writer)));
        database = createsTables && config.SqlJournal is { } sql ? NpgsqlDataSource.Create(sql.ConnectionString) : null;
    }

    /// <param name="events">Events of a single stream.</param>
    public async Task WriteEventsAsync(IReadOnlyList<IPersistentRepresentation> events, CancellationToken cancel)
    {
        journal.Tell(new WriteMessages([.. events.Select(e => new AtomicWrite(e))], replyListener, 1), replyListener);
        for (var written = 0; written < events.Count; )
            if (await ReceiveReplyAsync(cancel) is WriteMessageSuccess)
                written++;
        if (database is null)
            return;

        // The SQL plugin overwrites the writer id. Restore it, because replay uses it to discard events from a stale
        // writer.
        foreach (var byWriter in events.GroupBy(e => e.WriterGuid))
        {
            await using var update = database.CreateCommand(
                "UPDATE journal SET writer_uuid = $1 WHERE persistence_id = $2 AND sequence_number = ANY ($3)"
            );
            update.Parameters.AddWithValue(byWriter.Key);
            update.Parameters.AddWithValue(events[0].PersistenceId);
            update.Parameters.AddWithValue(byWriter.Select(e => e.SequenceNr).ToArray());
            await update.ExecuteNonQueryAsync(cancel);
        }
    }

    public Task DeleteEventsAsync(string id, long through, CancellationToken cancel) =>
        AskAsync(journal, new DeleteMessagesTo(id, through, replyListener), cancel);

    public async Task<(List<IPersistentRepresentation> Events, long Highest)> ReadEventsAsync(
        string id,
        long from,
        long through,
        CancellationToken cancel
    )
    {
        var events = new List<IPersistentRepresentation>();
        var replay = new ReplayMessages(from, through, long.MaxValue, id, replyListener);
        var answer = await AskAsync(journal, replay, cancel);
        for (; answer is ReplayedMessage replayed; answer = await ReceiveReplyAsync(cancel))
            events.Add(replayed.Persistent);
        return (events, ((RecoverySuccess)answer).HighestSequenceNr);
    }

    /// <summary>The decoded latest snapshot of a stream, followed by the entries since.</summary>
    public async Task<List<object>> ReadStateAsync(string id, CancellationToken cancel)
    {
        var snapshot = await LoadSnapshotAsync(id, long.MaxValue, cancel);
        var (events, _) = await ReadEventsAsync(id, (snapshot?.Metadata.SequenceNr ?? 0) + 1, long.MaxValue, cancel);
        var serializer = new DcronSerializer((ExtendedActorSystem)system);
        var stored = events.Select(e => e.Payload).Prepend(snapshot?.Snapshot).OfType<RawPayload>();
        return [.. stored.Select(raw => serializer.FromBinary(raw.Bytes, raw.Manifest))];
    }

    /// <summary>Saves a snapshot after the stream's last entry, so that no recovery reads the older data.</summary>
    public async Task ReplaceStateAsync(string id, object state, DateTimeOffset now, CancellationToken cancel)
    {
        var (_, highest) = await ReadEventsAsync(id, 0, 0, cancel);
        var serializer = new DcronSerializer((ExtendedActorSystem)system);
        var raw = new RawPayload(serializer.Manifest(state), serializer.ToBinary(state));
        await SaveSnapshotAsync(new(new(id, highest, now.UtcDateTime), raw), cancel);
    }

    public Task SaveSnapshotAsync(SelectedSnapshot snapshot, CancellationToken cancel) =>
        AskAsync(snapshotStore, new SaveSnapshot(snapshot.Metadata, snapshot.Snapshot), cancel);

    public async Task<SelectedSnapshot?> LoadSnapshotAsync(string id, long number, CancellationToken cancel) =>
        (
            (LoadSnapshotResult)
                await AskAsync(snapshotStore, new LoadSnapshot(id, SnapshotSelectionCriteria.Latest, number), cancel)
        ).Snapshot;

    public async ValueTask DisposeAsync()
    {
        await system.Terminate();
        if (database is not null)
            await database.DisposeAsync();
    }

    private Task<object> AskAsync(IActorRef plugin, object question, CancellationToken cancel)
    {
        plugin.Tell(question, replyListener);
        return ReceiveReplyAsync(cancel);
    }

    private async Task<object> ReceiveReplyAsync(CancellationToken cancel)
    {
        var reading = replies.Reader.ReadAsync(cancel).AsTask();
        var answer = await reading.WaitAsync(ReplyTimeout, TimeProvider.System, cancel);
        var fault = answer switch
        {
            WriteMessagesFailed m => m.Cause,
            WriteMessageFailure m => m.Cause,
            WriteMessageRejected m => m.Cause,
            DeleteMessagesFailure m => m.Cause,
            ReplayMessagesFailure m => m.Cause,
            SaveSnapshotFailure m => m.Cause,
            LoadSnapshotFailed m => m.Cause,
            _ => null,
        };
        return fault is null
            ? answer
            : throw new StoreUnavailableException($"The target journal failed: {fault.Message}", fault);
    }

    private sealed class Listener(ChannelWriter<object> answers) : UntypedActor
    {
        protected override void OnReceive(object message) => answers.TryWrite(message);
    }
}
