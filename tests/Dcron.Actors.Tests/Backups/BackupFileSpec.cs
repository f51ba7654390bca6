using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dcron.Actors.Backups;
using Dcron.Actors.Tests.Wire;
using Dcron.Core.Backups;

namespace Dcron.Actors.Tests.Backups;

public sealed class BackupFileSpec
{
    private static readonly BackupPage Page = (BackupPage)Samples.All.Single(sample => sample.Name == "bkp").Value;
    private static readonly BackupFile ValidBackup = BackupFile.Create(
        DateTimeOffset.UnixEpoch,
        new BackupContents().AddPage(Page),
        [BackupFile.Compress(Page)]
    );

    [Fact]
    public void Round_trips_after_an_editor_adds_a_BOM_and_CRLF()
    {
        var edited = "\uFEFF" + JsonNode.Parse(Serialize(ValidBackup))!.ToString().ReplaceLineEndings("\r\n") + "\r\n";

        Assert.Equal(
            Shape.Describe(Page),
            Shape.Describe(BackupFile.Read(Encoding.UTF8.GetBytes(edited)).ReadPages().Single())
        );
    }

    [Fact]
    public void Detects_truncation_at_any_length()
    {
        var bytes = Serialize(ValidBackup);

        for (var length = 14; length < bytes.Length; length++)
            Assert.Contains($"truncated after {length} bytes", GetReadError(bytes[..length]));
    }

    [Fact]
    public void Rejects_a_corrupt_or_missing_page()
    {
        for (var fromEnd = 10; fromEnd < 500; fromEnd += 7)
        {
            var bytes = Serialize(ValidBackup);
            bytes[^fromEnd] ^= 1;
            Assert.Contains("is damaged", GetReadError(bytes));
        }

        Assert.Contains("checksum", GetReadError(Serialize(ValidBackup with { Pages = [] })));
    }

    [Theory]
    [InlineData("", "is empty")]
    [InlineData("""{"name": "job", "schedule": "@daily"}""", "use 'dcron import'")]
    [InlineData("""{"dcronBackup": 2, "release": "0.0.1", "other": 1}""", "newer Dcron")]
    [InlineData("""{"dcronBackup": 1, "release": "99.0.0"}""", "newer Dcron (99.0.0)")]
    [InlineData("""{"dcronBackup": 1, "release": null}""", "is damaged")]
    public void Explains_why_an_empty_foreign_newer_or_damaged_file_is_rejected(string text, string cause) =>
        Assert.Contains(cause, GetReadError(Encoding.UTF8.GetBytes(text)));

    private static byte[] Serialize(BackupFile file) =>
        JsonSerializer.SerializeToUtf8Bytes(file, BackupFile.JsonOptions);

    private static string GetReadError(byte[] bytes) =>
        Assert.Throws<InvalidDataException>(() => BackupFile.Read(bytes)).Message;
}
