using Dcron.Cli.Output;

namespace Dcron.Cli.Tests;

public sealed class GridSpec
{
    [Fact]
    public void Wraps_the_last_column_between_words_on_a_terminal()
    {
        Assert.Equal(
            """
            Job   Reason
            tick  one two three four
                  five
            夜間  x

            """,
            Print(26, "tick|one two three four five", "夜間|x")
        );
    }

    [Theory]
    [InlineData("aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa")]
    [InlineData("夜間夜間夜間夜間夜間夜間夜間夜間")]
    [InlineData(
        "\ud83d\ude00\ud83d\ude00\ud83d\ude00\ud83d\ude00\ud83d\ude00\ud83d\ude00\ud83d\ude00\ud83d\ude00\ud83d\ude00\ud83d\ude00\ud83d\ude00\ud83d\ude00"
    )]
    public void Breaks_a_word_that_is_longer_than_a_line(string word)
    {
        var lines = Print(26, "a|" + word).Split('\n')[1..^1];

        Assert.All(lines, line => Assert.True(TextWidth.Measure(line) <= 26, line));
        Assert.Equal(word, string.Concat(lines.Select(line => line[5..])));
    }

    [Theory]
    [InlineData(true, "Interface  Resource\napi        job/a\n")]
    [InlineData(false, "DOOR  THING\napi   job/a\n")]
    public void Keeps_the_legacy_headings_only_in_piped_output(bool isTerminal, string expected)
    {
        var output = CliRun.CreateWriter();
        var grid = new Grid("Door", "Thing");
        grid.AddRow("api", "job/a");

        grid.Print(Terminal(output, 80) with { OutIsTerminal = isTerminal });

        Assert.Equal(expected, output.ToString());
    }

    [Theory]
    [InlineData(true, "node    n1\ndowned  n2\n")]
    [InlineData(false, "node       n1\ntaken out  n2\n")]
    public void A_detail_view_keeps_the_legacy_labels_only_in_piped_output(bool isTerminal, string expected)
    {
        var output = CliRun.CreateWriter();
        var facts = new KeyValueList();
        facts.Add("node", "n1");
        facts.Add("downed", piped: "taken out", "n2");

        facts.Print(Terminal(output, 80) with { OutIsTerminal = isTerminal });

        Assert.Equal(expected, output.ToString());
    }

    [Theory]
    [InlineData(0, "backup  after 夜間, extract, transform  UTC            active")]
    [InlineData(61, "backup  after 夜間, extract, transform  UTC            active")]
    [InlineData(60, "backup  after 夜間, extract, transform  UTC   active")]
    [InlineData(36, "backup  after 夜間, e…  UTC   active")]
    [InlineData(35, "backup  after 夜間, extrac…  active")]
    [InlineData(10, "backup  after 夜間, e…  active")]
    public void Drops_empty_columns_then_shortens_and_then_drops_minor_ones(int width, string expected)
    {
        var output = CliRun.CreateWriter();
        var grid = new Grid("Name", "Schedule", "Zone", "Warning", "State")
        {
            Fit = new("Zone") { Shortened = ["Schedule"] },
        };
        grid.AddRow("backup", "after 夜間, extract, transform", "UTC", "", "active");

        grid.Print(Terminal(output, width));
        grid.Print(Terminal(output, width) with { OutIsTerminal = false });

        var lines = output.ToString().Split('\n');
        Assert.Equal(expected, lines[1]);
        Assert.Equal("backup  after 夜間, extract, transform  UTC   -        active", lines[3]);
    }

    [Fact]
    public void Colours_status_words()
    {
        var output = CliRun.CreateWriter();
        var grid = new Grid("Name", "Status");
        grid.AddRow("a", "up");
        grid.Print(Terminal(output, 80) with { UsesColours = true });

        Assert.Equal(
            "\u001b[1mName\u001b[0m  \u001b[1mStatus\u001b[0m\na     \u001b[32mup\u001b[0m\n",
            output.ToString()
        );
    }

    private static string Print(int width, params string[] rows)
    {
        var output = CliRun.CreateWriter();
        var grid = new Grid("Job", "Reason");
        foreach (var row in rows)
            grid.AddRow(row.Split('|'));
        grid.Print(Terminal(output, width));
        return output.ToString();
    }

    private static Terminal Terminal(TextWriter output, int width) =>
        new(
            () => Stream.Null,
            output,
            TextWriter.Null,
            OutIsTerminal: true,
            ErrorIsTerminal: true,
            _ => null,
            TimeProvider.System
        )
        {
            GetWindowSize = () => (width, 24),
        };

    [Theory]
    [InlineData(true, "Execution                 Outcome\nbackup.20261124T030000Z.  Did not run\n  misfire\n")]
    [InlineData(false, "EXECUTION                 OUTCOME  REASON\nbackup.20261124T030000Z.  Skipped  misfire\n")]
    public void A_terminal_has_the_status_words_and_puts_a_reason_without_room_below(bool isTerminal, string expected)
    {
        var output = CliRun.CreateWriter();
        var grid = new Grid("Execution", "Outcome", "Reason") { HasReasonColumn = true };
        grid.AddRow("backup.20261124T030000Z.", "Skipped", "misfire");

        grid.Print(Terminal(output, 40) with { OutIsTerminal = isTerminal });

        Assert.Equal(expected, output.ToString());
    }

    [Fact]
    public void Puts_all_other_cells_below_a_very_long_name()
    {
        var (output, name) = (CliRun.CreateWriter(), new string('x', 38));
        var grid = new Grid("Execution", "Outcome", "Reason");
        grid.AddRow(name, "Failed", "disk full");

        grid.Print(Terminal(output, 40));

        Assert.Equal($"Execution\n{name}\n  Failed  disk full\n", output.ToString());
    }
}
