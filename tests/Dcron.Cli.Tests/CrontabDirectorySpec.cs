using System.Text.Json;

namespace Dcron.Cli.Tests;

/// <summary>How <c>crontab import</c> reads directories and multiple files. These tests run without a server.</summary>
public sealed class CrontabDirectorySpec : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("dcron-crontabs-").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public async Task Reads_the_files_that_cron_reads_and_lists_the_skipped_ones()
    {
        string[] ignored =
        [
            WriteFile(".placeholder", ""),
            WriteFile("php.dpkg-old", "@daily root old\n"),
            WriteFile("php~", "@daily root older\n"),
        ];
        string[] read =
        [
            WriteFile("Backup_2", "A=1\n@daily root backup\n"),
            WriteFile("php-fpm", "@hourly www-data clean\n"),
        ];
        WriteFile("empty", "");
        WriteFile("sub/inner", "@daily root inner\n");

        var run = await ImportAsync(folder, "--dry-run", "-o", "json");

        Assert.Equal(0, run.ExitCode);
        var plan = JsonElement.Parse(run.Out);
        Assert.Equal(read, GetFilePaths(plan, "jobs"));
        Assert.Equal(ignored.Append(Path.Combine(folder, "sub")), GetFilePaths(plan, "skipped"));
        Assert.Contains(
            $"{ignored[1]}: skipped: cron reads only files whose names consist of letters, digits, '_' and '-'",
            run.ErrorLines
        );
        Assert.False(
            plan.GetProperty("jobs")[1].GetProperty("job").GetProperty("work").TryGetProperty("environment", out _)
        );
    }

    [Fact]
    public async Task A_file_yields_the_same_job_whether_imported_by_path_by_directory_or_both()
    {
        var file = WriteFile("php", "@hourly www-data clean\n");

        var alone = await JobsAsync(file);

        Assert.Equal(alone, await JobsAsync(folder + Path.DirectorySeparatorChar));
        Assert.Equal(alone, await JobsAsync(folder, file));

        static async Task<string> JobsAsync(params string[] paths) =>
            JsonElement
                .Parse((await ImportAsync([.. paths, "--dry-run", "-o", "json"])).Out)
                .GetProperty("jobs")
                .GetRawText();
    }

    [Fact]
    public async Task Files_in_cron_d_are_always_read_as_system_crontabs()
    {
        var file = WriteFile("cron.d/db", "0 3 * * * mysql /usr/local/bin/backup.sh\n");

        var run = await ImportAsync(Path.GetDirectoryName(file)!, "--dry-run", "-o", "json");

        var work = JsonElement.Parse(run.Out).GetProperty("jobs")[0].GetProperty("job").GetProperty("work");
        Assert.Equal(
            ("mysql", "/usr/local/bin/backup.sh"),
            (work.GetProperty("user").GetString(), work.GetProperty("command").GetString())
        );
    }

    [Fact]
    public async Task Multiple_files_get_a_file_column_and_separate_format_detection()
    {
        var system = WriteFile("a.cron", "@daily root backup\n");
        var user = WriteFile("b.cron", "@daily /bin/date\n");

        var run = await ImportAsync(system, user, "--dry-run");

        Assert.Matches("^FILE +LINE +NAME ", run.Out);
        Assert.StartsWith($"{system}: Read as a system crontab", run.ErrorLines[0]);
        Assert.StartsWith($"{user}: The commands run as the executor node's user", run.ErrorLines[1]);
    }

    [Fact]
    public async Task One_bad_line_or_unreadable_file_aborts_the_import_without_keep_going()
    {
        string[] paths =
        [
            WriteFile("good", "@daily a\n"),
            WriteFile("bad", "61 * * * * b\n@daily c\n"),
            Path.Combine(folder, "missing"),
        ];

        var stopped = await ImportAsync(paths);
        var kept = await ImportAsync([.. paths, "--keep-going", "--dry-run", "-o", "json"]);

        Assert.Equal(2, stopped.ExitCode);
        Assert.StartsWith(
            "dcron: 1 line cannot be imported and 1 file cannot be read. No jobs were imported.",
            stopped.ErrorLines[0]
        );
        Assert.Equal($"  {paths[2]} does not exist.", stopped.ErrorLines[1]);
        Assert.StartsWith($"  {paths[1]}: line 1: ", stopped.ErrorLines[2]);
        Assert.Equal(0, kept.ExitCode);
        Assert.Equal(paths[..2], GetFilePaths(JsonElement.Parse(kept.Out), "jobs"));
    }

    [Theory]
    [InlineData("@daily root date\n", "@daily root date\n", 1)]
    [InlineData("# dcron: name=x\n@daily root date\n", "# dcron: name=x\n@hourly root uptime\n", 2)]
    public async Task Rejects_the_same_job_name_in_two_files(string first, string second, int line)
    {
        var a = WriteFile("a", first);
        var b = WriteFile("b", second);

        var run = await ImportAsync(folder);

        Assert.Equal(2, run.ExitCode);
        Assert.StartsWith($"  {b}: line {line}: the job name ", run.ErrorLines[1]);
        Assert.Contains($"is already used by {a}, line {line};", run.ErrorLines[1]);
    }

    [Fact]
    public async Task Rejects_the_spool_directory_that_holds_the_crontabs_of_all_users()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no spool directory.");
        var file = WriteFile("var/spool/cron/crontabs/joe", "@daily /bin/date\n");

        var run = await ImportAsync(Path.GetDirectoryName(file)!, "--dry-run");

        Assert.Equal(2, run.ExitCode);
        Assert.Contains("separately, with --user NAME", run.Error);
        Assert.Equal(0, (await ImportAsync(file, "--user", "joe", "--dry-run")).ExitCode);
    }

    [Fact]
    public async Task Pruning_from_a_pipe_requires_the_source_option()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no such paths.");

        var run = await ImportAsync("/dev/fd/63", "--prune", "--yes");

        Assert.Equal(2, run.ExitCode);
        Assert.Contains("--prune requires --source NAME", run.Error);
    }

    private static Task<CliRun> ImportAsync(params string[] arguments) =>
        CliRun.RunAsync(["crontab", "import", .. arguments], "", "http://127.0.0.1:1");

    private static IEnumerable<string> GetFilePaths(JsonElement report, string member) =>
        report.GetProperty(member).EnumerateArray().Select(item => item.GetProperty("file").GetString()!);

    private string WriteFile(string name, string text)
    {
        var path = Path.GetFullPath(Path.Combine(folder, name));
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
        return path;
    }
}
