using Dcron.Ui.Runs;

namespace Dcron.Ui.Tests;

public sealed class AnsiTextSpec
{
    [Theory]
    [InlineData("plain", "plain")]
    [InlineData("\e[31mred\e[0m plain", "<ansi-red>red|plain: plain")]
    [InlineData("\e[1;32mok\e[22m green", "<bold ansi-green>ok|<ansi-green> green")]
    [InlineData("\e[90mgrey\e[39m", "<ansi-bright-black>grey")]
    [InlineData("\e[38;5;196mred\e[m", "<ansi-red>red")]
    [InlineData("\e[38;2;10;200;20mgreen", "<ansi-green>green")]
    [InlineData("\e[41;97mwhite on red", "<ansi-bright-white on-red>white on red")]
    [InlineData("10 %\r50 %\r100 %", "100 %")]
    [InlineData("\e]0;a title\aafter it", "after it")]
    [InlineData("\e]8;;https://example.org\e\\a link\e]8;;\e\\ after it", "a link after it")]
    [InlineData("\e[2K\e[1Gline", "line")]
    [InlineData("\e[1mbold\e(B\e[m", "<bold>bold")]
    [InlineData("<b>&amp;</b>", "<b>&amp;</b>")]
    [InlineData("\u241b[31mred\u241b[0m", "<ansi-red>red")]
    [InlineData("bell\a and \0 zero", "bell and  zero")]
    public void Renders_escape_sequences_and_control_characters_as_a_terminal_does(string written, string shown) =>
        Assert.Equal(shown, Render(written).Single());

    [Fact]
    public void Handles_text_split_at_any_position()
    {
        const string Written = "one\n\e[1;31mtwo\e[0m\r\nthree";
        for (var cut = 0; cut <= Written.Length; cut++)
            Assert.Equal(["one", "<bold ansi-red>two", "three"], Render(Written[..cut], Written[cut..]));
    }

    [Fact]
    public void Truncates_an_overlong_line() =>
        Assert.Equal(new string('x', AnsiText.MaxLineLength) + "…", Render(new string('x', 50_000)).Single());

    [Fact]
    public void Drops_the_oldest_lines_beyond_the_limits()
    {
        var text = new AnsiText();
        for (var i = 0; i < 3 * AnsiText.MaxLines; i++)
            text.Add($"line {i}\n");

        Assert.InRange(text.Lines.Count, AnsiText.MaxLines / 2, AnsiText.MaxLines);
        Assert.Equal($"line {text.DroppedLineCount}", text.Lines[0].Spans[0].Text);
        for (var i = 0; i < 2000; i++)
            text.Add(new string('x', AnsiText.MaxLineLength) + "\n");
        Assert.InRange(text.Lines.Sum(line => line.Length), AnsiText.MaxCharacters / 2, AnsiText.MaxCharacters);
    }

    private static IEnumerable<string> Render(params string[] parts)
    {
        var text = new AnsiText();
        foreach (var part in parts)
            text.Add(part);
        return text.Lines.Select(line =>
            string.Join(
                '|',
                line.Spans.Select(s =>
                    s.CssClasses.Length > 0 ? $"<{s.CssClasses}>{s.Text}"
                    : line.Spans.Count > 1 ? "plain:" + s.Text
                    : s.Text
                )
            )
        );
    }
}
