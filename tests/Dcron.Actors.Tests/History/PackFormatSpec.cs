using Dcron.Actors.History.Packs;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.History;

/// <summary>Existing stores contain these bytes, so the format must never change.</summary>
public sealed class PackFormatSpec
{
    private const string Entry =
        "1C00"
        + "0600"
        + "0200"
        + "71"
        + "05"
        + "76"
        + "6261636B7570"
        + "6E31"
        + "06"
        + "00"
        + "AFEA01"
        + "14"
        + "04"
        + "10"
        + "0E"
        + "8001";

    // The header, then the entry as an uncompressed Brotli block.
    private const string Data = "01" + "0900000000000000" + "1C000000" + "8B0D80" + Entry + "03";

    private static readonly DateTimeOffset Due = DateTimeOffset.FromUnixTimeSeconds(1_800_000_005);

    private static readonly AttemptRecord Record = new(
        new AttemptId(ExecutionId.Scheduled(JobId.Parse("backup"), Due), "n1", 1),
        Trigger.Schedule,
        3,
        new AttemptResult(Outcome.Succeeded, 0, "", Due.AddMilliseconds(12), Due.AddMilliseconds(20))
        {
            Usage = new(TimeSpan.FromMilliseconds(7), 64),
        },
        "",
        0,
        HistoryPolicy.Default
    )
    {
        PlannedAt = Due.AddSeconds(-15),
        ExpectedStartAt = Due.AddMilliseconds(10),
    };

    [Fact]
    public void Writes_and_reads_an_entry_in_the_released_format()
    {
        var bytes = new byte[PackEntry.MaxLength];
        Assert.Equal(Entry, Convert.ToHexString(bytes, 0, PackEntry.Write(Record, bytes)));
        Assert.Equal([Record], Read(Data));
    }

    [Fact]
    public void The_error_for_a_corrupt_pack_names_the_pack() =>
        Assert.StartsWith(
            "Pack 77 of the history (shelf 1, ",
            Assert.Throws<InvalidDataException>(() => Read(Data[..^8])).Message,
            StringComparison.Ordinal
        );

    private static List<AttemptRecord> Read(string data)
    {
        var names = new PackedNames(null);
        var records = new List<AttemptRecord>();
        foreach (
            var entry in PackData.EnumerateEntries(
                new Pack(1, Due.ToUnixTimeSeconds(), Due.ToUnixTimeSeconds(), 77, Convert.FromHexString(data))
            )
        )
            records.AddRange(entry.Read(names.Jobs[names.GetJobIndex(entry)], names.GetNodeName(entry), 0).ToRecords());
        return records;
    }
}
