using System.Runtime.Versioning;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell;

namespace Dcron.Runners.Tests.Crontabs;

[UnsupportedOSPlatform("windows")]
public sealed class CrontabWatcherSpec : IDisposable
{
    private const string SystemCrontab = "etc/cron.d/jobs";
    private const string UserCrontab = "var/spool/cron/crontabs/alice";

    private readonly WatchedMachine machine = new();

    public void Dispose() => machine.Dispose();

    [Fact]
    public void Detects_that_a_file_was_created_replaced_edited_during_downtime_or_removed()
    {
        Assert.Empty(machine.Start().Problems);
        var path = machine.Write(SystemCrontab, "@daily root a 1\n");
        Assert.Equal("a 1", machine.Settle());
        var name = machine.LastResult.Lines[0].Job.Name;
        Assert.Null(machine.Scan());

        File.Move(machine.Write("next", "@daily root a 2\n"), path, overwrite: true);
        Assert.Equal("a 2", machine.Settle());
        machine.Write(SystemCrontab, "broken\n@hourly root a 2\n");
        Assert.Equal(name, Assert.Single(machine.Start().Lines).Job.Name);
        machine.AssertProblem($"{path}:1: bad minute");

        File.Delete(path);
        Assert.Equal("", machine.Settle());
        Assert.True(machine.LastResult is { InactiveLines: [], Problems: [] });
    }

    [Fact]
    public void A_misnamed_file_is_a_problem_but_leftovers_and_syntax_hints_are_not()
    {
        machine.Write(SystemCrontab, "@daily root date +%F\n");
        foreach (var name in new[] { ".cron", ".dpkg-old", "~" })
            machine.Write(SystemCrontab + name, "@daily root b\n");

        Assert.Equal("date +", machine.Settle());
        Assert.Contains(
            "jobs.cron: the file does not run",
            Assert.Single(machine.LastResult.Problems),
            StringComparison.Ordinal
        );
        Assert.EndsWith("jobs.cron", Assert.Single(machine.LastResult.MisnamedFiles), StringComparison.Ordinal);
        Assert.Contains("jobs:1: the first %", Assert.Single(machine.LastResult.LogHints), StringComparison.Ordinal);
    }

    [Fact]
    public void Reports_a_skipped_file_that_the_system_cron_would_run()
    {
        machine.Settings = machine.Settings with { SuggestedFlavor = CronFlavor.Cronie };
        machine.Write(SystemCrontab + ".cron", "@daily root a\n");

        Assert.EndsWith(
            "cronie would run it. Set dcron.crontabs.flavor = cronie",
            Assert.Single(machine.Start().Problems),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Locks_the_PID_file_of_the_configured_cron_flavor()
    {
        machine.Settings = machine.Settings with { Flavor = CronFlavor.Suse };
        machine.Start();

        Assert.Equal(
            (true, false),
            (File.Exists(machine.PathOf("run/cron.pid")), File.Exists(machine.PathOf("run/crond.pid")))
        );
    }

    [Fact]
    public void Like_cronie_runs_files_with_a_dot_in_their_name_and_the_valid_lines_of_a_new_file()
    {
        machine.Settings = machine.Settings with { Flavor = CronFlavor.Cronie };
        machine.Write(SystemCrontab + ".cron", "broken\n@daily root a\n");
        foreach (var name in new[] { ".rpmsave", ".rpmnew", "~" })
            machine.Write(SystemCrontab + name, "@daily root b\n");

        Assert.Equal("a", machine.Settle());
        Assert.Empty(machine.LastResult.MisnamedFiles);
        Assert.Same(CronFlavor.Cronie, machine.LastResult.Lines[0].LaunchOptions.Flavor);
        Assert.True(File.Exists(machine.PathOf("run/cron.reboot")));
    }

    [Theory]
    [InlineData(UserCrontab, "chmod 644 $f", null)]
    [InlineData(UserCrontab, "mv $f real; ln -s $PWD/real $f", null)]
    [InlineData(UserCrontab, "chmod 664 $f", "mode 664; run chmod 600")]
    [InlineData(UserCrontab, "ln $f second", "hard link")]
    [InlineData("etc/cron.d/a", "ln $f second", null)]
    [InlineData("etc/cron.d/a", "chmod 755 $f", "mode 755; run chmod 644")]
    [InlineData("app/a", "chmod 755 $f", null)]
    public async Task Applies_the_file_rules_of_cronie_to_its_own_paths(string path, string change, string? problem)
    {
        machine.Settings = machine.Settings with { Flavor = CronFlavor.Cronie };
        machine.Write(path, "@daily root a\n");
        machine.Start();

        await ShellAsync($"f={path}; {change}");

        var scan = machine.Start();
        Assert.Equal(problem is null ? (1, 0) : (0, 1), (scan.Lines.Length, scan.InactiveLines.Length));
        if (problem is not null)
            machine.AssertProblem(problem);
    }

    [Fact]
    public void Does_not_repeat_reboot_lines_that_another_cron_flavor_ran()
    {
        machine.Write(SystemCrontab, "@reboot root a\n");
        machine.Write("run/cron.reboot", "");

        Assert.Empty(machine.Start().RebootJobsToStart);
    }

    [Theory]
    [InlineData("mv away app", "a")]
    [InlineData("mkdir app", "")]
    public async Task Keeps_the_jobs_of_a_missing_directory_inactive_across_a_restart(string remedy, string commands)
    {
        machine.Write("app/jobs", "@daily root a\n");
        machine.Settle();

        await ShellAsync("mv app away");
        Assert.Equal("", machine.Settle());
        Assert.Contains(
            "app does not exist",
            Assert.Single(machine.LastResult.InactiveLines).Cause,
            StringComparison.Ordinal
        );
        Assert.Single(machine.Start().InactiveLines);

        await ShellAsync(remedy);
        Assert.Equal(commands, machine.Settle());
        Assert.True(machine.LastResult is { InactiveLines: [], Problems: [] });
    }

    [Fact]
    public async Task Detects_a_ConfigMap_symlink_swap_with_equal_size_and_mtime()
    {
        machine.Write("app/..1/jobs", "@daily root a\n");
        machine.Write("app/..2/jobs", "@daily root b\n");
        await ShellAsync("cd app && touch -r ..1/jobs ..2/jobs && ln -s ..1 ..data && ln -s ..data/jobs jobs");
        Assert.Equal("a", machine.Settle());

        await ShellAsync("cd app && ln -s ..2 ..new && mv -T ..new ..data");

        Assert.Equal("b", machine.Settle());
        Assert.Empty(machine.LastResult.Problems);
    }

    [Fact]
    public void Never_loads_a_partially_written_file()
    {
        const string whole = "@daily root a\n@daily root rm -r /tmp/cache\n";
        var path = machine.Write(SystemCrontab, whole);
        machine.Start();
        File.Delete(path);
        Assert.Null(machine.Scan());

        foreach (var length in new[] { 0, 0, 14, 36, 36, 36, whole.Length, whole.Length, whole.Length })
        {
            machine.Write(SystemCrontab, whole[..length]);
            Assert.Null(machine.Scan());
        }
    }

    [Fact]
    public void A_constantly_changing_file_delays_the_first_result_by_three_scans()
    {
        machine.Write(UserCrontab, "@daily a\n");
        for (var i = 0; i < 4; i++)
        {
            machine.Clock.Advance(TimeSpan.FromMinutes(1));
            File.SetLastWriteTimeUtc(
                machine.Write(SystemCrontab, $"@daily root b{i}\n"),
                machine.Clock.GetUtcNow().AddSeconds(1).UtcDateTime
            );
            Assert.Equal(i < 3, machine.Scan() is null);
        }

        Assert.Equal("a", machine.Commands);
    }

    [Theory]
    [InlineData("@daily root a\n", "a")]
    [InlineData("# dcron: once\n@hourly root a\n", "a")]
    [InlineData("@daily root b\n", "a, b")]
    public void Briefly_keeps_the_jobs_of_a_missing_file_unless_its_lines_appear_in_another_file(
        string other,
        string commands
    )
    {
        var path = machine.Write(SystemCrontab, "@daily root a\n");
        var name = machine.Start().Lines[0].Job.Name;
        File.Delete(path);
        machine.Write("etc/cron.d/other", other);

        Assert.Null(machine.Scan());
        machine.Scan();

        Assert.Equal(commands, machine.Commands);
        Assert.NotEqual(name, machine.LastResult.Lines[^1].Job.Name);
    }

    [Theory]
    [InlineData("mv app away && ln -s app app", "rm app && mv away app")]
    [InlineData("mv app/jobs away && ln -s jobs app/jobs", "mv away app/jobs")]
    [InlineData("chmod 666 app/jobs", "chmod 644 app/jobs")]
    public async Task Reboot_lines_run_once_when_their_file_first_becomes_readable(string accident, string repair)
    {
        machine.Write("app/jobs", "@reboot root vpn\n");
        await ShellAsync(accident);
        Assert.Empty(machine.Start().RebootJobsToStart);
        Assert.Empty(machine.Start().RebootJobsToStart);

        await ShellAsync(repair);

        Assert.Single(RebootLinesOfNextScans());
        Assert.Empty(machine.Start().RebootJobsToStart);
    }

    [Fact]
    public void Reboot_lines_run_only_after_their_user_account_exists()
    {
        machine.Write(UserCrontab, "@reboot a\n");
        machine.Write(SystemCrontab, "@reboot alice b\n");
        machine.Accounts.Remove("alice", out var uid);
        Assert.Empty(machine.Start().RebootJobsToStart);

        machine.Accounts["alice"] = uid;

        Assert.Equal(2, RebootLinesOfNextScans().Count);
    }

    [Fact]
    public void Failed_account_lookups_remove_no_jobs()
    {
        machine.Write(UserCrontab, "@daily a\n");
        machine.Write(SystemCrontab, "@daily alice b\n");
        var names = machine.Start().Lines.Select(line => line.Job.Name).ToList();
        machine.Accounts.Remove("alice", out var uid);
        machine.Write(UserCrontab, "@hourly a\n");
        machine.Write(SystemCrontab, "@hourly alice b\n");
        Assert.Equal("a, b", machine.Settle());

        Assert.Equal(names[1], Assert.Single(machine.Start().InactiveLines).Job);
        machine.Accounts["alice"] = uid;

        machine.Settle();
        Assert.Equal(names, machine.LastResult.Lines.Select(line => line.Job.Name));
        Assert.Empty(machine.LastResult.Problems);
    }

    [Fact]
    public void A_new_file_runs_nothing_until_all_its_users_exist()
    {
        machine.Write(SystemCrontab, "@daily root a\n@daily bob b\n");
        Assert.Empty(machine.Start().Lines);
        machine.AssertProblem("no line of this file runs");
        machine.Accounts["bob"] = 7;
        Assert.Equal("a, b", machine.Settle());
    }

    [Fact]
    public async Task Read_errors_remove_no_jobs()
    {
        machine.Write("app/jobs", "@daily root a\n");
        var name = machine.Start().Lines[0].Job.Name;

        await ShellAsync("mv app away && ln -s app app");

        Assert.Equal("a", machine.Settle());
        Assert.NotEmpty(machine.LastResult.Problems);
        Assert.Equal(name, Assert.Single(machine.Start().InactiveLines).Job);
        await ShellAsync("rm app && mv away app");
        Assert.Equal("a", machine.Settle());
    }

    [Theory]
    [InlineData(SystemCrontab, "chmod 664 $f", "insecure mode")]
    [InlineData(SystemCrontab, "ln $f other", "hard link")]
    [InlineData(SystemCrontab, "rm $f; mkfifo $f", "not a regular file")]
    [InlineData(SystemCrontab, "dd if=/dev/null of=$f bs=1048576 seek=3072 2>/dev/null", "larger than")]
    [InlineData(SystemCrontab, "ln -sf no.file $f", "broken symbolic link")]
    [InlineData(SystemCrontab, "chown 1 $f", "wrong file owner")]
    [InlineData(SystemCrontab, "mv $f other; ln -s $PWD/other $f; chown -h 1 $f", "wrong symbolic link owner")]
    [InlineData(UserCrontab, "chmod 644 $f", "insecure mode")]
    [InlineData(UserCrontab, "chown 2 $f", "wrong file owner")]
    [InlineData(UserCrontab, "mv $f other; ln -s $PWD/other $f", "symbolic link")]
    public async Task Deactivates_but_keeps_the_jobs_of_a_rejected_file(string file, string change, string problem)
    {
        Assert.SkipWhen(
            change.Contains("chown", StringComparison.Ordinal) && !Account.NodeIsRoot,
            "needs root on Linux"
        );
        machine.Write(file, "@daily root a\n");
        var name = machine.Start().Lines[0].Job.Name;

        await ShellAsync($"f={file}; {change}");

        Assert.Equal("", machine.Settle());
        machine.AssertProblem(problem);
        Assert.Equal(name, Assert.Single(machine.LastResult.InactiveLines).Job);
    }

    [Fact]
    public void Ignores_the_file_names_that_cron_ignores()
    {
        string[] ignored =
        [
            SystemCrontab + ".dpkg-old",
            SystemCrontab + "~",
            "etc/cron.d/.hidden",
            "etc/cron.d/sub/jobs",
            "var/spool/cron/crontabs/tmp.x1",
        ];
        foreach (var file in ignored)
            machine.Write(file, "@daily root a\n");
        Assert.True(machine.Start() is { Lines: [], Problems: [] });
    }

    [Fact]
    public void A_user_crontab_cannot_use_the_labels_or_secrets_of_a_system_crontab()
    {
        const string head = "KEY=${secret:db}\n# dcron: once name=billing label=team=billing\n";
        machine.Write("etc/cron.d/alice", $"{head}@daily alice a\n");
        machine.Write(UserCrontab, $"{head}@daily a\n");

        var lines = machine.Start().Lines;

        Assert.NotEqual(lines[0].Job.Name, lines[1].Job.Name);
        Assert.True(lines[0] is { Job.Labels.Count: 1, LaunchOptions.MayUseSecrets: true });
        Assert.True(
            lines[1]
                is { Job: { Labels.Count: 0, Work: ShellWork { User: "alice" } }, LaunchOptions.MayUseSecrets: false }
        );
    }

    [Fact]
    public async Task A_standalone_file_needs_neither_secure_permissions_nor_an_account()
    {
        machine.Settings = new() { StandaloneCrontabPath = machine.Write("etc/crontab", "@daily a") };
        machine.Facts = machine.Facts with { NodeUid = 54321, FindNodeUserName = () => null };
        await ShellAsync("chmod 666 etc/crontab; rmdir run");
        Assert.True(machine.Start() is { Lines: [{ Job.Work: ShellWork { User: "54321" } }], Problems: [] });
    }

    [Fact]
    public void Uses_the_machines_time_zone_and_reports_an_unknown_one()
    {
        machine.Write(UserCrontab, "@daily a\n");
        machine.Facts = machine.Facts with { TimeZoneVariable = "CET-1CEST" };
        Assert.Null(machine.Start().Lines[0].Job.Schedule.TimeZone);
        machine.AssertProblem("crontabs use UTC");

        machine.Clock.SetLocalTimeZone(TimeZoneInfo.FindSystemTimeZoneById("Europe/London"));

        Assert.True(machine.Scan() is { Lines: [{ Job.Schedule.TimeZone: "Europe/London" }], Problems: [] });
    }

    [Theory]
    [InlineData(null, "Asia/Tokyo")]
    [InlineData("", null)]
    [InlineData("UTC", null)]
    [InlineData("US/Eastern", "US/Eastern")]
    public void Follows_the_content_of_localtime_unless_TZ_is_set(string? variable, string? expected)
    {
        machine.Write(UserCrontab, "@daily a\n");
        machine.Facts = machine.Facts with { TimeZoneVariable = variable };
        machine.Start();
        File.Copy("/usr/share/zoneinfo/Asia/Tokyo", machine.Write("etc/localtime", ""), overwrite: true);
        machine.Scan();

        Assert.Equal(expected, machine.LastResult.Lines[0].Job.Schedule.TimeZone);
        Assert.Equal(expected, machine.Start().Lines[0].Job.Schedule.TimeZone);
        Assert.Empty(machine.LastResult.Problems);
    }

    [Fact]
    public void Recognizes_a_localtime_from_other_tzdata_and_a_link_to_a_removed_zone()
    {
        machine.Write(UserCrontab, "@daily a\n");
        var localtime = machine.Write("etc/localtime", "");
        File.WriteAllBytes(localtime, TempZoneFile.Compile("NPT-5:45"));
        Assert.Equal("Asia/Kathmandu", machine.Start().Lines[0].Job.Schedule.TimeZone);

        File.Delete(localtime);
        File.CreateSymbolicLink(localtime, "../usr/share/zoneinfo/US/Eastern");
        Assert.Equal("US/Eastern", machine.Start().Lines[0].Job.Schedule.TimeZone);
    }

    [Fact]
    public void An_upgrade_reports_a_mounted_localtime_instead_of_moving_lines()
    {
        machine.Write(UserCrontab, "@daily a\n");
        machine.Start();
        var saved = File.ReadAllText(machine.PathOf("state/files.json"));
        machine.Write("state/files.json", saved.Replace(",\"followsMachineZone\":true", "", StringComparison.Ordinal));
        File.Copy("/usr/share/zoneinfo/Asia/Tokyo", machine.Write("etc/localtime", ""), overwrite: true);

        machine.Start();
        Assert.Null(machine.Start().Lines[0].Job.Schedule.TimeZone);
        machine.AssertProblem("TZ=Asia/Tokyo");

        machine.Facts = machine.Facts with { TimeZoneVariable = "Asia/Tokyo" };
        machine.Clock.SetLocalTimeZone(TimeZoneInfo.FindSystemTimeZoneById("Asia/Tokyo"));
        Assert.True(machine.Start() is { Lines: [{ Job.Schedule.TimeZone: "Asia/Tokyo" }], Problems: [] });
    }

    [Fact]
    public void Runs_lines_while_its_state_cannot_be_written_and_writes_it_later()
    {
        var obstacle = machine.Write("state", "");
        machine.Write("app/jobs", "@reboot root clean\n");
        Assert.Single(machine.Start().RebootJobsToStart);
        machine.AssertProblem("cannot write");
        Assert.Empty(machine.Start().RebootJobsToStart);

        File.Delete(obstacle);

        Assert.Empty(machine.Scan()!.Problems);
        Assert.Empty(machine.Start().RebootJobsToStart);
    }

    [Theory]
    [InlineData("")]
    [InlineData("{}")]
    [InlineData("""{"boot":"","containerStart":0,"files":{"a":null}}""")]
    public void Replaces_a_damaged_state_file(string text)
    {
        machine.Write("state/files.json", text);
        machine.Write(UserCrontab, "@daily a\n");
        Assert.Single(machine.Start().Lines);
        machine.AssertProblem("is replaced");
        Assert.Empty(machine.Start().Problems);
    }

    private List<JobId> RebootLinesOfNextScans() =>
        [.. Enumerable.Range(0, 6).SelectMany(_ => machine.Scan()?.RebootJobsToStart ?? [])];

    private async Task ShellAsync(string command) =>
        Assert.Equal(
            RunEnd.Succeeded(0),
            await Runs.RunToEndAsync(
                new ShellRunner(),
                Runs.Create(new ShellWork { Command = command, WorkingDirectory = machine.PathOf("") })
            )
        );
}
