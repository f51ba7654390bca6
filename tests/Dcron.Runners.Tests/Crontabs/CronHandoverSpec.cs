using System.Runtime.Versioning;
using Dcron.Core.Crontabs;
using Dcron.Core.Work;
using Dcron.Runners.Crontabs;

namespace Dcron.Runners.Tests.Crontabs;

[UnsupportedOSPlatform("windows")]
public sealed class CronHandoverSpec : IDisposable
{
    private readonly WatchedMachine machine = new();

    public CronHandoverSpec()
    {
        machine.Write("etc/crontab", "@reboot root system\n");
        machine.Write("app/jobs", "@reboot root app\n");
    }

    public void Dispose() => machine.Dispose();

    [Fact]
    public void Takes_over_from_cron_and_hands_back_without_repeating_reboot_lines()
    {
        using (StartCron())
        {
            Assert.Single(machine.Start().InactiveLines);
            Assert.Equal("app", machine.Settle());
            machine.AssertProblem("a cron daemon is running");
        }

        Assert.True(
            machine.Scan()
                is { HasCronDaemonRunSinceLastLock: true, Lines.Length: 2, RebootJobsToStart: [], Problems: [] }
        );
        Assert.Throws<IOException>(StartCron);
        Assert.Null(machine.Scan());
        Assert.False(machine.Start().HasCronDaemonRunSinceLastLock);

        machine.Stop();
        StartCron().Dispose();
        Assert.True(machine.Start() is { HasCronDaemonRunSinceLastLock: true, RebootJobsToStart: [] });
    }

    [Fact]
    public void Releases_the_lock_on_request_until_the_request_is_deleted_or_the_node_restarts()
    {
        machine.Start();
        var request = machine.Write(CronHandoverFiles.CronReturns, "");
        Assert.Equal("app", machine.Settle());
        machine.AssertProblem("cron is being restored");
        StartCron().Dispose();

        File.Delete(request);
        Assert.Equal("app, system", machine.Settle());
        machine.Write(CronHandoverFiles.CronReturns, "");
        Assert.Equal(2, machine.Start().Lines.Length);
    }

    [Theory]
    [InlineData(-1, true)]
    [InlineData(1, false)]
    public void Reports_once_when_cron_stopped_unless_it_started_again(int startedAfterSeconds, bool isReported)
    {
        var stopped = machine.Clock.GetUtcNow();
        StartCron().Dispose();
        File.SetLastWriteTimeUtc(machine.PathOf("run/crond.pid"), stopped.UtcDateTime.AddSeconds(startedAfterSeconds));
        File.SetLastWriteTimeUtc(machine.Write(CronHandoverFiles.CronStopped, ""), stopped.UtcDateTime);

        machine.Clock.Advance(TimeSpan.FromSeconds(30));

        var first = machine.Start();
        Assert.Equal(isReported ? stopped : null, first.CronStoppedAt);
        Assert.Equal(isReported ? stopped : machine.Clock.GetUtcNow(), first.CronRanUntil);
        Assert.Null(machine.Start().CronStoppedAt);
    }

    [Fact]
    public void Keeps_reporting_until_when_cron_ran_but_does_not_take_a_reboot_for_cron()
    {
        Assert.True(machine.Start() is { HasCronDaemonRunSinceLastLock: true, CronRanUntil: null });
        machine.Stop();
        using (StartCron())
            Assert.Null(machine.Start().CronRanUntil);
        File.Delete(machine.PathOf("run/crond.pid"));

        var ranUntil = machine.Scan()!.CronRanUntil;

        Assert.Equal(machine.Clock.GetUtcNow(), ranUntil);
        machine.Write("etc/cron.d/added", "@daily root added\n");
        Assert.Equal(ranUntil, (machine.Scan() ?? machine.Scan())!.CronRanUntil);
        var restarted = machine.Start();
        Assert.Equal(ranUntil, restarted.CronRanUntil);
        Assert.Equal(
            ["app"],
            restarted
                .Lines.Where(line => !restarted.IsReadByCron(line.Job))
                .Select(line => ((ShellWork)line.Job.Work).Command)
        );
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Remembers_across_one_reboot_that_it_left_the_lock_to_cron(bool wasRequested)
    {
        if (wasRequested)
        {
            machine.Start();
            machine.Write(CronHandoverFiles.CronReturns, "");
            machine.Scan();
        }
        else
            using (StartCron())
                machine.Start();

        var ranUntil = Reboot().CronRanUntil;

        Assert.Equal(machine.Clock.GetUtcNow(), ranUntil);
        Assert.Equal(ranUntil, Reboot().CronRanUntil);

        WatchedCrontabs Reboot()
        {
            machine.Stop();
            Array.ForEach(Directory.GetFiles(machine.PathOf("run")), File.Delete);
            machine.Clock.Advance(TimeSpan.FromSeconds(20));
            return machine.Start();
        }
    }

    [Fact]
    public async Task A_preview_lists_every_finding_and_writes_nothing()
    {
        machine.Write("etc/cron.d/broken", string.Concat(Enumerable.Repeat("broken\n", 12)));
        var spool = machine.Write("var/spool/cron/crontabs/alice", "@daily a\n@every 1h b\n");
        using var watcher = new CrontabWatcher(machine.Settings, "web1", machine.PathOf("state"), machine.Clock)
        {
            Machine = machine.Facts,
        };

        var found = await watcher.PreviewAsync(TestContext.Current.CancellationToken);

        Assert.Equal(13, found.Count);
        Assert.StartsWith($"{spool}:2: the whole file starts running", found[^1], StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(machine.PathOf("run")));
        Assert.False(Path.Exists(machine.PathOf("state")));
    }

    [Fact]
    public void Stops_running_the_system_crontabs_when_cron_has_replaced_the_lock_file()
    {
        machine.Start();
        File.Delete(machine.PathOf("run/crond.pid"));
        using var cron = StartCron();
        machine.Scan();
        Assert.Equal("app", machine.Commands);
    }

    [Fact]
    public void Uses_the_cron_lock_files_only_when_watching_the_standard_cron_paths_or_symlinks_to_them()
    {
        machine.Settings = new() { SystemPaths = [machine.PathOf("app")] };
        machine.Start();
        Assert.Empty(Directory.GetFiles(machine.PathOf("run")));

        machine.Settings = new()
        {
            SystemPaths = [File.CreateSymbolicLink(machine.PathOf("alias"), machine.PathOf("etc/crontab")).FullName],
        };
        using var cron = StartCron();
        Assert.Empty(machine.Start().Lines);
    }

    [Fact]
    public void Runs_reboot_lines_once_per_boot_or_container_start()
    {
        machine.Settings = machine.Settings with
        {
            StandaloneCrontabPath = machine.Write("crontab", "@reboot container\n"),
        };
        Assert.Equal(3, machine.Start().RebootJobsToStart.Length);
        machine.Write("app/more", "@reboot root late\n");
        Assert.Equal("app, container, late, system", machine.Settle());
        Assert.Empty(machine.LastResult.RebootJobsToStart);
        Assert.Empty(machine.Start().RebootJobsToStart);

        machine.Facts = machine.Facts with { InitProcessStartTicks = -1 };
        Assert.StartsWith(
            "container-",
            Assert.Single(machine.Start().RebootJobsToStart).Value,
            StringComparison.Ordinal
        );

        machine.Facts = machine.Facts with { GetBootId = _ => "second" };
        File.Delete(machine.PathOf("run/crond.reboot"));
        Assert.Equal(4, machine.Start().RebootJobsToStart.Length);
    }

    // Simulates a running cron by locking its PID file. On Unix, FileShare.None takes an exclusive flock.
    private FileStream StartCron()
    {
        var pidFile = new FileStream(
            machine.PathOf("run/crond.pid"),
            FileMode.OpenOrCreate,
            FileAccess.Write,
            FileShare.None,
            bufferSize: 0
        );
        pidFile.Write("123\n"u8);
        machine.Write("run/crond.reboot", "");
        return pidFile;
    }
}
