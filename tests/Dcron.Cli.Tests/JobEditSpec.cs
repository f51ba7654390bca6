namespace Dcron.Cli.Tests;

public sealed class JobEditSpec
{
    private const string Job =
        """{"name":"backup","schedule":"@daily","work":{"kind":"noop"},"revision":3,"state":"active"}""";

    [Fact]
    public async Task Saves_the_edited_job_with_an_If_Match_header()
    {
        await using var server = await FakeServer.StartAsync(_ => (200, Job));
        server.ETag = "\"r3\"";

        var run = await server.RunAsync(
            "",
            ["job", "edit", "backup"],
            CliRun.WithVariables(("EDITOR", SedCommand("@daily", "@hourly")))
        );

        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        Assert.Equal(
            ("PUT /api/jobs/backup", """{"name":"backup","schedule":"@hourly","work":{"kind":"noop"}}"""),
            server.Requests.Last()
        );
        Assert.Equal("\"r3\"", server.Headers["If-Match"]);
    }

    [Theory]
    [InlineData("true", "type >nul")]
    [InlineData("cp /dev/null", "type nul >")]
    public async Task Changes_nothing_when_the_file_is_unchanged_or_emptied(string onUnix, string onWindows)
    {
        var editor = OperatingSystem.IsWindows() ? onWindows : onUnix;
        await using var server = await FakeServer.StartAsync(_ => (200, Job));

        var run = await server.RunAsync("", ["job", "edit", "backup"], CliRun.WithVariables(("EDITOR", editor)));

        Assert.Equal((0, "nothing was changed\n"), (run.ExitCode, run.Error));
        Assert.Single(server.Requests);
    }

    [Fact]
    public async Task Keeps_the_edited_file_when_the_server_rejects_it()
    {
        await using var server = await FakeServer.StartAsync(request =>
            request.StartsWith("GET", StringComparison.Ordinal)
                ? (200, Job)
                : (412, """{"detail":"The job was changed."}""")
        );

        var run = await server.RunAsync(
            "",
            ["job", "edit", "backup"],
            CliRun.WithVariables(("EDITOR", SedCommand("@daily", "@hourly")))
        );

        Assert.Equal((1, "dcron: The job was changed (412)"), (run.ExitCode, run.ErrorLines[0]));
        var file = run.ErrorLines[1].Split(" -f ")[1];
        Assert.Contains("@hourly", await File.ReadAllTextAsync(file));
        Directory.Delete(Path.GetDirectoryName(file)!, recursive: true);
    }

    [Fact]
    public async Task Offers_to_reopen_the_editor_after_a_validation_error()
    {
        var puts = 0;
        await using var server = await FakeServer.StartAsync(request =>
            request.StartsWith("GET", StringComparison.Ordinal) || ++puts > 1
                ? (200, Job)
                : (400, """{"title":"No","errors":{"schedule":["is odd"]}}""")
        );

        var withEditor = CliRun.WithVariables(("VISUAL", SedCommand("@daily", "@daily2")));
        var run = await server.RunAsync("\n", ["job", "edit", "backup"], terminal =>
            withEditor(terminal) with
            {
                CanPrompt = true,
            }
        );

        Assert.Equal((0, 2), (run.ExitCode, puts));
        Assert.Equal("No (400)\n  schedule: is odd\nEdit again? [Y/n] ", run.Error);
    }

    [Fact]
    public async Task Refuses_to_rename_the_job()
    {
        await using var server = await FakeServer.StartAsync(_ => (200, Job));

        var run = await server.RunAsync(
            "",
            ["job", "edit", "backup"],
            CliRun.WithVariables(("EDITOR", SedCommand("backup", "other")))
        );

        Assert.Equal(2, run.ExitCode);
        Assert.StartsWith("dcron: Job 'backup' cannot be renamed", run.Error);
        Directory.Delete(Path.GetDirectoryName(run.ErrorLines[1].Split(" -f ")[1])!, recursive: true);
    }

    // sed on macOS requires the backup suffix. WindowsSpec covers editing on Windows.
    private static string SedCommand(string old, string replacement)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "needs sed");
        return $"sed -i.old s/{old}/{replacement}/";
    }
}
