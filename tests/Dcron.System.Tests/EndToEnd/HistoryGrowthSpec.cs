using Dcron.Testing.Processes;

namespace Dcron.SystemTests.EndToEnd;

public sealed class HistoryGrowthSpec : IAsyncDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("dcron-growth-").FullName;

    public async ValueTask DisposeAsync() => await Folders.DeleteAsync(folder);

    // This test takes a minute, which is the trim interval. It advances the node's clock, so that the scheduler passes
    // the edited retention limit to the history before the first trim.
    [Fact]
    public async Task Lowering_the_keep_limit_trims_the_history_of_a_paused_job()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs libfaketime");
        var clock = new ShiftedClock(Path.Combine(folder, "clock"));
        await using var node = new OneNode();
        foreach (var (name, value) in clock.Environment)
            node.Environment[name] = value;
        await node.InitializeAsync();
        var work = new { kind = "shell", command = "echo done" };
        await node.Process.PutJobAsync("report", new { schedule = "0 0 29 2 *", work });
        for (var i = 0; i < 3; i++)
            await node.RunJobAsync("report");
        await node.DcronAsync("job", "pause", "report");
        var runs = await RunsAsync();
        Assert.Equal(3, runs.Length);

        await node.Process.PutJobAsync(
            "report",
            new
            {
                schedule = "0 0 29 2 *",
                work,
                history = new { keep = 1 },
            }
        );
        clock.SetOffset(TimeSpan.FromMinutes(1));

        await Until.TrueAsync(
            "the history is trimmed",
            async () => (await RunsAsync()).Length < 3,
            () => node.Process.Log
        );
        Assert.Equal(runs[..1], await RunsAsync());

        async Task<string?[]> RunsAsync()
        {
            var page = await node.Process.GetAsync("/api/executions?state=ended");
            return [.. page.GetProperty("items").EnumerateArray().Select(run => run.GetProperty("id").GetString())];
        }
    }

    [Fact]
    public async Task The_size_limit_removes_old_output_and_warns_with_the_job_name()
    {
        await using var node = await OneNode.StartInProcessAsync("dcron.history.sql.max-size=1MiB");
        await node.Process.PutJobAsync(
            "noisy",
            new { schedule = "* * * * * *", work = new { kind = "shell", command = "yes | head -c 250000" } }
        );
        string? oldest = null;
        await node.UntilAsync("the history exceeds the limit", async () =>
        {
            var runs = (await node.Process.GetAsync("/api/executions?state=ended"))
                .GetProperty("items")
                .EnumerateArray()
                .ToList();
            oldest = runs.Count >= 7 ? runs[^1].GetProperty("id").GetString() : null;
            return oldest is not null;
        });

        // The limit is checked at startup, so a restart avoids waiting a minute.
        await node.Process.RestartAsync();

        const string warning =
            "The history reached dcron.history.sql.max-size, and older output or runs of noisy were removed";
        await node.UntilAsync("the log warns", () => node.Process.Log.Contains(warning, StringComparison.Ordinal));
        await node.UntilAsync("doctor warns", async () =>
            HasHistoryWarning(await node.TryDcronAsync("doctor"), warning)
        );
        Assert.Contains(
            "[output removed: ",
            await node.Process.Http.GetStringAsync($"/api/executions/{oldest}/output"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Doctor_warns_when_the_disk_of_the_history_is_nearly_full()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && Environment.UserName == "root", "needs root on Linux");
        const string machine =
            "mkdir data && mount -t tmpfs -o size=100m small data && fallocate -l 91MiB data/filler && exec \"$@\"";
        var ports = FreePorts.Next(2);
        await using var node = new Command(
            "unshare",
            "--fork",
            "--pid",
            "--mount-proc",
            "--kill-child",
            "sh",
            "-c",
            machine,
            "sh",
            "dotnet",
            TestNode.Program,
            "--set",
            $"dcron.data-dir={folder}/data",
            "--set",
            $"dcron.http.port={ports[0]}",
            "--set",
            $"akka.remote.dot-netty.tcp.port={ports[1]}"
        )
        {
            Folder = folder,
        }.Start();

        await Until.TrueAsync(
            "doctor warns",
            async () =>
                HasHistoryWarning(
                    await ProgramRun.RunDcronAsync($"http://127.0.0.1:{ports[0]}", "", "doctor"),
                    $"The disk of {folder}/data/history.db has only"
                ),
            () => node.CombinedOutput
        );
    }

    private static bool HasHistoryWarning(ProgramRun doctor, string text) =>
        doctor
            .OutLines.Where(line => line.Contains(text, StringComparison.Ordinal))
            .Any(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is ["history", "warning", ..]);
}
