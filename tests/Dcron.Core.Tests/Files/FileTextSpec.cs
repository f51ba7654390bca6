using System.Text;
using Dcron.Core.Files;

namespace Dcron.Core.Tests.Files;

public sealed class FileTextSpec
{
    private const string Text = "# Daten für den Knoten\nname = \"Größe\"\n";

    public static TheoryData<string> Encodings => ["utf-8", "utf-16", "utf-16BE", "utf-32", "utf-32BE"];

    [Theory, MemberData(nameof(Encodings))]
    public void Detects_the_encoding_from_the_byte_order_mark(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        Assert.Equal(Text, FileText.Decode([.. encoding.GetPreamble(), .. encoding.GetBytes(Text)]));
    }

    [Theory]
    [InlineData("a\nb\n")]
    [InlineData("a\r\nb\r\n")]
    [InlineData("a\rb\r")]
    [InlineData("a\r\nb\r")]
    public void Normalizes_line_endings(string text) =>
        Assert.Equal("a\nb\n", FileText.Decode(Encoding.UTF8.GetBytes(text)));

    [Fact]
    public void Refuses_a_legacy_code_page_with_its_line_and_the_remedy()
    {
        var wrong = Assert.Throws<UnreadableTextException>(() =>
            FileText.Decode(Encoding.Latin1.GetBytes("a = 1\n" + Text))
        );
        Assert.Equal(
            "is not valid UTF-8; in windows-1252, line 2, column 10 reads 'ü'. "
                + "If that is correct, convert the file: iconv -f WINDOWS-1252 -t UTF-8",
            wrong.Message
        );
    }

    [Fact]
    public void Names_the_line_of_a_single_broken_character()
    {
        var wrong = Assert.Throws<UnreadableTextException>(() =>
            FileText.Decode([.. "ok\nGröße "u8, 0xFF, .. " x\n"u8])
        );
        Assert.StartsWith(
            "is not valid UTF-8: line 2, column 7 has an invalid character",
            wrong.Message,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("utf-16", "UTF-16LE")]
    [InlineData("utf-16BE", "UTF-16BE")]
    public void Rejects_UTF_16_without_a_byte_order_mark(string encoding, string named)
    {
        // This case needs its own check, because ASCII text encoded as UTF-16 is also valid UTF-8.
        var wrong = Assert.Throws<UnreadableTextException>(() =>
            FileText.Decode(Encoding.GetEncoding(encoding).GetBytes("0 3 * * * backup\n"))
        );
        Assert.Contains($"iconv -f {named} ", wrong.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(new byte[] { 0x1F, 0x8B, 8, 0, 0, 0, 0, 0 }, "is not valid UTF-8 (line 1)")]
    [InlineData(new byte[] { (byte)'a', 0, 0, 0, (byte)'b', (byte)'c' }, "is not a text file")]
    public void Rejects_binary_content(byte[] bytes, string message) =>
        Assert.StartsWith(
            message,
            Assert.Throws<UnreadableTextException>(() => FileText.Decode(bytes)).Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void Decodes_an_empty_file_as_an_empty_string() => Assert.Equal("", FileText.Decode([]));
}
