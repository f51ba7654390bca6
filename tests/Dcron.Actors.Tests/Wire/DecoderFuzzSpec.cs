using System.IO.Compression;
using System.Text.Json;
using Dcron.Actors.AkkaInternals.Frames;
using Dcron.Actors.Backups;
using Dcron.Actors.History.Packs;
using Dcron.Actors.Tests.History;
using Dcron.Actors.Wire;
using Dcron.Core.Backups;
using Google.Protobuf;
using Frames = Dcron.Actors.AkkaInternals.Frames.Proto;

namespace Dcron.Actors.Tests.Wire;

/// <summary>Corrupt bytes from a peer, store or file are either decoded or rejected with an
/// <see cref="InvalidDataException"/>.</summary>
public sealed class DecoderFuzzSpec
{
    private static readonly BackupPage Page = (BackupPage)Samples.All.Single(sample => sample.Name == "bkp").Value;

    public static TheoryData<string> Decoders => ["frame", "pack", "pack entries", "backup", "backup page"];

    [Theory, MemberData(nameof(Decoders))]
    public Task Survives_fuzzing(string decoder) =>
        GetFuzzer(decoder).RunAsync(inputs: decoder == "backup page" ? 300 : 3000);

    [Theory(Explicit = true), MemberData(nameof(Decoders))]
    public Task Survives_fuzzing_for_longer(string decoder) => GetFuzzer(decoder).ExploreAsync(Decoders.Count);

    // Compression and checksums reject nearly every mutation, so the inner formats are fuzzed separately.
    private static Fuzzer GetFuzzer(string decoder) =>
        decoder switch
        {
            "frame" => CreateFuzzer([.. FrameCorpus()], ReadFrame),
            "pack" => CreateFuzzer([PackData.Compress(PackEntries(), order: 1)], ReadPack),
            "pack entries" => CreateFuzzer([PackEntries()], entries => ReadPack(PackData.Compress(entries, order: 1))),
            "backup" => CreateFuzzer(
                [
                    JsonSerializer.SerializeToUtf8Bytes(
                        CreateBackupFile(BackupFile.Compress(Page)),
                        BackupFile.JsonOptions
                    ),
                ],
                bytes => BackupFile.Read(bytes)
            ),
            _ => CreateFuzzer([WireTable.ByType[typeof(BackupPage)].Serialize(Page)], ReadPage),
        };

    private static Fuzzer CreateFuzzer(byte[][] corpus, Action<byte[]> decode) => new(corpus, bytes =>
        {
            try
            {
                decode(bytes);
                return true;
            }
            catch (InvalidDataException)
            {
                return false;
            }
        });

    private static IEnumerable<byte[]> FrameCorpus()
    {
        var place = new Frames.Place
        {
            Protocol = "tcp",
            System = "dcron",
            Host = "127.0.0.1",
            Port = 4053,
        };
        var join = new Frames.Join
        {
            Process = new() { Place = place, Uid = 7 },
            Roles = { "executor" },
        };
        byte[][] akkaFrames =
        [
            new Frames.Frame
            {
                Control = new()
                {
                    Command = 1,
                    Handshake = new() { Origin = place, Uid = 7 },
                },
            }.ToByteArray(),
            DeliveryFrame(5, "Akka.Cluster.InternalClusterAction+Join, Akka.Cluster", join.ToByteArray()),
            DeliveryFrame(
                6,
                "",
                new Frames.Wrapper
                {
                    Content = new() { Serializer = 5, Manifest = "HB" },
                }.ToByteArray()
            ),
        ];
        var dcronFrames =
            from sample in Samples.All
            let row = WireTable.ByType[sample.Value.GetType()]
            select DeliveryFrame(DcronSerializer.SerializerId, row.Manifest, row.Serialize(sample.Value));
        // Repeat the Akka frames, so that they are chosen about as often as all of Dcron's messages.
        return Enumerable.Repeat(akkaFrames, 50).SelectMany(frames => frames).Concat(dcronFrames);
    }

    private static byte[] DeliveryFrame(int serializer, string manifest, byte[] body)
    {
        var content = new Frames.Content
        {
            Serializer = serializer,
            Manifest = manifest,
            Body = ByteString.CopyFrom(body),
        };
        return new Frames.Frame
        {
            Delivery = new Frames.Delivery { Envelope = new() { Content = content } }.ToByteString(),
        }.ToByteArray();
    }

    private static void ReadFrame(byte[] bytes)
    {
        if (FrameReader.Read(bytes) is not Frame.Delivery { Content: Content.Message message })
            return;
        try
        {
            message.MessageType.Deserialize(message.Body.ToArray());
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The serializer, the message gate and executor links reject a message on any exception, so only the time
            // and memory limits are checked here.
            throw new InvalidDataException(e.Message, e);
        }
    }

    private static byte[] PackEntries()
    {
        var buffer = new byte[PackEntry.MaxLength];
        return
        [
            .. Enumerable
                .Range(0, 3)
                .SelectMany(second => buffer[..PackEntry.Write(HistoryRecords.Attempt(second, output: ""), buffer)]),
        ];
    }

    private static void ReadPack(byte[] data)
    {
        var names = new PackedNames(null);
        var due = HistoryRecords.Noon.ToUnixTimeSeconds();
        var pack = new Pack(1, due, due, 1, data);
        var order = PackData.GetWriteOrder(pack);
        foreach (var entry in PackData.EnumerateEntries(pack))
            entry.Read(names.Jobs[names.GetJobIndex(entry)], names.GetNodeName(entry), order).MergeWith(null);
    }

    private static void ReadPage(byte[] page)
    {
        using var compressed = new MemoryStream();
        using (var zip = new ZLibStream(compressed, CompressionLevel.Fastest, leaveOpen: true))
            zip.Write(page);
        Assert.Single(CreateBackupFile(compressed.ToArray()).ReadPages());
    }

    private static BackupFile CreateBackupFile(byte[] page) =>
        BackupFile.Create(DateTimeOffset.UnixEpoch, default, [page]);
}
