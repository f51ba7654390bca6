using System.IO.Compression;
using Dcron.Actors.Protocol;
using Dcron.Actors.Upgrades;
using Google.Protobuf;

namespace Dcron.Actors.Wire.Journal;

/// <summary>Serializes a partition's journal entries and snapshots event by event and job by job, to avoid a second
/// copy of thousands of them in memory. Large ones are compressed and prefixed with a zero byte. No Protobuf message
/// starts with zero, so a release without compression rejects them.</summary>
internal static class PartitionEntries
{
    public const int MinEventsToCompress = 200;

    public const int MinOpenExecutionsToCompress = 2000;

    private const byte CompressedMarker = 0;

    // The marker and the total length. The length detects truncation, which zlib does not report.
    private const int HeaderBytes = 1 + sizeof(int);

    private static readonly ZLibCompressionOptions FastCompression = new() { CompressionLevel = 2 };

    public static WireType CreateEventsWireType(string manifest) =>
        new(manifest, typeof(PartitionEvents), entry => Write((PartitionEvents)entry), ReadEvents);

    public static WireType CreateSnapshotWireType(string manifest) =>
        new(manifest, typeof(PartitionSnapshot), snapshot => Write((PartitionSnapshot)snapshot), ReadSnapshot);

    /// <summary>Disables compression for a large entry if the store's format does not allow it yet.</summary>
    public static PartitionEvents WithCompressionIfAllowed(this PartitionEvents entry, FormatGate? gate)
    {
        var mustSkip = IsLargeEnoughToCompress(entry) && gate?.TryEnable(StoreFormat.V2) == false;
        return mustSkip ? entry with { SkipCompression = true } : entry;
    }

    public static PartitionSnapshot WithCompressionIfAllowed(this PartitionSnapshot snapshot, FormatGate? gate)
    {
        var mustSkip = IsLargeEnoughToCompress(snapshot) && gate?.TryEnable(StoreFormat.V2) == false;
        return mustSkip ? snapshot with { SkipCompression = true } : snapshot;
    }

    private static bool IsLargeEnoughToCompress(PartitionEvents entry) => entry.Events.Length >= MinEventsToCompress;

    private static bool IsLargeEnoughToCompress(PartitionSnapshot snapshot) =>
        snapshot.Jobs.Sum(job => job.Open.Length) >= MinOpenExecutionsToCompress;

    private static byte[] Write(PartitionEvents entry) =>
        Write(
            Proto.PartitionEvents.EventsFieldNumber,
            entry.Events.Select(new RoutineEventMapper().ToProto),
            (entry with { Events = [] }).ToProto(),
            compress: !entry.SkipCompression && IsLargeEnoughToCompress(entry)
        );

    private static byte[] Write(PartitionSnapshot snapshot) =>
        Write(
            Proto.PartitionSnapshot.JobsFieldNumber,
            snapshot.Jobs.Select(new ArmedJobStateMapper().ToProto),
            (snapshot with { Jobs = [] }).ToProto(),
            compress: !snapshot.SkipCompression && IsLargeEnoughToCompress(snapshot)
        );

    private static byte[] Write(int field, IEnumerable<IMessage> items, IMessage rest, bool compress)
    {
        var bytes = new MemoryStream();
        if (compress)
            bytes.Write([CompressedMarker, 0, 0, 0, 0]);
        using (var output = new CodedOutputStream(compress ? new ZLibStream(bytes, FastCompression) : bytes))
        {
            foreach (var item in items)
            {
                output.WriteTag(field, WireFormat.WireType.LengthDelimited);
                output.WriteMessage(item);
            }

            rest.WriteTo(output);
        }

        var written = bytes.ToArray();
        if (compress)
            BinaryPrimitives.WriteInt32LittleEndian(written.AsSpan(1), written.Length);
        return written;
    }

    private static PartitionEvents ReadEvents(byte[] bytes)
    {
        using var input = OpenInputStream(bytes);
        return Proto.PartitionEvents.Parser.ParseFrom(input).ToCore();
    }

    // Reads job by job: parsing a million jobs as one message leaves 1.2 GB of garbage in generation 2.
    private static PartitionSnapshot ReadSnapshot(byte[] bytes)
    {
        using var input = OpenInputStream(bytes);
        var jobs = new List<JobState>();
        var jobTag = WireFormat.MakeTag(Proto.PartitionSnapshot.JobsFieldNumber, WireFormat.WireType.LengthDelimited);
        while (input.MaybeConsumeTag(jobTag))
        {
            var job = new Proto.JobState();
            input.ReadMessage(job);
            jobs.Add(job.ToCore());
        }

        var rest = Proto.PartitionSnapshot.Parser.ParseFrom(input).ToCore();
        return rest with { Jobs = [.. jobs, .. rest.Jobs] };
    }

    private static CodedInputStream OpenInputStream(byte[] bytes)
    {
        if (bytes is not [CompressedMarker, ..])
            return new CodedInputStream(bytes);
        if (bytes.Length <= HeaderBytes || BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(1)) != bytes.Length)
            throw new InvalidDataException("Its length does not match the recorded length.");
        var compressed = new MemoryStream(bytes, HeaderBytes, bytes.Length - HeaderBytes);
        return new CodedInputStream(new ZLibStream(compressed, CompressionMode.Decompress));
    }
}
