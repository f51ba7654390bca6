using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Schedules;

public sealed class CrontabReaderSpec
{
    private static readonly DateTimeOffset NewYear = DateTimeOffset.Parse("2026-01-01T00:00:00Z");

    [Fact]
    public void Reads_a_system_crontab()
    {
        var import = Read(
            """
            # a comment
            SHELL=/bin/bash
            PATH=/usr/sbin:/usr/bin
            MAILTO=ops@example.org

            17 *	* * *	root	cd / && run-parts --report /etc/cron.hourly
              25 6 * * mon-fri backup  /usr/local/bin/backup.sh --full
            """,
            system: true
        );

        Assert.Equal("MAILTO=ops@example.org", Assert.Single(import.Notes).SourceText);
        Assert.Equal([6, 7], import.Jobs.Select(job => job.LineNumber));
        Assert.Equal(["17 * * * *", "25 6 * * mon-fri"], import.Jobs.Select(job => job.Definition.Schedule.Text));
        Assert.StartsWith("run-parts-", Job(import, 0).Name.Value, StringComparison.Ordinal);
        Assert.StartsWith("backup-sh-", Job(import, 1).Name.Value, StringComparison.Ordinal);
        Assert.Equal("ops@example.org", Job(import, 1).Owner.Email);
        Assert.Equal(
            new ShellWork
            {
                Command = "/usr/local/bin/backup.sh --full",
                User = "backup",
                Shell = "/bin/bash",
                Environment = new ShellWork()
                    .Environment.Add("PATH", "/usr/sbin:/usr/bin")
                    .Add("SHELL", "/bin/bash")
                    .Add("MAILTO", "ops@example.org"),
            },
            Job(import, 1).Work
        );
    }

    [Fact]
    public void Reads_a_user_crontab_with_any_line_endings()
    {
        var unix = Read("A=1\n@daily echo hi\n* * * * * date");
        var windows = Read("\uFEFFA=1\r\n@daily echo hi\r\n* * * * * date\r\n");
        Assert.Equal(unix.Jobs, Read("A=1\r@daily echo hi\r* * * * * date").Jobs);

        Assert.Equal(["echo hi", "date"], unix.Jobs.Select(job => Work(job).Command));
        Assert.Equal(unix.Jobs, windows.Jobs);
        Assert.Empty(windows.Notes);
    }

    [Theory]
    [InlineData("A=b", "A", "b")]
    [InlineData("  A  =   b c  ", "A", "b c")]
    [InlineData("A=\" b c \"", "A", " b c ")]
    [InlineData("A=' \"b\" '", "A", " \"b\" ")]
    [InlineData("A='b # no comment'", "A", "b # no comment")]
    [InlineData("A=b\"c\"", "A", "b\"c\"")]
    [InlineData("A=", "A", "")]
    [InlineData("MAILTO=\"\"\nA=b", "A", "b")]
    [InlineData("\"A.B\"=c", "A.B", "c")]
    [InlineData("A=x=y", "A", "x=y")]
    public void Reads_variables_as_cron_does(string line, string name, string value)
    {
        var import = Read($"{line}\n@daily date");
        Assert.Empty(import.Notes);
        Assert.Equal(value, Assert.Single(Work(import.Jobs[0]).Environment, pair => pair.Key == name).Value);
    }

    [Fact]
    public void Variables_apply_to_the_following_lines()
    {
        var import = Read(
            "@daily one\nA=1\nHOME=/srv\nMAILTO=a@b.c, d@e.f\n@daily two\nA=2\nMAILTO=\"\"\n@daily three"
        );

        var work = import.Jobs.Select(Work).ToArray();
        Assert.Empty(work[0].Environment);
        Assert.Equal("~", work[0].WorkingDirectory);
        Assert.Equal("1", work[1].Environment["A"]);
        Assert.Equal("/srv", work[1].Environment["HOME"]);
        Assert.Equal("/srv", work[1].WorkingDirectory);
        Assert.Equal("2", work[2].Environment["A"]);
        Assert.Equal(["", "a@b.c, d@e.f", ""], import.Jobs.Select(job => job.Definition.Owner.Email));
        Assert.Equal([null, "a@b.c, d@e.f", null], work.Select(each => each.Environment.GetValueOrDefault("MAILTO")));
    }

    [Theory]
    [InlineData("date", "date", null)]
    [InlineData(@"date +\%Y-\%m", "date +%Y-%m", null)]
    [InlineData("mail -s hi joe%Joe,%%Where are your kids?%", "mail -s hi joe", "Joe,\n\nWhere are your kids?\n")]
    [InlineData("cat%one%two", "cat", "one\ntwo\n")]
    [InlineData(@"cat%100\% of%it", "cat", "100% of\nit\n")]
    [InlineData(@"cat%a\b", "cat", "a\\b\n")]
    [InlineData("cat%", "cat", null)]
    [InlineData("cat%%", "cat", "\n")]
    [InlineData(@"echo a\\%b", @"echo a\\", "b\n")]
    [InlineData(@"echo \a", @"echo \a", null)]
    [InlineData("echo a \t ", "echo a", null)]
    [InlineData(@"echo a\ ", @"echo a\ ", null)]
    public void An_unescaped_percent_sign_starts_a_line_of_standard_input(string raw, string command, string? stdin)
    {
        var work = Work(Assert.Single(Read($"@daily {raw}").Jobs));
        Assert.Equal(command, work.Command);
        Assert.Equal(stdin, work.Stdin);
    }

    [Theory]
    [InlineData("0 4 13 * 5", "0 4 13 * * | 0 4 * * 5")]
    [InlineData("30 4 1,15 * mon", "30 4 1,15 * * | 30 4 * * mon")]
    [InlineData("0 4 */2 * 5", "0 4 */2 * 5")]
    [InlineData("0 4 13 * */2", "0 4 13 * */2")]
    [InlineData("0 4 13 * *", "0 4 13 * *")]
    [InlineData("0 4 * * 5", "0 4 * * 5")]
    [InlineData("0 4 1-31 6 1", "0 4 1-31 6 * | 0 4 * 6 1")]
    public void Restricting_both_day_fields_matches_either_day_as_in_cron(string line, string schedule)
    {
        var job = Assert.Single(Read($"{line} date").Jobs);
        Assert.Equal(schedule, job.Definition.Schedule.Text);
    }

    [Fact]
    public void Friday_the_13th_is_due_once_although_both_day_fields_match()
    {
        var schedule = Read("0 4 13 * 5 date").Jobs[0].Definition.Schedule;
        var due = new List<string>();
        for (
            var next = schedule.GetNextDueTime(NewYear);
            next < NewYear.AddMonths(2);
            next = schedule.GetNextDueTime(next.Value)
        )
            due.Add(next.Value.ToString("MMdd"));
        Assert.Equal(["0102", "0109", "0113", "0116", "0123", "0130", "0206", "0213", "0220", "0227"], due);
    }

    [Theory]
    [InlineData("@reboot date", "@reboot", "on a single node, at every restart or upgrade of dcrond")]
    [InlineData("@reboot uptime", "@reboot", "in a cluster, on one node, and only after all nodes were stopped")]
    [InlineData("-*/5 * * * * date", "*/5 * * * *", "turns off syslog logging")]
    [InlineData("*/60 * * * * date", "0 * * * *", "exceeds the minute range, so it matches only 0")]
    [InlineData("0 8-18/24 * * * date", "0 8 * * *", "matches only 8")]
    [InlineData("0 22-2 * * * date", "0 22-2 * * *", "is reversed")]
    [InlineData("0 0 * * fri-sun date", "0 0 * * fri-sun", "is reversed")]
    [InlineData("* * * * * * date", "* * * * *", "seems to have six")]
    [InlineData("* * * * * root date", "* * * * *", "is this a system crontab")]
    public void Imports_an_unusual_line_with_a_warning(string line, string schedule, string message)
    {
        var import = Read(line);
        Assert.Equal(schedule, Assert.Single(import.Jobs).Definition.Schedule.Text);
        var note = Assert.Single(import.Notes);
        Assert.Equal((1, CrontabSeverity.Warning, line), (note.LineNumber, note.Severity, note.SourceText));
        Assert.Contains(message, note.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0 5 4 * * 1-5 /usr/bin/backup", "'5 4 * * 1-5'")]
    [InlineData("0 5 4 * * MON-FRI /usr/bin/backup", "'5 4 * * MON-FRI'")]
    [InlineData("0 5 4 * * ? /usr/bin/backup", "'5 4 * * *'")]
    [InlineData("0 5 * * * mysqldump db > /b/db-$(date +%F).sql", "write \\% for a literal %")]
    [InlineData("25 6 * * * sleep $(( ( RANDOM % 600 ) + 1 ))m && /usr/bin/backup", "the first % ends the command")]
    [InlineData("25 6 * * * curl https://example.org/a%20b", "write \\% for a literal %")]
    [InlineData("25 6 * * * echo 'all 100% done'", "write \\% for a literal %")]
    [InlineData("0 0 30 2 1 /bin/a", "day '30' never occurs in month '2'")]
    [InlineData("0 0 31 2,4 mon /bin/b", "day '31' never occurs in month '2,4'")]
    public void Warns_about_a_likely_mistake_and_explains_it(string line, string message)
    {
        var import = Read(line);
        Assert.Single(import.Jobs);
        Assert.Contains(
            message,
            Assert.Single(import.Notes, note => note.Severity == CrontabSeverity.Warning).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void An_impossible_day_of_month_leaves_only_the_weekday() =>
        Assert.Equal("0 0 * 2 1", Read("0 0 30 2 1 /bin/a").Jobs[0].Definition.Schedule.Text);

    [Theory]
    [InlineData("@every_minute date", "@minutely")]
    [InlineData("@every_second date", "* * * * * *")]
    [InlineData("@every 5s date", "@every 5s")]
    [InlineData("@every 2w from 2027-01-08 date", "@every 2w from 2027-01-08")]
    [InlineData("@every 2w\tfrom  2027-01-08 06:00 date", "@every 2w from 2027-01-08 06:00")]
    [InlineData("@at 2026-12-24T18:00:00Z date", "@at 2026-12-24T18:00:00Z")]
    [InlineData("@manually date", "@manually")]
    [InlineData("H H * * * date", "H H * * *")]
    [InlineData("~ 3 * * * date", "H 3 * * *")]
    [InlineData("0 0 L * * date", "0 0 L * *")]
    [InlineData("5,*/20 * * * * date", "5,*/20 * * * *")]
    [InlineData("09,39 * * JAN-mar 7 date", "09,39 * * JAN-mar 7")]
    public void Reads_extended_cron_syntax_and_Dcron_schedules(string line, string schedule)
    {
        var import = Read(line);
        Assert.Empty(import.Notes);
        Assert.Equal(
            (schedule, "date"),
            (Assert.Single(import.Jobs).Definition.Schedule.Text, Work(import.Jobs[0]).Command)
        );
    }

    [Fact]
    public void A_random_range_becomes_a_fixed_value_derived_from_the_name()
    {
        var import = Read(string.Join('\n', Enumerable.Range(0, 100).Select(i => $"10~19 ~5,20~ * * * job{i}")));

        var due = import.Jobs.Select(job => job.Definition.Schedule.GetNextDueTime(NewYear)!.Value).ToArray();
        Assert.All(due, time => Assert.InRange(time.Minute, 10, 19));
        Assert.All(due, time => Assert.InRange(time.Hour, 0, 5));
        Assert.Equal(10, due.Select(time => time.Minute).Distinct().Count());
        Assert.Equal(300, import.Notes.Length);
        Assert.Contains("fixed at", import.Notes[0].Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("61 * * * * date", "'61' is not a valid minute")]
    [InlineData("* * * january * date", "'january' is not a valid month")]
    [InlineData("0/15 * * * * date", "write 0-59/15")]
    [InlineData("0~70 * * * * date", "a random range must be within 0 to 59")]
    [InlineData("*-5 * * * * date", "'*-5' is not a valid minute")]
    [InlineData("* * * * *", "missing command after the schedule")]
    [InlineData("* * * *", "too few fields")]
    [InlineData("@daily", "missing command")]
    [InlineData("@dayly date", "did you mean @daily?")]
    [InlineData("@600 date", "the closest equivalent is @every 600s")]
    [InlineData("@every date", "missing command")]
    [InlineData("1 5 cron.daily run-parts /etc/cron.daily", "anacron line")]
    [InlineData("@monthly 15 cron.monthly run-parts /etc/cron.monthly", "anacron line")]
    [InlineData("0 0 31 2 * date", "would never run")]
    [InlineData("A=\"b", "missing closing quote")]
    [InlineData("A=\"b\" c", "text after the closing quote")]
    [InlineData("CRON_TZ=Europe/Berlim", "did you mean Europe/Berlin?")]
    [InlineData("export A=1", "too few fields")]
    [InlineData("This cron job will play a sound", "not a valid crontab line")]
    [InlineData("0\u00A0 3 * * * date", "invisible or non-standard space")]
    [InlineData("99 99 99 99 99 date", "'99' is not a valid minute")]
    [InlineData("# dcron: name=NotGood", "is not a valid job name")]
    [InlineData("# dcron: nmae=good", "expected name=NAME")]
    public void Reports_an_error_for_an_invalid_line(string line, string message)
    {
        var import = Read($"# first\n{line}\n@daily date");

        var note = import.Notes[0];
        Assert.Equal((2, CrontabSeverity.Error, line), (note.LineNumber, note.Severity, note.SourceText));
        Assert.Contains(message, note.Message, StringComparison.Ordinal);
        Assert.Single(import.Notes, other => other.LineNumber == 2);
        Assert.DoesNotContain(import.Jobs, job => job.LineNumber == 2);
    }

    [Theory]
    [InlineData("RANDOM_DELAY=45", "use H in the schedule's minute field")]
    [InlineData("START_HOURS_RANGE=3-22", "it is an anacron setting")]
    [InlineData("MAILFROM=x@y.z", "does not email")]
    [InlineData("MAILTO=ops@example.org", "job output will not be mailed")]
    [InlineData("MAILTO=ops@example.org, root", "Failure alerts cannot reach 'root' either")]
    [InlineData("PATH=$PATH:/opt", "expands '$'")]
    [InlineData("SHELL=/bin/bash # marker", "the comment is part of the value")]
    [InlineData("TZ=Europe/Berlin", "only passes TZ to commands")]
    public void Warns_about_variables_that_may_not_work_as_expected(string line, string message)
    {
        var import = Read($"{line}\n@daily date");
        Assert.Single(import.Jobs);
        Assert.Contains(message, Assert.Single(import.Notes).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Time_zones_apply_to_the_following_lines()
    {
        var import = Read(
            "@daily a\nTZ=Asia/Tokyo\n@daily b\nCRON_TZ=America/New_York\n@daily c\nCRON_TZ=\n@daily d",
            new CrontabOptions(TimeZone: "Europe/Berlin")
        );

        Assert.Equal(
            ["Europe/Berlin", "Asia/Tokyo", "America/New_York", "Asia/Tokyo"],
            import.Jobs.Select(job => job.Definition.Schedule.TimeZone)
        );
        Assert.Equal("Asia/Tokyo", Work(import.Jobs[2]).Environment["TZ"]);
        Assert.Equal(
            [null, "Asia/Tokyo", "America/New_York", "Asia/Tokyo"],
            import.Jobs.Select(job => Work(job).Environment.GetValueOrDefault("CRON_TZ"))
        );
    }

    [Fact]
    public void Lines_under_an_unknown_time_zone_are_not_imported()
    {
        var import = Read("@daily a\nCRON_TZ=Mars/Phobos\n@daily b\n@daily c\nCRON_TZ=UTC\n@daily d");

        Assert.Equal([1, 6], import.Jobs.Select(job => job.LineNumber));
        Assert.Equal([2, 3, 4], import.Notes.Select(note => note.LineNumber));
        Assert.Contains("time zone on line 2", import.Notes[1].Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_group_in_the_user_column_is_reported()
    {
        var import = Read("@daily www:www date", system: true);
        Assert.Equal("www", Work(import.Jobs[0]).User);
        Assert.Contains("not the group", Assert.Single(import.Notes).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_system_line_needs_a_user_and_a_command() =>
        Assert.Contains(
            "needs a user and a command",
            Assert.Single(Read("@daily date", system: true).Notes).Message,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("17 * * * * root ", true, CrontabSeverity.Error, "missing command")]
    [InlineData("0 0 1 13 1 date", false, CrontabSeverity.Error, "month")]
    [InlineData("0 0 1 0 1 date", false, CrontabSeverity.Error, "month")]
    [InlineData("@daily da\u0001te", false, CrontabSeverity.Warning, "control character U+0001")]
    [InlineData(
        "@daily date\nA=\u0001\n@daily date\n@daily date",
        false,
        CrontabSeverity.Warning,
        "work.environment.A"
    )]
    public void An_unusable_line_gets_a_diagnostic(string text, bool system, CrontabSeverity severity, string message)
    {
        var note = Assert.Single(Read(text, system).Notes);

        Assert.Equal(severity, note.Severity);
        Assert.Contains(message, note.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Naming_identical_lines_takes_linear_memory()
    {
        var text = string.Concat(Enumerable.Repeat("@daily date\n", 5000));
        var before = GC.GetAllocatedBytesForCurrentThread();

        var jobs = Read(text).Jobs;

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 5000 * 50_000);
        Assert.Equal(5000, jobs.DistinctBy(job => job.Definition.Name).Count());
    }

    [Fact]
    public void Rejects_invalid_options()
    {
        Assert.Throws<ArgumentException>(() => Read("", new CrontabOptions(JobNamePrefix: "No ")));
        Assert.Throws<ArgumentException>(() => Read("", new CrontabOptions(JobNamePrefix: new string('a', 65))));
        Assert.Throws<ArgumentException>(() => Read("", new CrontabOptions(TimeZone: "Nowhere")));
    }

    private static Crontab Read(string text, bool system = false) => Read(text, new CrontabOptions(system));

    private static Crontab Read(string text, CrontabOptions options) => CrontabReader.Read(text, options);

    private static JobDefinition Job(Crontab import, int index) => import.Jobs[index].Definition;

    private static ShellWork Work(CrontabJob job) => Assert.IsType<ShellWork>(job.Definition.Work);
}
