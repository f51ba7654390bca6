using Dcron.Core.Executions;
using Dcron.Ui.Runs;

namespace Dcron.Ui.Tests.Runs;

public sealed class OutputTextSpec
{
    private readonly OutputText text = new();
    private long offset;

    [Fact]
    public void Counts_and_numbers_lines_across_partial_writes()
    {
        Write("one\n");
        Assert.Equal("1 line", text.LineCountText);

        Write("two\nthr");
        Write("ee");

        Assert.Equal(("3 lines", null), (text.LineCountText, text.IncompleteSearchWarning));
        Assert.Equal([1, 2, 3], text.FilterLines(null).Select(l => l.Number));
    }

    [Fact]
    public void Estimates_the_line_count_when_the_middle_is_truncated()
    {
        var lines = Enumerable
            .Range(1, 20_000)
            .Select(i => $"line {i:00000} of many\n")
            .Append("fatal: no space left\n")
            .ToList();
        Write(string.Concat(lines.Take(1500)));
        Write(string.Concat(lines.TakeLast(1500)), skipped: lines[1500..^1500].Sum(l => l.Length));

        Assert.StartsWith("Only 3,000 lines were searched; the others were discarded.", text.IncompleteSearchWarning);
        Assert.Equal("3,000 of about 20,000 lines", text.LineCountText);
        Assert.Equal("fatal: no space left", Text(text.FilterLines(null)[^1]));
    }

    [Fact]
    public void Omits_line_numbers_after_a_truncated_section()
    {
        Write("one\ntw");
        Write("last\n", skipped: 4_200_000);

        Assert.Equal(
            [("one", 1), ("tw", 2), ("… 4.2 MB truncated …", null), ("last", null)],
            text.FilterLines("").Select(l => (Text(l), l.Number))
        );
        Assert.Equal("last", Text(Assert.Single(text.FilterLines("LAST"))));
    }

    [Fact]
    public void Reports_that_the_oldest_lines_were_dropped()
    {
        for (var i = 0; i < 100; i++)
            Write(string.Concat(Enumerable.Range((i * 300) + 1, 300).Select(n => n + "\n")));

        Assert.Matches("^the last [0-9,]+ of 30,000 lines$", text.LineCountText);
        Assert.Equal(("30000", 30_000), (Text(text.FilterLines(null)[^1]), text.FilterLines(null)[^1].Number));
    }

    private static string Text(OutputLine line) => string.Concat(line.Text.Spans.Select(s => s.Text));

    private void Write(string written, long skipped = 0)
    {
        var from = offset + skipped;
        offset = from + written.Length;
        text.Add(new OutputPart(from, written, offset, skipped));
    }
}
