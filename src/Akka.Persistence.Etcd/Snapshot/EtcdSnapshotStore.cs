using Akka.Actor;
using Akka.Persistence.Etcd.Chunks;
using Akka.Persistence.Snapshot;
using AkkaSerialization = Akka.Serialization.Serialization;

namespace Akka.Persistence.Etcd.Snapshot;

/// <summary>The snapshot store plugin <c>akka.persistence.snapshot-store.etcd</c>. Snapshots may be of any size. Saving
/// at an existing sequence number replaces that snapshot. Nothing is deleted automatically.</summary>
public sealed class EtcdSnapshotStore : SnapshotStore
{
    private readonly ExtendedActorSystem system = (ExtendedActorSystem)Context.System;
    private readonly EtcdAccess etcd;
    private readonly SnapshotSettings settings;
    private readonly SnapshotIndex index;
    private readonly SnapshotLoader loader;
    private readonly SnapshotWriter writer;

    // Applies the saves and deletes of each persistence id in request order.
    private readonly KeyedTaskQueue writeQueue = new();

    /// <param name="config">The plugin's section.</param>
    /// <exception cref="ConfigurationException">A setting is unknown or out of range; the message names it.</exception>
    public EtcdSnapshotStore(Config config)
    {
        etcd = EtcdPersistence.Get(system).GetAccess(Self.Path.Name, config);
        settings = SnapshotSettings.From(config, Self.Path.Name);
        var chunks = new ChunkStore(etcd.Connection, settings.MaxChunksInFlight);
        index = new SnapshotIndex(etcd.Connection, etcd.Keys);
        loader = new SnapshotLoader(etcd.Keys, index, chunks);
        writer = new SnapshotWriter(etcd.Connection, etcd.Keys, chunks, settings.ChunkSize);
    }

    /// <inheritdoc/>
    protected override async Task<SelectedSnapshot?> LoadAsync(
        string persistenceId,
        SnapshotSelectionCriteria criteria,
        CancellationToken cancellationToken
    )
    {
        var began = TimeProvider.System.GetTimestamp();
        if (await loader.LoadAsync(persistenceId, criteria, cancellationToken) is not var (found, bytes))
            return null;

        var snapshot = system.Serialization.Deserialize(bytes, found.IndexEntry.Serializer, found.IndexEntry.Manifest);
        RecordMetrics("load", bytes.Length, began);
        return new SelectedSnapshot(found.Metadata, snapshot);
    }

    /// <inheritdoc/>
    protected override Task SaveAsync(SnapshotMetadata metadata, object snapshot, CancellationToken cancellationToken)
    {
        // Serialize before queuing, because the actor may modify the snapshot object.
        var serializer = system.Serialization.FindSerializerFor(snapshot, settings.DefaultSerializerName);
        var bytes = AkkaSerialization.WithTransport(system, (serializer, snapshot), static s =>
            s.serializer.ToBinary(s.snapshot)
        );
        var entry = new Proto.Index
        {
            Timestamp = metadata.Timestamp.Ticks,
            Serializer = serializer.Identifier,
            Manifest = AkkaSerialization.ManifestFor(serializer, snapshot),
            Size = bytes.Length,
        };
        var began = TimeProvider.System.GetTimestamp();
        return writeQueue.RunAsync(metadata.PersistenceId, async () =>
        {
            await writer.SaveAsync(metadata, entry, bytes, cancellationToken);
            RecordMetrics("save", bytes.Length, began);
        });
    }

    /// <inheritdoc/>
    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken cancellationToken)
    {
        var id = metadata.PersistenceId;
        var number = metadata.SequenceNr;
        if (metadata.Timestamp == DateTime.MinValue)
            return writeQueue.RunAsync(id, () => writer.DeleteRangeAsync(id, number, number, cancellationToken));

        var criteria = new SnapshotSelectionCriteria(number, metadata.Timestamp, number, metadata.Timestamp);
        return DeleteAsync(id, criteria, cancellationToken);
    }

    /// <inheritdoc/>
    protected override Task DeleteAsync(
        string persistenceId,
        SnapshotSelectionCriteria criteria,
        CancellationToken cancellationToken
    ) => writeQueue.RunAsync(persistenceId, async () =>
        {
            var minTimestamp = criteria.MinTimestamp ?? DateTime.MinValue;
            if (criteria.MaxTimeStamp == DateTime.MaxValue && minTimestamp == DateTime.MinValue)
            {
                var from = Math.Max(0, criteria.MinSequenceNr);
                await writer.DeleteRangeAsync(persistenceId, from, criteria.MaxSequenceNr, cancellationToken);
                return;
            }
            var matches = await index.FindAllAsync(persistenceId, criteria, cancellationToken);
            await writer.DeleteAsync(matches, cancellationToken);
        });

    /// <summary>Healthy while a quorum read from etcd succeeds.</summary>
    public override Task<PersistenceHealthCheckResult> CheckHealthAsync(
        CancellationToken cancellationToken = default
    ) => etcd.CheckPluginHealthAsync("snapshot store", cancellationToken);

    private static void RecordMetrics(string operation, int bytes, long began)
    {
        var tag = new KeyValuePair<string, object?>("operation", operation);
        EtcdMetrics.SnapshotDuration.Record(TimeProvider.System.GetElapsedTime(began).TotalSeconds, tag);
        EtcdMetrics.SnapshotBytes.Add(bytes, tag);
    }
}
