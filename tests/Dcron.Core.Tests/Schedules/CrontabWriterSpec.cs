using System.Collections.Immutable;
using CsCheck;
using Dcron.Core.Calendars;
using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Schedules;

public sealed class CrontabWriterSpec
{
    private static readonly Gen<string> Line = Gen.Select(
        Gen.Frequency(
            (6, Gen.Select(CronSample.Any, sample => sample.Text)),
            (
                1,
                CronSample.OneOf(
                    "@daily",
                    "@hourly",
                    "@reboot",
                    "@yearly",
                    "@annually",
                    "@monthly",
                    "@weekly",
                    "@midnight"
                )
            )
        ),
        CronSample.OneOf("root", "www-data", "joe"),
        CronSample.OneOf(
            "date",
            "/opt/a b \"c\"",
            @"date +\%Y",
            "cat%one%two%",
            @"cat%100\%",
            "cat%%",
            @"echo a\\%b\c",
            "x  y  # z"
        ),
        (schedule, user, command) => $"{schedule} {user} {command}"
    );

    private static readonly Gen<string> Variable = CronSample.OneOf(
        "PATH=/usr/bin",
        "PATH=\" a \"",
        "A=1",
        "A='\"'",
        "B=",
        "SHELL=/bin/bash",
        "HOME=/srv",
        "MAILTO=ops@example.org",
        "MAILTO=",
        "CRON_TZ=Europe/Berlin",
        "CRON_TZ=Asia/Kathmandu",
        "TZ=America/New_York",
        "# words",
        ""
    );

    private static readonly HashSet<JobId> NoJobs = [];

    private static readonly Gen<string> Text = Gen.Frequency((3, Line), (1, Variable))
        .Array[0, 12]
        .Select(lines => string.Join('\n', lines));

    [Fact]
    public void Imported_crontabs_round_trip_through_export() =>
        Text.Seeded()
            .Sample(text =>
            {
                var first = Read(text);
                var written = CrontabWriter.Write(first.Select(job => job.Definition), system: true);
                var again = Read(written.Text);

                Assert.Empty(written.Notes);
                Assert.Equal(Sorted(first), Sorted(again));
            });

    [Fact]
    public void A_job_not_imported_from_a_crontab_round_trips()
    {
        var job = Job("a", "@daily") with
        {
            Schedule = ScheduleParser.Parse("0 3 * * *", "Europe/Berlin", JobId.Parse("a")),
            Owner = new Owner("", "ops@example.org"),
            Work = new ShellWork { Command = "date", Shell = "/bin/bash" },
        };

        var written = CrontabWriter.Write([job, Job("b", "@daily")], system: false);

        Assert.Empty(written.Notes);
        Assert.Equal(
            [Job("b", "@daily"), job],
            CrontabReader.Read(written.Text, new CrontabOptions(TimeZone: "UTC")).Jobs.Select(read => read.Definition)
        );
        // The exported times are in UTC, regardless of the time zone of the importing machine.
        Assert.Equal(
            [Job("b", "@daily"), job],
            CrontabReader
                .Read(written.Text, new CrontabOptions(MachineZone: "Asia/Tokyo"))
                .Jobs.Select(read => read.Definition)
        );
    }

    [Fact]
    public void Exports_only_standard_cron_syntax()
    {
        var jobs = new[]
        {
            Job("a", "30 4 * * *"),
            Job("b", "@every 5s"),
            Job("c", "H H * * *"),
            Job("d", "15 30 4 * * *"),
            Job("e", "@manually"),
            Job("f", "0 0 L * *"),
            Job("g", "0 0 13 * 5"),
        };

        var written = CrontabWriter.Write(jobs, system: false);

        Assert.Equal(["30 4 * * * date"], written.Text.Split('\n').Where(line => line.Length > 0 && line[0] != '#'));
        Assert.Equal(["b", "c", "d", "e", "f", "g"], written.Notes.Select(note => note.SourceText));
        Assert.All(written.Notes, note => Assert.Equal(CrontabSeverity.Error, note.Severity));
        Assert.Contains(
            "# b was not exported: a crontab cannot express the schedule '@every 5s'",
            written.Text,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_union_of_day_of_month_and_weekday_exports_as_one_line()
    {
        var written = CrontabWriter.Write([Job("a", "0 4 13 * * | 0 4 * * 5")], system: false);
        Assert.Contains("\n0 4 13 * 5 date\n", written.Text, StringComparison.Ordinal);
        Assert.Empty(written.Notes);
    }

    [Theory]
    [InlineData("0 4 13 * * | 0 5 * * 5")]
    [InlineData("@daily | @hourly")]
    [InlineData("0 4 13 * * | 0 4 * * 5 | 0 4 1 * *")]
    [InlineData("0  4 * * *")]
    [InlineData("0/5 * * * *")]
    public void An_unsupported_schedule_is_exported_as_a_comment(string schedule) =>
        Assert.Equal(
            CrontabSeverity.Error,
            Assert.Single(CrontabWriter.Write([Job("a", schedule)], system: false).Notes).Severity
        );

    [Fact]
    public void Work_that_does_not_fit_a_crontab_line_becomes_a_comment()
    {
        var job = Job("a", "@daily");
        var jobs = new[]
        {
            job with
            {
                Work = new HttpWork { Url = "http://example.org" },
            },
            job with
            {
                Work = new ShellWork { Arguments = ["date", "-u"] },
            },
            job with
            {
                Work = new ShellWork { Command = "one\ntwo" },
            },
            job with
            {
                Work = new ShellWork { Command = "cat", Stdin = "no line break at the end" },
            },
            job with
            {
                Work = new ShellWork { Command = "date", User = "joe" },
            },
            job with
            {
                Work = new ShellWork
                {
                    Command = "date",
                    Environment = new ShellWork().Environment.Add("A", "1\n* * * * * evil"),
                },
            },
            job with
            {
                Work = new ShellWork
                {
                    Command = "date",
                    Environment = new ShellWork().Environment.Add("A\n* * * * * evil", "1"),
                },
            },
            job with
            {
                Work = new ShellWork { Command = "date", User = "a\n* * * * * evil" },
            },
        };
        foreach (var each in jobs)
        {
            var written = CrontabWriter.Write([each], system: false);
            Assert.Equal(CrontabSeverity.Error, Assert.Single(written.Notes).Severity);
            Assert.All(written.Text.Split('\n'), line => Assert.True(line.Length == 0 || line[0] == '#', line));
        }
    }

    [Fact]
    public void Warns_about_settings_that_the_exported_line_omits()
    {
        var job = Job("a", "@daily") with
        {
            Retry = RetryPolicy.None with { Attempts = 3 },
            Timeout = TimeSpan.FromMinutes(1),
            Target = new Target(ImmutableSortedDictionary<string, string>.Empty, null),
        };

        var written = CrontabWriter.Write([job], system: true);

        Assert.Equal(
            [
                "a: a crontab cannot express target, retry, timeout",
                "a: it runs as the node's own user, but the exported line uses root",
            ],
            written.Notes.Select(note => note.Message)
        );
        Assert.Contains("\n@daily root date\n", written.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Lists_every_field_that_a_crontab_cannot_express()
    {
        var job = Job("a", "@daily") with
        {
            Owner = new Owner("Ops", "ops@example.org"),
            Work = new ShellWork
            {
                Command = "date",
                MemoryLimit = 1 << 20,
                OutputEncoding = "gbk",
            },
            Calendars = [CalendarId.Parse("holidays")],
            OnExcluded = OnExcluded.Next,
            IgnoreBlackouts = true,
            Jitter = TimeSpan.FromMinutes(1),
            Priority = 5,
            Foreign = ImmutableSortedDictionary<string, string>.Empty.Add("dkron", "{}"),
        };

        Assert.Equal(
            "a: a crontab cannot express calendars, onExcluded, ignoreBlackouts, jitter, priority, foreign, owner.name, work.memoryLimit, work.outputEncoding",
            Assert.Single(CrontabWriter.Write([job], system: false).Notes).Message
        );
    }

    [Fact]
    public void The_line_of_a_paused_job_is_commented_out_since_cron_would_run_it()
    {
        var written = CrontabWriter.Write(
            [Job("a", "@daily"), Job("b", "@hourly")],
            system: false,
            new HashSet<JobId> { JobId.Parse("a") }
        );

        Assert.Contains("\n## dcron: name=a\n#@daily date\n", written.Text, StringComparison.Ordinal);
        Assert.Contains("\n# dcron: name=b\n@hourly date\n", written.Text, StringComparison.Ordinal);
        Assert.Equal(
            "a: it is paused, so its line is commented out to keep cron from running it",
            Assert.Single(written.Notes).Message
        );
        Assert.Equal(
            "b",
            Assert.Single(CrontabReader.Read(written.Text, new CrontabOptions()).Jobs).Definition.Name.Value
        );
    }

    [Theory]
    [InlineData("/srv/a.sh", true, "a: it is paused")]
    [InlineData("***", false, "a: its values are masked")]
    public void Variables_of_a_commented_out_job_do_not_affect_other_lines(string value, bool paused, string note)
    {
        var written = CrontabWriter.Write(
            [WithVariable("a", "BASH_ENV", value), WithVariable("b", "B", "2")],
            false,
            paused ? [JobId.Parse("a")] : NoJobs
        );

        Assert.Contains($"\n#BASH_ENV={value}\n", written.Text, StringComparison.Ordinal);
        Assert.Contains(written.Notes, one => one.Message.StartsWith(note, StringComparison.Ordinal));
        var active = Assert.Single(CrontabReader.Read(written.Text, new CrontabOptions()).Jobs).Definition;
        Assert.Equal(["B"], Assert.IsType<ShellWork>(active.Work).Environment.Keys);
    }

    [Fact]
    public void Warns_about_a_secret_reference() =>
        Assert.Equal(
            "a: cron passes ${secret:NAME} as text: only Dcron resolves secrets",
            Assert.Single(CrontabWriter.Write([WithVariable("a", "PW", "${secret:db}")], system: false).Notes).Message
        );

    [Fact]
    public void Warns_about_variables_that_cannot_be_unset()
    {
        var jobs = new[]
        {
            Job("a", "@daily") with
            {
                Work = new ShellWork { Command = "date", Environment = new ShellWork().Environment.Add("A", "1") },
            },
            Job("b", "@daily") with
            {
                Work = new ShellWork { Command = "date", Environment = new ShellWork().Environment.Add("B", "2") },
            },
        };

        Assert.Equal(
            "b: a crontab cannot unset A, which an earlier line sets",
            Assert.Single(CrontabWriter.Write(jobs, system: false).Notes).Message
        );
    }

    private static JobDefinition WithVariable(string job, string name, string value) =>
        Job(job, "@daily") with
        {
            Work = new ShellWork { Command = "date", Environment = new ShellWork().Environment.Add(name, value) },
        };

    private static JobDefinition Job(string name, string schedule) =>
        new()
        {
            Name = JobId.Parse(name),
            Schedule = ScheduleParser.Parse(schedule, null, JobId.Parse(name)),
            Work = new ShellWork { Command = "date" },
        };

    private static ImmutableArray<CrontabJob> Read(string text) =>
        CrontabReader.Read(text, new CrontabOptions(IsSystemFormat: true)).Jobs;

    private static JobDefinition[] Sorted(ImmutableArray<CrontabJob> jobs) =>
        [.. jobs.Select(job => job.Definition).OrderBy(job => job.Name)];
}
