using Dcron.Core.Causes;
using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.RunReports;

public sealed class OutputLinesSpec
{
    [Theory]
    [InlineData(
        "ERROR:  column vat_rate does not exist\nLINE 1: select vat_rate\n               ^\njob failed\n",
        "column vat_rate does not exist"
    )]
    [InlineData("Traceback (most recent call last):\n  File \"a.py\", line 1\nKeyError: 'iban'\n", "KeyError: 'iban'")]
    [InlineData(
        "java.io.IOException: disk full\n\tat a.error.Log.write(Log.java:3)\n",
        "java.io.IOException: disk full"
    )]
    [InlineData("2026-10-26 03:00:01,123 \e[31mERROR\e[0m the bank said no\r\nbye\r\n", "the bank said no")]
    [InlineData("cp: cannot stat 'a'\ncleaning up\n", "cp: cannot stat 'a'")]
    [InlineData("10%\r20%\rkein Platz\a\n\n", "kein Platz")]
    [InlineData("stderr: fatal: no disk\nstderr: \n", "no disk")]
    [InlineData("cp: cannot stat 'a'\nERROR: backup failed\n", "cp: cannot stat 'a'")]
    [InlineData("copying\nERROR: backup failed\nbye\n", "backup failed")]
    [InlineData(
        "cp: cannot stat 'a'\n03:00:01 INFO could not find more work\nPassed: 3, Failed: 0\n3 passed, 0 failed\n",
        "cp: cannot stat 'a'"
    )]
    [InlineData(
        "fail: Export[0]\n      System.TimeoutException: no answer\n         at Export.Run()\n",
        "System.TimeoutException: no answer"
    )]
    [InlineData(" \n", null)]
    public void Finds_the_line_with_the_failure_cause(string output, string? cause) =>
        Assert.Equal(cause, OutputLines.FindCause(OutputLines.SplitAndSanitize(output)));

    // This sample output imitates dbt's format. It was not captured from a real dbt run.
    [Fact]
    public void Finds_the_database_message_above_the_summary_of_dbt() =>
        Assert.Equal(
            "column \"vat_rate\" does not exist",
            OutputLines.FindCause(
                OutputLines.SplitAndSanitize(
                    """
                    03:00:04  12 of 12 ERROR creating sql view model shop.invoices ........ [ERROR in 0.05s]
                    03:00:04  Completed with 1 error and 0 warnings:
                    03:00:04
                    03:00:04    Database Error in model invoices (models/invoices.sql)
                      column "vat_rate" does not exist
                      LINE 7: select vat_rate from orders
                    03:00:04
                    03:00:04  Done. PASS=11 WARN=0 ERROR=1 SKIP=0 TOTAL=12
                    """
                )
            )
        );

    [Fact]
    public void Does_not_report_an_earlier_non_fatal_error_as_the_failure_cause() =>
        Assert.Equal(
            "Killed",
            OutputLines.FindCause(["ERROR: no cache", .. Enumerable.Repeat("loading", 60), "Killed"])
        );

    [Fact]
    public void Never_reports_a_Dcron_output_note_as_the_cause()
    {
        const string note = $"{OutputNotes.NotMailedPrefix}sendmail failed with an error]";
        Assert.Equal("no rates", OutputLines.FindCause(["no rates", note]));
        Assert.Null(OutputLines.FindCause([note]));
    }

    [Fact]
    public void Ignores_blank_lines_when_finding_the_failure_cause() =>
        Assert.Equal("no rates", OutputLines.FindCause(["no rates", "", " "]));

    [Theory]
    [InlineData("␛[1;31mred␛[0m \e[32mgreen\e[m", "red green")]
    [InlineData("␛]0;title␇a ␛]8;;http://localhost/␛\\link␛]8;;␛\\␛(B", "a link")]
    public void Removes_escape_sequences_whether_raw_or_stored_as_control_symbols(string text, string plain) =>
        Assert.Equal(plain, OutputLines.StripControlSequences(text));

    [Theory]
    [InlineData("cannot read orders.csv.", "cannot read users.csv.")]
    [InlineData("psql:a.sql:2: ERROR: no table", "psql:b.sql:17: ERROR: no table")]
    [InlineData("cannot open /tmp/tmpk3x/out", "cannot open /tmp/tmpz9q/out")]
    [InlineData("cannot open /srv/in/acme/a", "cannot open /srv/in/globex/b")]
    [InlineData(@"Access to 'D:\in\a' is denied", @"Access to 'D:\in\b' is denied")]
    [InlineData("<Connection at 0x7f434f832710> lost after 12 ms", "<Connection at 0x7fab4f8c3350> lost after 340 ms")]
    public void Lines_with_the_same_cause_normalize_to_the_same_text(string one, string other) =>
        Assert.Equal(OutputLines.ToGroupingKey(one), OutputLines.ToGroupingKey(other));

    [Theory]
    [InlineData("db1.example.org refused", "db2.example.org refused")]
    [InlineData("db1001 refused", "db1002 refused")]
    [InlineData("ECONNREFUSED 10.0.0.11:5432", "ECONNREFUSED 10.0.0.12:5432")]
    [InlineData("GET https://a.example.org/x.csv: 500", "GET https://b.example.org/x.csv: 500")]
    [InlineData("no table public.orders", "no table public.users")]
    [InlineData("/srv/in/a: Permission denied", "/srv/in/a: No such file or directory")]
    public void Lines_with_different_causes_normalize_to_different_text(string one, string other) =>
        Assert.NotEqual(OutputLines.ToGroupingKey(one), OutputLines.ToGroupingKey(other));

    // At this input size, a pattern with quadratic running time would be too slow to finish.
    [Theory]
    [InlineData("a")]
    [InlineData("a.")]
    [InlineData("a-")]
    [InlineData("/a")]
    [InlineData("1")]
    [InlineData(":1")]
    [InlineData("'/")]
    [InlineData(" x")]
    [InlineData("␛[1")]
    [InlineData("␛]x")]
    public void Handles_megabytes_of_repetitive_output(string piece)
    {
        var line = string.Concat(Enumerable.Repeat(piece, 1_000_000));
        var frames = string.Concat(Enumerable.Repeat($"\n {line[..400]}", 6000));
        const string trailer = "\ntar: Exiting with failure status due to previous errors";

        Assert.Equal(
            "no rates",
            OutputLines.FindCause(
                OutputLines.SplitAndSanitize($"{line}\nERROR: no rates{frames[..(402 * 4000)]}{trailer}")
            )
        );
        Assert.NotEqual(
            "no rates",
            OutputLines.FindCause(
                OutputLines.SplitAndSanitize(
                    $"ERROR: no rates{frames.Replace("\n ", "\nx", StringComparison.Ordinal)}{trailer}"
                )
            )
        );
        Assert.InRange(OutputLines.FindCause([line])!.Length, 1, 301);
        Assert.InRange(OutputLines.ToGroupingKey(line).Length, 1, 3000);
    }

    [Fact]
    public void Comparing_outputs_ignores_lines_that_differ_only_in_numbers() =>
        Assert.Equal(["no rates"], OutputLines.FindNewLines(["read 1,204 rows", "no rates"], ["read 98 rows", "done"]));

    [Fact]
    public void Truncates_a_long_line_around_the_search_match() =>
        Assert.Matches(
            "^…x{40}Needle.{1,260}$",
            Assert.Single(
                OutputLines.FindLinesContaining($"a\n{new string('x', 900)}Needle{new string('y', 900)}", "needle")
            )
        );
}
