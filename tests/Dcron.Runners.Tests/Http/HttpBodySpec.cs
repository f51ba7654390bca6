using System.Text;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Http;
using Dcron.Runners.Output;

namespace Dcron.Runners.Tests.Http;

public sealed class HttpBodySpec
{
    private readonly HttpRunner runner = new();

    // A server may do its work while it writes the response, and stop if the client stops reading.
    [Fact]
    public async Task Reads_a_long_body_to_the_end_and_keeps_its_head_and_tail()
    {
        var worked = false;
        await using var server = new OneAnswerServer(
            async (_, to) =>
            {
                await to.WriteAsync("HTTP/1.1 200 OK\r\nConnection: close\r\n\r\nfirst row\n"u8.ToArray());
                var rows = Encoding.ASCII.GetBytes(new string('y', 64 * 1024));
                for (var i = 0; i < 200; i++)
                    await to.WriteAsync(rows);
                await to.WriteAsync("\nlast row"u8.ToArray());
                worked = true;
            }
        );
        var run = Runs.Create(new HttpWork { Url = server.Url, ExpectedBody = "last row$" });

        Assert.Equal(RunEnd.Succeeded(200), await Runs.RunToEndAsync(runner, run));

        Assert.True(worked);
        Assert.StartsWith("HTTP/1.1 200 OK\n\nfirst row\nyyy", run.Output.ToText(), StringComparison.Ordinal);
        Assert.EndsWith("yyy\nlast row", run.Output.ToText(), StringComparison.Ordinal);
        Assert.Equal(run.Output.BytesWritten - OutputBuffer.DefaultCapacity, run.Output.OmittedBytes);
    }

    [Fact]
    public async Task Stops_reading_an_endless_body_at_the_timeout()
    {
        using var timeout = new CancellationTokenSource();
        await using var server = new OneAnswerServer(
            async (_, to) =>
            {
                await to.WriteAsync("HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n"u8.ToArray());
                while (true)
                    await to.WriteAsync(new byte[8192]);
            }
        );
        var run = Runs.Create(new HttpWork { Url = server.Url });
        var ending = Runs.RunToEndAsync(runner, run, timeout.Token);
        await Runs.Until(() => run.Output.OmittedBytes > 0, "more has come than is kept");
        await timeout.CancelAsync();

        Assert.Equal(RunEnd.Failed("stopped while the answer was being read", 200), await ending);
    }

    public static TheoryData<string, string, byte[], string> EncodedBodies =>
        new()
        {
            { "iso-8859-1", "Grüße", Encoding.Latin1.GetBytes("Grüße"), "named" },
            { "windows-1252", "€ 100", [0x80, .. " 100"u8], "named" },
            { "\"windows-1251\"", "Привет", [0xCF, 0xF0, 0xE8, 0xE2, 0xE5, 0xF2], "in quotes" },
            { "GBK", "中文", [0xD6, 0xD0, 0xCE, 0xC4], "two bytes a character" },
            { "Shift_JIS", "日本", [0x93, 0xFA, 0x96, 0x7B], "two bytes a character" },
            { "utf-16", "ok", [0xFF, 0xFE, (byte)'o', 0, (byte)'k', 0], "with a mark" },
            { "iso-8859-1", "Grüße", [0xEF, 0xBB, 0xBF, .. "Grüße"u8], "the mark is right, and the header wrong" },
            { "no-such-charset", "ü", [.. "ü"u8], "not known" },
            { "", "ü", [.. "ü"u8], "not named" },
            { "", "o", [.. "o"u8], "shorter than a mark" },
            { "", "", [], "empty" },
        };

    [Theory]
    [MemberData(nameof(EncodedBodies))]
    public async Task Decodes_the_body_by_its_byte_order_mark_or_charset(
        string charset,
        string text,
        byte[] bytes,
        string description
    )
    {
        var head =
            $"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Type: text/plain{(charset is "" ? "" : $"; charset={charset}")}\r\n\r\n";
        await using var server = new OneAnswerServer(
            async (_, to) =>
            {
                await to.WriteAsync(Encoding.ASCII.GetBytes(head));
                // Writes one byte at a time to split multi-byte characters.
                foreach (var one in bytes)
                {
                    await to.WriteAsync(new[] { one });
                    await to.FlushAsync();
                }
            }
        );
        var run = Runs.Create(new HttpWork { Url = server.Url, ExpectedBody = $"^{text}$" });

        Assert.Equal((RunEnd.Succeeded(200), description), (await Runs.RunToEndAsync(runner, run), description));
        Assert.Equal($"HTTP/1.1 200 OK\n\n{text}", run.Output.ToText());
    }

    [Fact]
    public async Task Reports_that_only_the_head_and_tail_of_a_long_body_were_matched()
    {
        await using var server = new OneAnswerServer(
            OneAnswerServer.FormatResponse(new string('a', 600_000) + "b" + new string('a', 600_000))
        );
        var end = await Runs.RunToEndAsync(runner, Runs.Create(new HttpWork { Url = server.Url, ExpectedBody = "ab" }));
        Assert.Equal(
            (Outcome.Failed, "the body does not match 'ab' in its first and last 262144 bytes"),
            (end.Outcome, end.Reason)
        );
    }
}
