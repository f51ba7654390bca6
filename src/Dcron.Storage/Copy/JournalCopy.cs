using Akka.Persistence;
using Dcron.Actors.Wire;
using Dcron.Storage.Options;

namespace Dcron.Storage.Copy;

/// <summary>Copies all streams and snapshots, preserving their bytes, sequence numbers and writer ids.</summary>
internal sealed class JournalCopy(SqliteConnection source, StorageOptions targetOptions) : ICopyPart
{
    private const int PageSize = 200;

    private readonly TargetJournal target = new(targetOptions);

    public string Name => "journal";

    public async Task CopyAsync(CancellationToken cancel)
    {
        var empty = new RawPayload("", []);
        foreach (var (id, first, deleted, _) in ReadStreams())
        {
            // The etcd plugin requires a stream to start at event 1. If the source has deleted that event, write a
            // placeholder, which DeleteEventsAsync removes below.
            if (first > 1)
                await target.WriteEventsAsync([new Persistent(empty, 1, id, writerGuid: "copy")], cancel);
            // The copy includes the last deleted event, which preserves the sequence number of an otherwise empty
            // stream.
            foreach (var page in ReadEvents(id, after: 0).Chunk(PageSize))
                await target.WriteEventsAsync(page, cancel);
            if (deleted > 0)
                await target.DeleteEventsAsync(id, deleted, cancel);
        }

        foreach (var snapshot in ReadSnapshots())
            await target.SaveSnapshotAsync(snapshot, cancel);
    }

    public async Task<string> VerifyAsync(CancellationToken cancel)
    {
        var streams = 0;
        var events = 0L;
        var snapshots = 0;
        foreach (var (id, _, deleted, highest) in ReadStreams())
        {
            var from = 1L;
            foreach (var page in ReadEvents(id, deleted).Chunk(PageSize))
            {
                var (found, _) = await target.ReadEventsAsync(id, from, page[^1].SequenceNr, cancel);
                if (found.Count != page.Length || page.Zip(found, AreSame).Contains(false))
                    throw ICopyPart.CreateMismatchException($"the stream '{id}' from event {from}");
                from = page[^1].SequenceNr + 1;
                events += page.Length;
            }

            var (extra, _) = await target.ReadEventsAsync(id, from, long.MaxValue, cancel);
            if (extra.Count > 0 || (await target.ReadEventsAsync(id, 0, 0, cancel)).Highest != highest)
                throw ICopyPart.CreateMismatchException($"the end of the stream '{id}'");
            streams++;
        }

        foreach (var snapshot in ReadSnapshots())
        {
            var id = snapshot.Metadata.PersistenceId;
            var number = snapshot.Metadata.SequenceNr;
            var found = await target.LoadSnapshotAsync(id, number, cancel);
            if (found?.Metadata.SequenceNr != number || !((RawPayload)snapshot.Snapshot).IsSameAs(found.Snapshot))
                throw ICopyPart.CreateMismatchException($"snapshot {number} of '{id}'");
            snapshots++;
        }

        return $"streams {streams}, events {events}, snapshots {snapshots}";
    }

    public ValueTask DisposeAsync() => target.DisposeAsync();

    private static bool AreSame(IPersistentRepresentation a, IPersistentRepresentation b) =>
        a.SequenceNr == b.SequenceNr
        && a.WriterGuid == (b.WriterGuid ?? "")
        && ((RawPayload)a.Payload).IsSameAs(b.Payload);

    // Expects serializer, manifest and bytes as the first three columns.
    private static RawPayload ReadPayload(SqliteDataReader row) =>
        row.GetInt32(0) == DcronSerializer.SerializerId
            ? new RawPayload(row.GetString(1), row.GetFieldValue<byte[]>(2))
            : throw new StoreUnavailableException(
                $"The SQLite journal contains an entry that Dcron did not write: '{row.GetValue(1)}' (serializer {row.GetInt32(0)})."
            );

    private IEnumerable<(string Id, long First, long Deleted, long Highest)> ReadStreams() =>
        Query(
            "SELECT persistence_id, min(sequence_number), max(sequence_number * deleted), max(sequence_number) FROM journal GROUP BY 1",
            row => (row.GetString(0), row.GetInt64(1), Math.Max(row.GetInt64(1) - 1, row.GetInt64(2)), row.GetInt64(3))
        );

    private IEnumerable<IPersistentRepresentation> ReadEvents(string id, long after) =>
        Query(
            """
            SELECT identifier, manifest, message, sequence_number, coalesce(writer_uuid, ''), created FROM journal
            WHERE persistence_id = @id AND sequence_number > @after ORDER BY sequence_number
            """,
            row => new Persistent(
                ReadPayload(row),
                row.GetInt64(3),
                id,
                writerGuid: row.GetString(4),
                timestamp: row.GetInt64(5)
            ),
            new SqliteParameter("id", id),
            new SqliteParameter("after", after)
        );

    private IEnumerable<SelectedSnapshot> ReadSnapshots() =>
        Query(
            "SELECT serializer_id, manifest, snapshot, persistence_id, sequence_number, created FROM snapshot ORDER BY persistence_id, sequence_number",
            row => new SelectedSnapshot(
                new(row.GetString(3), row.GetInt64(4), new DateTime(row.GetInt64(5), DateTimeKind.Utc)),
                ReadPayload(row)
            )
        );

    private IEnumerable<T> Query<T>(string sql, Func<SqliteDataReader, T> read, params SqliteParameter[] parameters)
    {
        using var command = new SqliteCommand(sql, source);
        command.Parameters.AddRange(parameters);
        using var rows = command.ExecuteReader();
        while (rows.Read())
            yield return read(rows);
    }
}
