namespace Dcron.Cli.Tests;

public sealed class CheckVerbSpec : IDisposable
{
    private const string Job = "name: a\nschedule: '@daily'\nwork:\n  kind: shell\n  command: 'true'\n";

    private readonly string folder = Directory.CreateTempSubdirectory("dcron-check-").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Theory]
    [InlineData("tab", "# dcron: once\n0 3 * * * a\n", "", 0, "1 file checked, no problems")]
    [InlineData("tab", "\n0 24 * * * a\n", "", 1, "tab:2: error: bad hour")]
    [InlineData("tab", "@daily a\n@daily date +%F\n", "", 1, "tab:2: warning: the first %")]
    [InlineData("tab", "@daily date +%F\n", "--allow-warnings", 0, "tab:1: warning: the first %")]
    [InlineData("tab", "@daily a", "", 1, "tab:1: error: ")]
    [InlineData("tab", "@daily a", "--as=container", 0, "no problems")]
    [InlineData("tab", "@daily a\n", "--as=system", 1, "tab:1: error: bad command")]
    [InlineData("tab", "@daily /usr/bin/backup --full\n", "--as=system", 1, "tab:1: error: bad username")]
    [InlineData(
        "all.ndjson",
        """{"name": "a", "schedule": "0 0 12 ? * 2-6", "work": {"kind": "noop"}}""",
        "",
        1,
        "all.ndjson:1: warning: schedule: "
    )]
    [InlineData(
        "jobs.yaml",
        "name: a\nschedule: '@daily'\nwork: {kind: shell, command: 'a ${secret:b}'}",
        "",
        1,
        "jobs.yaml:3: warning: work.command"
    )]
    [InlineData("jobs.yaml", Job, "", 0, "no problems")]
    [InlineData("jobs.yaml", Job + "  stdni: x\n", "", 1, "jobs.yaml:6: error: work.stdni")]
    [InlineData("jobs.yaml", Job + "---\n" + Job, "", 1, "jobs.yaml:7: error: name: job 'a' is already defined")]
    [InlineData("jobs.yaml", "name: a\nschedule: [\n", "", 1, "jobs.yaml:3: error: ")]
    [InlineData(
        "jobs.json",
        "[\n{\"name\": \"a\", \"work\": {\"kind\": \"noop\"},\n\"schedule\": \"61 * * * *\"}]",
        "",
        1,
        "jobs.json:3: error: schedule"
    )]
    public async Task Reports_problems_with_file_and_line_without_a_server(
        string name,
        string text,
        string option,
        int exitCode,
        string report
    )
    {
        File.WriteAllText(Path.Combine(folder, name), text);

        var run = await CliRun.RunAsync([
            "check",
            Path.Combine(folder, name),
            .. option.Split(' ', StringSplitOptions.RemoveEmptyEntries),
        ]);

        Assert.Contains(report, run.Out, StringComparison.Ordinal);
        Assert.Equal(exitCode, run.ExitCode);
    }

    [Fact]
    public async Task Reports_a_file_of_a_directory_that_cron_would_ignore()
    {
        foreach (var name in new[] { "backup", "backup.cron" })
            File.WriteAllText(Path.Combine(folder, name), "@daily root a\n");

        var run = await CliRun.RunAsync(["check", folder]);

        Assert.Equal(1, run.ExitCode);
        Assert.StartsWith(
            $"{Path.Combine(folder, "backup.cron")}:1: warning: cron reads only files",
            run.Out,
            StringComparison.Ordinal
        );
    }
}
