using Dcron.Core.Causes;
using Dcron.Core.Executions;
using Dcron.Core.Primitives;
using Dcron.Core.RunReports;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.RunReports;

/// <summary>Cause extraction on the output of real programs. Failures/capture.sh has the command that produced each
/// fixture.</summary>
public sealed class RealFailuresSpec
{
    private static readonly string FixtureDirectory = Path.Combine(
        Repository.Root,
        "tests",
        "Dcron.Core.Tests",
        "RunReports",
        "Failures"
    );

    [Theory]
    [InlineData("python-key-chf", "KeyError: 'CHF'")]
    [InlineData("python-full", "OSError: [Errno 28] No space left on device")]
    [InlineData("python-chained", "urllib.error.URLError: <urlopen error [Errno 111] Connection refused>")]
    [InlineData("python-logged", "ValueError: invalid literal for int() with base 10: '12,50'")]
    [InlineData("python-custom", "LedgerOutOfBalance: off by 12 cents")]
    [InlineData("python-child", "cat: /srv/in/rates.csv: No such file or directory")]
    [InlineData("java-caused-by", "java.io.IOException: No space left on device")]
    [InlineData("java-overflow", "java.lang.StackOverflowError")]
    [InlineData("java-parse", "java.lang.NumberFormatException: For input string: \"12,50\"")]
    [InlineData("node-key", "API key expired")]
    [InlineData("node-refused", "connect ECONNREFUSED 127.0.0.1:1")]
    [InlineData("node-fetch", "connect ECONNREFUSED 127.0.0.1:2")]
    [InlineData("node-module", "Cannot find module 'left-pad'")]
    [InlineData("dotnet-inner", "System.IO.IOException: No space left on device : '/srv/backup/export.csv'")]
    [InlineData("dotnet-parse", "System.FormatException: The input string '12,50' was not in a correct format.")]
    [InlineData("dotnet-aggregate", "System.TimeoutException: The ledger did not answer.")]
    [InlineData("make-config", "cat: /srv/etc/config: No such file or directory")]
    [InlineData("make-nested", "cat: /srv/etc/config: No such file or directory")]
    [InlineData("make-full", "/bin/echo: write error: No space left on device")]
    [InlineData("make-compile", "main.c:1:25: error: ‘total’ undeclared (first use in this function)")]
    [InlineData("make-own", "ledger is out of balance")]
    [InlineData("make-deploy", "make: *** No rule to make target 'deploy'.  Stop.")]
    [InlineData("make-silent", "make: *** [Makefile:8: silent] Error 3")]
    [InlineData("tar-missing", "tar: /srv/mount: Cannot open: No such file or directory")]
    [InlineData("tar-verbose", "tar: invoices: Cannot stat: No such file or directory")]
    [InlineData("tar-gzip", "gzip: stdout: No space left on device")]
    [InlineData("tar-corrupt", "gzip: stdin: not in gzip format")]
    [InlineData("tar-child", "tar (child): /srv/in/data.tgz: Cannot open: No such file or directory")]
    [InlineData("rsync-missing", "rsync: [sender] change_dir \"/srv/in\" failed: No such file or directory (2)")]
    [InlineData(
        "rsync-full-a",
        "rsync: [receiver] write failed on \"/srv/backup/orders.dump\": No space left on device (28)"
    )]
    [InlineData(
        "rsync-refused",
        "rsync: [sender] failed to connect to 127.0.0.1 (127.0.0.1): Connection refused (111)"
    )]
    [InlineData("curl-404", "curl: (22) The requested URL returned error: 404")]
    [InlineData(
        "curl-refused",
        "curl: (7) Failed to connect to 127.0.0.1 port 1 after 0 ms: Couldn't connect to server"
    )]
    [InlineData("psql-column", "column \"vat_rate\" does not exist")]
    [InlineData("psql-aborted", "psql:load.sql:2: ERROR:  column \"vat_rate\" does not exist")]
    [InlineData("psql-duplicate", "duplicate key value violates unique constraint \"orders_pkey\"")]
    [InlineData(
        "psql-refused",
        "psql: error: connection to server at \"127.0.0.1\", port 18474 failed: Connection refused"
    )]
    [InlineData("shell-command", "bash: line 1: pg_dmp: command not found")]
    public void Finds_the_failure_cause_in_stored_output_raw_output_and_output_marked_as_stderr(
        string fixture,
        string cause
    )
    {
        var stored = Read(fixture);
        var marked = string.Join('\n', stored.Split('\n').Select(line => ShellWork.StderrLinePrefix + line));

        Assert.All([stored, stored.Replace('\u241B', '\e'), marked], output =>
            Assert.Equal(cause, OutputLines.FindCause(OutputLines.SplitAndSanitize(output)))
        );
    }

    [Fact]
    public void Groups_only_fixtures_that_share_a_cause()
    {
        var groups = Directory
            .GetFiles(FixtureDirectory, "*.txt")
            .Select(file => Path.GetFileNameWithoutExtension(file))
            .Order(StringComparer.Ordinal)
            .GroupBy(fixture =>
                OutputLines.ToGroupingKey(OutputLines.FindCause(OutputLines.SplitAndSanitize(Read(fixture)))!)
            )
            .Where(group => group.Count() > 1);

        Assert.Equal(
            [
                "cp-full-a cp-full-b dotnet-inner java-caused-by make-full node-full-a node-full-b python-full rsync-full-a rsync-full-b "
                    + "tar-full-a tar-full-b tar-gzip",
                "cp-missing-a cp-missing-b",
                "make-config make-nested",
                "make-own node-ledger",
                "python-missing-a python-missing-b",
                "tar-stat tar-verbose",
            ],
            groups.Select(group => string.Join(' ', group))
        );
    }

    [Theory]
    [InlineData("make-config", true)]
    [InlineData("make-silent", false)]
    public void A_generic_closing_error_line_is_not_a_shared_cause(string fixture, bool isShared)
    {
        var id = new AttemptId(ExecutionId.Scheduled(JobId.Parse("build"), DateTimeOffset.UnixEpoch), "n1", 1);
        var attempt = new AttemptView(id, AttemptState.Ended, null, null, null) { Output = Read(fixture) };

        Assert.Equal(isShared, Diagnosis.FromAttempt(attempt, isHttp: false).IsGroupableAcrossJobs);
    }

    private static string Read(string fixture) => File.ReadAllText(Path.Combine(FixtureDirectory, fixture + ".txt"));
}
