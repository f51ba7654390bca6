using System.Text;
using System.Text.Json;
using Dcron.Actors.Backups;

namespace Dcron.Actors.Tests.Backups;

public sealed class BackupFileReaderSpec
{
    [Theory]
    [InlineData("", ' ', "is not a Dcron backup")]
    [InlineData("", 'x', "is not a Dcron backup")]
    [InlineData("""{"dcronBackup": 1,""", ' ', "is not page data")]
    [InlineData("{\"dcronBackup\": 1, \"pages\": [\"", 'A', "is not page data")]
    public void Rejects_endless_input_after_a_bounded_read(string beginning, char filler, string cause) =>
        Assert.Contains(
            cause,
            GetReadError(new BackupFileReader(long.MaxValue), beginning, new string(filler, 1 << 20)),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData(0)]
    [InlineData(4000)]
    public void Refuses_more_pages_than_the_node_has_memory_for(int pageLength)
    {
        var pages = string.Concat(Enumerable.Repeat($"\"{new string('A', pageLength)}\",", 1000));

        Assert.Contains(
            "more memory",
            GetReadError(new BackupFileReader(1 << 20), """{"dcronBackup": 1, "pages": [""", pages),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Reads_pages_that_span_many_chunks_of_a_stream()
    {
        var random = new Random(1);
        List<ReadOnlyMemory<byte>> pages =
        [
            .. Enumerable
                .Range(0, 20)
                .Select(i => (ReadOnlyMemory<byte>)random.GetItems<byte>([0, 7, 251, 255], i * 30_001)),
        ];
        var written = BackupFile.Create(DateTimeOffset.UnixEpoch, default, pages);
        using var stream = new MemoryStream(JsonSerializer.SerializeToUtf8Bytes(written, BackupFile.JsonOptions));

        var read = await BackupFile.ReadAsync(stream, TestContext.Current.CancellationToken);

        Assert.Equal((written.Sha256, 20), (read.Sha256, read.Pages.Count));
    }

    private static string GetReadError(BackupFileReader reader, string beginning, string repeated) =>
        Assert
            .Throws<InvalidDataException>(() =>
            {
                reader.Append(Encoding.UTF8.GetBytes(beginning));
                var bytes = Encoding.UTF8.GetBytes(repeated);
                for (var i = 0; i < 80; i++)
                    reader.Append(bytes);
            })
            .Message;
}
