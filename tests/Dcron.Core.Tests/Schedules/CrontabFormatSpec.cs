using Dcron.Core.Crontabs;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Schedules;

public sealed class CrontabFormatSpec
{
    [Theory]
    [InlineData(
        "17 *\t* * *\troot\tcd / && run-parts --report /etc/cron.hourly\n25 6\t* * *\tbackup\t/usr/bin/backup\n*/5 * * * * www-data php /srv/cron.php",
        CrontabFormat.System
    )]
    [InlineData("25 6 * * *\tbackup\t/usr/bin/backup\n@daily root date", CrontabFormat.System)]
    [InlineData("# m h dom mon dow user\tcommand\n25 6 * * * backup /usr/bin/backup", CrontabFormat.System)]
    [InlineData(
        "# *  *  *  *  * user-name  command to be executed\n25 6 * * * backup /usr/bin/backup",
        CrontabFormat.System
    )]
    [InlineData("# m h  dom mon dow   command\n25 6 * * * backup /usr/bin/backup", CrontabFormat.User)]
    [InlineData("*/5 * * * * bash -c /srv/x.sh\n0 4 * * * $HOME/bin/x arg", CrontabFormat.User)]
    [InlineData("0 4 * * * date", CrontabFormat.User)]
    [InlineData("0 4 * * * php /srv/cron.php", CrontabFormat.User)]
    [InlineData("0 4 * * * bin/backup /srv", CrontabFormat.User)]
    [InlineData("0 4 * * * mytool sync", CrontabFormat.User)]
    [InlineData("0 4 * * * LANG=C mytool", CrontabFormat.User)]
    [InlineData("0 4 * * * myapp /srv/run.sh", CrontabFormat.Ambiguous)]
    [InlineData("0 0 3 * * * root /usr/bin/backup", CrontabFormat.System)]
    [InlineData("0 0 3 * * * /usr/bin/backup", CrontabFormat.User)]
    [InlineData("", CrontabFormat.User)]
    public void Detects_whether_a_crontab_has_a_user_column(string text, CrontabFormat format) =>
        Assert.Equal(format, CrontabReader.Read(text, new CrontabOptions()).Format);

    [Fact]
    public void A_detected_system_crontab_runs_each_line_as_its_user()
    {
        var import = CrontabReader.Read(
            "17 *\t* * *\troot\tcd / && run-parts /etc/cron.hourly\n25 6 * * *\tbackup\t/usr/bin/backup",
            new CrontabOptions()
        );

        Assert.Empty(import.Notes);
        Assert.Equal(
            [("root", "cd / && run-parts /etc/cron.hourly"), ("backup", "/usr/bin/backup")],
            import.Jobs.Select(job => (ShellWork)job.Definition.Work).Select(work => (work.User!, work.Command!))
        );
    }

    [Theory]
    [InlineData("0 4 * * * myapp /srv/run.sh", null, "'myapp' could be a user name")]
    [InlineData(
        "0 4 * * * root date\n0 5 * * * root uptime\n0 4 * * * /usr/bin/backup /srv",
        null,
        "'/usr/bin/backup' is not a valid user name"
    )]
    [InlineData(
        "0 4 * * * /bin/a -x\n0 5 * * * /bin/b -x\n0 4 * * * root date",
        null,
        "starts with the user name 'root'"
    )]
    [InlineData("*/5 * * * * bash -c /srv/x.sh", true, "'bash' is not a valid user name")]
    [InlineData(
        "0 0 3 * * * root /usr/bin/backup",
        true,
        "a crontab line has five time fields, but this one seems to have six"
    )]
    [InlineData("0 0 3 * * * root /usr/bin/backup", null, "write '0 3 * * *'")]
    [InlineData("0 4 * * * $HOME/bin/x arg", true, "'$HOME/bin/x' is not a valid user name")]
    public void Rejects_an_ambiguous_line(string text, bool? system, string message)
    {
        var import = CrontabReader.Read(text, new CrontabOptions(system));

        Assert.Contains(
            message,
            Assert.Single(import.Notes, note => note.Severity == CrontabSeverity.Error).Message,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain(import.Jobs, job => job.LineNumber == import.Notes[0].LineNumber);
    }

    [Theory]
    [InlineData("0 12 * * ? * /opt/x", "an AWS cron expression, write '0 12 * * *'")]
    [InlineData("5/15 0/2 * * ? * /opt/x", "write '5-59/15 */2 * * *'")]
    [InlineData("0 0 9 ? * 2-6 /opt/x", "a Quartz cron expression, write '0 9 * * MON-FRI'")]
    [InlineData("0 0 9 ? * 2-6 * /opt/x", "a Quartz cron expression, write '0 9 * * MON-FRI'")]
    [InlineData("30 0 9 ? * 2-6 /opt/x", "cannot hold its seconds or years")]
    [InlineData("0 0 9 ? * 0 /opt/x", "without its seconds, it is '0 9 ? * 0'")]
    public void Suggests_a_five_field_translation_of_Quartz_and_AWS_expressions(string line, string advice) =>
        Assert.Contains(CrontabReader.Read(line, new CrontabOptions(IsSystemFormat: false)).Notes, note =>
            note.Message.Contains(advice, StringComparison.Ordinal)
        );

    [Fact]
    public void An_explicit_format_resolves_an_ambiguous_line()
    {
        const string line = "0 4 * * * myapp /srv/run.sh";
        Assert.Equal("/srv/run.sh", Command(new CrontabOptions(IsSystemFormat: true)));
        Assert.Equal("myapp /srv/run.sh", Command(new CrontabOptions(IsSystemFormat: false)));
        Assert.Equal("myapp /srv/run.sh", Command(new CrontabOptions(RunAsUser: "joe")));

        static string? Command(CrontabOptions options) =>
            ((ShellWork)Assert.Single(CrontabReader.Read(line, options).Jobs).Definition.Work).Command;
    }
}
