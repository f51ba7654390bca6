namespace Dcron.Core.Tests.Crontabs;

public sealed class WatchedIdentitySpec
{
    private const string Once = "# dcron: once\n";

    private readonly EditedCrontab crontab = new();

    [Theory]
    [InlineData("/usr/local/bin/backup.sh >/dev/null 2>&1", "backup-sh")]
    [InlineData(
        "/bin/bash -l -c 'cd /app && RAILS_ENV=production bundle exec rake db:clean --silent'",
        "rake-db-clean"
    )]
    [InlineData("cd / && run-parts --report /etc/cron.hourly", "cron-hourly")]
    [InlineData("test -x /usr/sbin/anacron || { cd / && run-parts --report /etc/cron.daily; }", "cron-daily")]
    [InlineData("test -x /usr/sbin/anacron || ( cd / && run-parts /etc/cron.weekly/ )", "cron-weekly")]
    [InlineData(
        "[ -x /usr/lib/php/sessionclean ] && if [ ! -d /run/systemd/system ]; then /usr/lib/php/sessionclean; fi",
        "sessionclean"
    )]
    [InlineData("flock -w 5 /run/a.lock nice -n 19 ionice -c3 timeout -s KILL 1h /opt/sync", "sync")]
    [InlineData("command -v debian-sa1 > /dev/null 2>&1 && debian-sa1 1 1", "debian-sa1")]
    [InlineData("sleep $((RANDOM \\% 60)); . $HOME/.profile; python3.11 -m reports", "reports")]
    [InlineData("php /var/www/artisan schedule:run", "artisan-schedule-run")]
    [InlineData("true", "job")]
    public void Names_a_line_after_its_main_program_ignoring_wrappers(string command, string slug) =>
        Assert.Equal(slug, crontab.Names($"@daily {command}")[0][..^13]);

    [Theory]
    [InlineData("#Ansible: Nightly DB backup", "nightly-db-backup")]
    [InlineData("#Ansible: None", "a")]
    [InlineData("# dcron: name=mine\n#Ansible: other", "mine")]
    public void A_name_given_in_a_comment_overrides_the_generated_job_name(string comment, string slug) =>
        Assert.Equal(slug, crontab.Names($"{comment}\n@daily a")[0][..^13]);

    [Fact]
    public void Names_and_digests_are_stable_across_releases()
    {
        var job = crontab.Job($"{Once}0 3 * * * backup");
        Assert.Equal("backup-m05x9psqbf0k e0c4eb5ffaaff284efa7adb539054d65", $"{job.Name} {job.Crontab!.Digest}");
    }

    // The array gives each line's index before the edit, or -1 for a new line.
    [Theory]
    [InlineData("@daily a\n@daily b", "@daily c\n@daily b\n@hourly a", new[] { -1, 1, 0 })]
    [InlineData("@daily a\n@hourly a", "@hourly a", new[] { 1 })]
    [InlineData("@daily a\n@hourly a", "@weekly a\n@daily a", new[] { 1, 0 })]
    [InlineData("@daily a\n@daily a", "@daily a\n@daily a\n@daily a", new[] { 0, 1, -1 })]
    [InlineData("@daily a 1", "@daily nice a 2", new[] { 0 })]
    [InlineData("@daily a 1\n@daily a 2", "@daily a 3\n@daily a 4", new[] { -1, -1 })]
    [InlineData("@daily a 1", "@hourly a 2", new[] { -1 })]
    [InlineData("#Ansible: x\n@daily a", "@daily a\n#Ansible: x\n@hourly b", new[] { -1, 0 })]
    [InlineData(Once + "@daily a 1", Once + "@daily a 2", new[] { -1 })]
    [InlineData(Once + "@daily a", Once + "@hourly a", new[] { 0 })]
    public void Lines_keep_their_job_identity_when_the_crontab_is_edited(string before, string after, int[] origins)
    {
        var names = crontab.Names(before);
        Assert.Equal(origins, crontab.Names(after).Select(name => Array.IndexOf(names, name)));
    }

    [Fact]
    public void A_broken_line_keeps_its_job_while_a_removed_line_is_forgotten()
    {
        var name = crontab.Names("@daily a 1\n@daily b")[0];
        crontab.Read("@daily a 2\n@daily b\n");
        crontab.Read("@dayly a 2\n@daily b\n");

        Assert.Equal(
            name,
            Assert.Single(crontab.Read("@dayly a 2\n").NextFileState.Lines).GetJobName(EditedCrontab.AliceFile).Value
        );
        Assert.Equal([name], crontab.Names("@hourly a 2"));
    }

    [Fact]
    public void A_once_line_has_the_same_identity_on_every_node()
    {
        var other = new EditedCrontab(EditedCrontab.AliceFile with { Node = "web2", Path = "/srv/alice" });
        other.Read($"{Once}H 0~23 * * * a old\n");

        var here = crontab.Job($"{Once}H 0~23 * * * a%one");
        var there = other.Job($"A=1\n{Once}H\t0~23 * * *  a%two");

        Assert.Equal((here.Name, here.Crontab!.Digest), (there.Name, there.Crontab!.Digest));
        Assert.Equal(
            here.Schedule.GetNextDueTime(DateTimeOffset.UnixEpoch),
            there.Schedule.GetNextDueTime(DateTimeOffset.UnixEpoch)
        );
    }

    [Fact]
    public void Once_lines_differ_by_group_file_name_account_and_author()
    {
        var file = EditedCrontab.AliceFile;
        var users = new[]
        {
            file,
            file with
            {
                OnceGroupName = "staging",
            },
            file with
            {
                Path = "/bob",
            },
            file with
            {
                OwnerAccount = "bob",
            },
        };
        var byRoot = new EditedCrontab(EditedCrontab.SystemFile).Job($"{Once}@daily alice a").Name;
        Assert.Distinct(users.Select(each => new EditedCrontab(each).Job($"{Once}@daily a").Name).Append(byRoot));
    }

    [Fact]
    public void Schedule_zone_command_and_options_change_the_digest()
    {
        string[] variants =
        [
            "@daily a",
            "@hourly a",
            "@daily b",
            "@daily -s a",
            "@daily -n a",
            "CRON_TZ=Asia/Tokyo\n@daily a",
            "# dcron: timeout=1s\n@daily a",
            "# dcron: retries=1\n@daily a",
            "# dcron: label=a=b\n@daily a",
        ];
        Assert.Distinct(variants.Select(text => new EditedCrontab(EditedCrontab.Standalone).Job(text).Crontab!.Digest));
    }

    [Fact]
    public void Merges_once_lines_that_differ_only_in_their_schedule()
    {
        var job = crontab.Job($"{Once}0 9 * * * a\n{Once}0 3 * * * a");
        Assert.Equal("0 3 * * * | 0 9 * * *", job.Schedule.Text);
        Assert.Equal(job, crontab.Job($"{Once}0 3 * * * a\n{Once}0 9 * * * a"));
        Assert.Equal(2, crontab.Names($"{Once}0 9 * * * a\nDB=other\n{Once}0 3 * * * a").Length);
    }
}
