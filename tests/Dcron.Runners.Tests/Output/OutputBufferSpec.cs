using System.Text;
using CsCheck;
using Dcron.Core.Executions;
using Dcron.Runners.Output;

namespace Dcron.Runners.Tests.Output;

public sealed class OutputBufferSpec
{
    private static readonly string[] SampleCharacters = ["a", "ö", "漢", "🚀", "\n"];

    [Fact]
    public void Is_empty_when_nothing_was_written()
    {
        var buffer = new OutputBuffer();
        Assert.Equal(("", 0L, 0L), (buffer.ToText(), buffer.OmittedBytes, buffer.BytesWritten));
    }

    [Fact]
    public void Keeps_everything_up_to_the_cap()
    {
        var buffer = new OutputBuffer(10);
        buffer.Append("hello");
        buffer.Append("world");
        Assert.Equal(("helloworld", 0L), (buffer.ToText(), buffer.OmittedBytes));
    }

    [Fact]
    public void Keeps_head_and_tail_and_reports_the_bytes_cut()
    {
        var buffer = new OutputBuffer(10);
        buffer.Append("abcdefghijklmnopqrstuvwxyz");
        Assert.Equal(("abcde\n[... 16 bytes cut ...]\nvwxyz", 16L), (buffer.ToText(), buffer.OmittedBytes));
    }

    [Fact]
    public void The_result_does_not_depend_on_how_writes_are_chunked() =>
        Gen.Select(Gen.Byte.Array[0, 200], Gen.Int[0, 64], Gen.Int[1, 20])
            .Seeded()
            .Sample(
                (bytes, capacity, step) =>
                {
                    var whole = new OutputBuffer(capacity);
                    whole.Append(bytes);
                    var pieces = new OutputBuffer(capacity);
                    foreach (var piece in bytes.Chunk(step))
                        pieces.Append(piece);
                    Assert.Equal((whole.ToText(), whole.OmittedBytes), (pieces.ToText(), pieces.OmittedBytes));
                }
            );

    [Fact]
    public void Keeps_exactly_head_and_tail_of_plain_text() =>
        Gen.Select(Gen.Char['a', 'z'].Array[0, 200], Gen.Int[0, 64])
            .Seeded()
            .Sample(
                (chars, capacity) =>
                {
                    var buffer = new OutputBuffer(capacity);
                    buffer.Append(new string(chars));
                    var head = capacity / 2;
                    var expected =
                        chars.Length <= capacity
                            ? new string(chars)
                            : $"{new string(chars[..head])}\n[... {chars.Length - capacity} bytes cut ...]\n{new string(chars[^(capacity - head)..])}";
                    Assert.Equal(expected, buffer.ToText());
                }
            );

    [Fact]
    public void Never_splits_a_character_at_the_cut() =>
        Gen.Select(Gen.Int[1, 60], Gen.Int[0, 3])
            .Seeded()
            .Sample(
                (capacity, shift) =>
                {
                    var buffer = new OutputBuffer(capacity);
                    var text = new string('x', shift) + string.Concat(Enumerable.Repeat("é€😀", 30));
                    buffer.Append(text);
                    var parts = buffer.ToText().Split('\n');
                    Assert.StartsWith(parts[0], text, StringComparison.Ordinal);
                    Assert.EndsWith(parts[2], text, StringComparison.Ordinal);
                    Assert.Equal(
                        buffer.BytesWritten,
                        buffer.OmittedBytes
                            + Encoding.UTF8.GetByteCount(parts[0])
                            + Encoding.UTF8.GetByteCount(parts[2])
                    );
                }
            );

    [Fact]
    public void Replaces_invalid_UTF8_bytes()
    {
        var buffer = new OutputBuffer();
        buffer.Append([(byte)'a', 0xff, 0xc3, (byte)'b']);
        Assert.Equal("a\ufffd\ufffdb", buffer.ToText());
    }

    [Fact]
    public void Replaces_control_characters_with_symbols_except_tabs_and_newlines()
    {
        var buffer = new OutputBuffer();
        buffer.Append("a\0b\u001b[31m\tc\r\nd\u007f\u0085");
        Assert.Equal("a\u2400b\u241b[31m\tc\r\nd\u2421\ufffd", buffer.ToText());
    }

    [Fact]
    public void Supports_concurrent_writers()
    {
        var buffer = new OutputBuffer(1000);
        Parallel.For(0, 1000, _ => buffer.Append("0123456789"));
        Assert.Equal((10_000L, 9_000L), (buffer.BytesWritten, buffer.OmittedBytes));
        Assert.StartsWith("01234567890123456789", buffer.ToText(), StringComparison.Ordinal);
    }

    [Fact]
    public void Allocates_nothing_once_it_is_full()
    {
        var buffer = new OutputBuffer(100_000);
        var chunk = new byte[64 * 1024];
        buffer.Append(chunk);
        buffer.Append(chunk);
        var allocated = Allocations.Measure(() =>
        {
            for (var i = 0; i < 1000; i++)
                buffer.Append(chunk);
        });
        Assert.Equal(0, allocated);
    }

    [Fact]
    public void Incremental_reads_return_the_written_text_for_any_chunking() =>
        Gen.Select(
                Gen.Int[0, 4].Select(i => SampleCharacters[i]).Array[0, 60],
                Gen.Int[0, 80],
                Gen.Int[4, 20],
                Gen.Int[1, 9]
            )
            .Seeded()
            .Sample(
                (letters, capacity, most, step) =>
                {
                    var buffer = new OutputBuffer(capacity);
                    var all = Encoding.UTF8.GetBytes(string.Concat(letters));
                    var text = new StringBuilder();
                    var offset = 0L;
                    foreach (var piece in all.Chunk(step))
                    {
                        buffer.Append(piece);
                        ReadAll(ended: false);
                    }

                    ReadAll(ended: true);

                    void ReadAll(bool ended)
                    {
                        while (buffer.Read(offset, most, ended) is { } part)
                        {
                            Assert.Equal(
                                (offset + part.Skipped, part.Offset + Encoding.UTF8.GetByteCount(part.Text)),
                                (part.Offset, part.Next)
                            );
                            text.Append(Encoding.UTF8.GetString(all.AsSpan((int)part.Offset..(int)part.Next)));
                            Assert.EndsWith(part.Text, text.ToString());
                            offset = part.Next;
                        }

                        if (capacity >= all.Length)
                            Assert.Equal(0, text.ToString().Count(c => c == '\ufffd'));
                    }

                    if (capacity >= all.Length)
                        Assert.Equal(string.Concat(letters), text.ToString());
                }
            );

    [Fact]
    public void Reports_the_skipped_bytes_to_a_late_reader()
    {
        var buffer = new OutputBuffer(10);
        buffer.Append("abcdefghijklmnopqrstuvwxyz");

        Assert.Equal(new OutputPart(0, "abcde", 5, 0), buffer.Read(0, 100, ended: false));
        Assert.Equal(new OutputPart(21, "vwxyz", 26, 16), buffer.Read(5, 100, ended: false));
        Assert.Null(buffer.Read(26, 100, ended: true));
        Assert.Null(buffer.Read(1000, 100, ended: true));
    }

    [Fact]
    public void Withholds_a_partial_character_until_it_is_complete_or_output_ends()
    {
        var buffer = new OutputBuffer(10);
        buffer.Append([(byte)'a', 0xC3]);

        Assert.Equal(new OutputPart(0, "a", 1, 0), buffer.Read(0, 100, ended: false));
        Assert.Null(buffer.Read(1, 100, ended: false));
        Assert.Equal(new OutputPart(1, "\ufffd", 2, 0), buffer.Read(1, 100, ended: true));
        buffer.Append([0xB6]);
        Assert.Equal(new OutputPart(1, "ö", 3, 0), buffer.Read(1, 100, ended: false));
    }
}
