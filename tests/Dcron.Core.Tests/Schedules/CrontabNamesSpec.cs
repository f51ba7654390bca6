using Dcron.Core.Crontabs;
using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.Schedules;

public sealed class CrontabNamesSpec
{
    private const string Lines = "0 4 * * * /opt/backup.sh\n@daily date\n*/5 * * * * curl -s http://x | tee /tmp/y\n";

    // Golden values: if a release changed a name, its line would be imported a second time.
    [Theory]
    [InlineData("0 4 * * * /usr/local/bin/Backup.sh --full", "backup-sh-ac7525c4")]
    [InlineData("0 4 * * * cd /srv && exec run-parts x", "run-parts-6a1868e2")]
    [InlineData("@daily test -x /usr/sbin/anacron || { cd / && run-parts /etc/cron.daily; }", "run-parts-df2de8d1")]
    [InlineData("@daily A=1 B='x y' \"/opt/my tool\"", "y-02cd7450")]
    [InlineData("@daily if [ -x /a ] && [ $(date +\\%d) -le 7 ]; then /a/check --all; fi", "check-34a1c068")]
    [InlineData("@daily (date; uptime) > /tmp/x", "date-d4b980b9")]
    [InlineData("@daily [ -d / ]", "job-01efd6ce")]
    [InlineData("@daily ünïcode", "n-code-785c7c72")]
    public void A_job_name_depends_only_on_its_line(string line, string name) =>
        Assert.Equal(name, Names(line).Single());

    [Theory]
    [InlineData(
        "/bin/bash -l -c 'cd /app && RAILS_ENV=production bundle exec rake db:clean --silent'",
        "rake-db-clean",
        "bash"
    )]
    [InlineData(
        "/bin/bash -l -c 'cd /app && bundle exec bin/rails runner -e production Report.send'",
        "rails-runner",
        "bash"
    )]
    [InlineData("sh /opt/backup.sh", "backup-sh", "sh")]
    public void A_shell_wrapper_is_named_after_its_command_unless_already_imported(
        string command,
        string slug,
        string formerSlug
    )
    {
        // The expected hash is computed as release 0.2.0 computed it.
        var twice = $"@daily {command}\n@daily {command}\n";
        var hash = $"{StableHash.Compute($"@daily\n\n{command}") >> 32:x8}";

        Assert.Equal([$"{slug}-{hash}", $"{slug}-{hash}-2"], Names(twice));
        Assert.Equal(
            [$"{formerSlug}-{hash}", $"{formerSlug}-{hash}-2"],
            Names(twice, new CrontabOptions { JobExists = _ => true })
        );
        Assert.Equal(
            [$"{formerSlug}-{hash}", $"{slug}-{hash}-2"],
            Names(twice, new CrontabOptions { JobExists = job => job.Value == $"{formerSlug}-{hash}" })
        );
    }

    [Fact]
    public void Importing_twice_produces_the_same_names() => Assert.Equal(Names(Lines), Names(Lines));

    [Fact]
    public void Other_lines_and_variables_do_not_affect_the_job_name_of_a_line()
    {
        var edited =
            "PATH=/opt\nCRON_TZ=Europe/Berlin\n# more\n@hourly uptime\n  0 4 \t * * *   /opt/backup.sh  \n@daily date\n*/5 * * * * curl -s http://x | tee /tmp/y\n";
        Assert.Equal(Names(Lines), Names(edited).Skip(1));
    }

    [Fact]
    public void Schedule_user_and_command_each_affect_the_name()
    {
        var names = Names(
            "0 4 * * * root date\n1 4 * * * root date\n0 4 * * * joe date\n0 4 * * * root date -u\n",
            new CrontabOptions(IsSystemFormat: true)
        );
        Assert.Equal(4, names.Distinct().Count());
        Assert.NotEqual(
            Names("@daily date", new CrontabOptions(RunAsUser: "ann")),
            Names("@daily date", new CrontabOptions(RunAsUser: "bob"))
        );
    }

    [Fact]
    public void Duplicate_lines_get_a_numeric_suffix()
    {
        var names = Names("@daily date\n@daily date\n@daily  date\n");
        Assert.Equal([names[0], names[0] + "-2", names[0] + "-3"], names);
    }

    [Fact]
    public void Prepends_the_prefix_to_the_name() =>
        Assert.StartsWith(
            "web-date-",
            Names("@daily date", new CrontabOptions(JobNamePrefix: "web-")).Single(),
            StringComparison.Ordinal
        );

    [Fact]
    public void A_pinned_name_applies_verbatim_to_the_next_line_only()
    {
        var names = Names(
            "# dcron: name=nightly\n\n# why\n@daily date\n@daily uptime\n",
            new CrontabOptions(JobNamePrefix: "web-")
        );
        Assert.Equal("nightly", names[0]);
        Assert.StartsWith("web-uptime-", names[1], StringComparison.Ordinal);
    }

    [Fact]
    public void A_pinned_name_cannot_be_used_twice()
    {
        var import = CrontabReader.Read(
            "# dcron: name=a\n@daily date\n# dcron: name=a\n@daily uptime\n",
            new CrontabOptions()
        );
        Assert.Single(import.Jobs);
        Assert.Equal(
            "line 4: error: the name a is already used by an earlier line",
            Assert.Single(import.Notes).ToString()
        );
    }

    [Fact]
    public void Names_from_a_long_command_and_prefix_stay_within_128_characters()
    {
        var program = new string('x', 300);
        var names = Names(
            $"@daily {program}\n@daily {program}\n",
            new CrontabOptions(JobNamePrefix: new string('p', 64))
        );
        Assert.All(names, name => Assert.InRange(name.Length, 1, 128));
    }

    private static string[] Names(string text, CrontabOptions? options = null) =>
        [.. CrontabReader.Read(text, options ?? new CrontabOptions()).Jobs.Select(job => job.Definition.Name.Value)];
}
