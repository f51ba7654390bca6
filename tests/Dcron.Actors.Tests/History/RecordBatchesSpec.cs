using Dcron.Actors.Wire;
using Dcron.Actors.Wire.Ends;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Primitives;
using Google.Protobuf;
using static Dcron.Actors.Tests.History.HistoryRecords;
using Proto = Dcron.Actors.Wire.Proto;

namespace Dcron.Actors.Tests.History;

public sealed class RecordBatchesSpec
{
    private static readonly WireType Row = RecordBatches.CreateWireType("ra");

    [Fact]
    public void Matches_Protobufs_encoding_and_leaks_no_fields_between_records()
    {
        var result = new AttemptResult(Outcome.Failed, 3, "why", Noon, Noon)
        {
            Usage = new(TimeSpan.FromSeconds(1), 9),
        };
        var full = new AttemptRecord(
            new(new(Backup, Noon, "m1"), "n1", 2),
            Trigger.Manual,
            4,
            result,
            "größer",
            5,
            HistoryPolicy.Default
        )
        {
            PlannedAt = Noon,
            ExpectedStartAt = Noon.AddSeconds(1),
            ManualRunRequest = new RunRequest(true, RunOverrides.None),
        };
        var zero = DateTimeOffset.UnixEpoch;
        var bare = new AttemptRecord(
            new(new(Backup, zero, ""), "", 0),
            Trigger.Schedule,
            0,
            new(Outcome.Lost, null, "", null, zero),
            "",
            0,
            new(0, null)
        );
        var batch = new RecordAttempts(new(-7), 8, [full, bare, full]);

        var bytes = Row.Serialize(batch);

        Assert.Equal(AsProtobuf(batch), bytes);
        Assert.Equal(bytes, AsProtobuf((RecordAttempts)Row.Deserialize([.. bytes, 0x78, 1]))); // with an unknown field from a later release
    }

    [Fact]
    public void Allocates_far_less_than_Protobuf_would()
    {
        var batch = new RecordAttempts(new(7), 8, [.. Enumerable.Range(0, 2_000).Select(i => Attempt(i, output: ""))]);
        var ours = MeasureBytesPerRecord(() => Row.Deserialize(Row.Serialize(batch)));
        var plain = MeasureBytesPerRecord(() =>
            Proto.RecordAttempts.Parser.ParseFrom(AsProtobuf(batch)).Records.Select(r => r.ToCore()).ToList()
        );
        TestContext.Current.TestOutputHelper?.WriteLine($"{ours} bytes an end, against {plain}");
        Assert.InRange(ours, 0, plain * 2 / 3);

        long MeasureBytesPerRecord(Func<object> roundTrip)
        {
            roundTrip();
            var before = GC.GetAllocatedBytesForCurrentThread();
            roundTrip();
            return (GC.GetAllocatedBytesForCurrentThread() - before) / batch.Records.Length;
        }
    }

    private static byte[] AsProtobuf(RecordAttempts batch) =>
        new Proto.RecordAttempts
        {
            From = batch.Sender.Value,
            Number = batch.BatchNumber,
            Records = { batch.Records.Select(r => r.ToProto()) },
        }.ToByteArray();
}
