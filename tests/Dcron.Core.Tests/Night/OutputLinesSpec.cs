using Dcron.Core.Night;

namespace Dcron.Core.Tests.Night;

public sealed class OutputLinesSpec
{
    [Theory]
    [InlineData("ERROR:  column vat_rate does not exist\nLINE 1: select vat_rate\n               ^\njob failed\n", "column vat_rate does not exist")]
    [InlineData("Traceback (most recent call last):\n  File \"a.py\", line 1\nKeyError: 'iban'\n", "KeyError: 'iban'")]
    [InlineData("java.io.IOException: disk full\n\tat a.error.Log.write(Log.java:3)\n", "java.io.IOException: disk full")]
    [InlineData("2026-10-26 03:00:01,123 \e[31mERROR\e[0m the bank said no\r\nbye\r\n", "the bank said no")]
    [InlineData("cp: cannot stat 'a'\ncleaning up\n", "cp: cannot stat 'a'")]
    [InlineData("10%\r20%\rkein Platz\a\n\n", "kein Platz")]
    [InlineData("stderr: fatal: no disk\nstderr: \n", "no disk")]
    [InlineData(" \n", null)]
    public void Finds_the_line_that_tells_why(string output, string? cause) => Assert.Equal(cause, OutputLines.Cause(OutputLines.Of(output)));

    [Fact]
    public void Other_numbers_make_no_line_new() => Assert.Equal(["no rates"], OutputLines.New(["read 1,204 rows", "no rates"], ["read 98 rows", "done"]));

    [Fact]
    public void Cuts_a_long_line_around_what_was_looked_for() =>
        Assert.Matches("^…x{40}Needle.{1,260}$", Assert.Single(OutputLines.With($"a\n{new string('x', 900)}Needle{new string('y', 900)}", "needle")));
}
