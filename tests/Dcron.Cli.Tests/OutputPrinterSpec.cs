using Dcron.Cli.Executions;
using Dcron.Cli.Output;

namespace Dcron.Cli.Tests;

public sealed class OutputPrinterSpec
{
    [Theory]
    [InlineData("a\nb\nc\n", 2, "b\nc\n")]
    [InlineData("a\nb|\nc", 1, "c")]
    [InlineData("a|a\nb\n", 1, "b\n")]
    [InlineData("a\nb\n", 0, "")]
    [InlineData("a\n", 5, "a\n")]
    [InlineData("", 1, "")]
    public void Tail_prints_the_last_lines(string parts, int tail, string expected) =>
        Assert.Equal(expected, Print(parts, tail, hasColours: false));

    [Theory]
    [InlineData("␛[32mok␛[0m", false, "␛[32mok␛[0m")]
    [InlineData("␛[32mok", true, "\e[32mok\e[0m")]
    [InlineData("a␛|[1;3|1mb", true, "a\e[1;31mb\e[0m")]
    [InlineData("␛[2J␛]0;title␇␛[", true, "␛[2J␛]0;title␇␛[")]
    public void Prints_stored_colour_codes_as_colours_only_on_a_terminal_and_no_other_escapes(
        string parts,
        bool hasColours,
        string expected
    ) => Assert.Equal(expected, Print(parts, null, hasColours));

    private static string Print(string parts, int? tail, bool hasColours)
    {
        using var output = new StringWriter();
        using var terminal = new Terminal(
            () => Stream.Null,
            output,
            TextWriter.Null,
            hasColours,
            false,
            _ => null,
            TimeProvider.System
        )
        {
            UsesColours = hasColours,
        };
        using (
            var printer = new OutputPrinter(
                terminal,
                OutputPrinter.CountLinesBeforeTail(parts.Replace("|", "", StringComparison.Ordinal), tail)
            )
        )
            foreach (var part in parts.Split('|'))
                printer.Write(part);
        return output.ToString();
    }
}
