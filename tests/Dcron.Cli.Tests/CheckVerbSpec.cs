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

    [Theory]
    [InlineData("\tstdin: x\n", "line 6, column 1: found a tab")]
    [InlineData("  stdin: |\n    \ta\n\tuser: b\n", "line 8, column 1: found a tab")]
    [InlineData("  stdin: a\n\n\tuser: b\n", "line 8, column 1: found a tab")]
    [InlineData("timeout: 5m\n \tdescription: a\n", "line 7, column 2: found a tab")]
    [InlineData("timeout:\u00A05m\n", "line 6, column 9: found a no-break space (U+00A0)")]
    [InlineData("labels:\n  a:\u2009b\n  c: d\n", "line 7, column 5: found a Unicode space (U+2009)")]
    [InlineData("labels:\n  a:\u00A0b\n", "labels: must be an object, not a string with a no-break space")]
    [InlineData("\u00A0\u00A0stdin: x\n", "its name contains a no-break space")]
    [InlineData("  stdin: |\n    a\n    \tb:\u00A0c\ntimeout\n", "jobs.yaml:9: error")]
    [InlineData("  stdin: |\n    a\n    \tb:\u00A0c\n", "no problems")]
    public async Task Names_the_whitespace_that_breaks_a_YAML_file(string lines, string report)
    {
        File.WriteAllText(Path.Combine(folder, "jobs.yaml"), Job + lines);

        Assert.Contains(report, (await CliRun.RunAsync(["check", folder])).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reports_a_file_of_Dkron_jobs_once_and_names_the_migration()
    {
        const string dkron = """{"name": "a", "disabled": false, "executor_config": {"command": "a"}}""";
        File.WriteAllText(Path.Combine(folder, "jobs.json"), $"[{dkron},\n{dkron}]");

        var run = await CliRun.RunAsync(["check", folder]);

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("dcron migrate dkron", Assert.Single(run.Out.Trim().Split('\n')), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("system", "@daily root a\n")]
    [InlineData("jobs", Job)]
    public async Task Ignores_the_leftovers_of_editors_and_package_managers(string kind, string text)
    {
        foreach (var name in new[] { "a", "a.dpkg-old", "a.rpmsave", "a~", "#a#" })
            File.WriteAllText(Path.Combine(folder, name), text);

        Assert.Equal(0, (await CliRun.RunAsync(["check", "--as", kind, folder])).ExitCode);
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
