using System.Text;
using System.Text.Json;
using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Crontabs;

public sealed class WatchedReadingSpec
{
    private readonly EditedCrontab crontab = new();

    [Fact]
    public void A_line_gets_the_variables_above_it_without_sending_them_to_the_cluster()
    {
        var file = EditedCrontab.SystemFile with
        {
            TimeZone = "Europe/Berlin",
            UsesPam = true,
            SendmailPath = "/sendmail",
        };
        var reading = new EditedCrontab(file).Read(
            "MAILTO=\"\"\nTZ=Asia/Tokyo\nSHELL=/bin/bash\nHOME=/srv\n0 3 * * * alice -ns -q cat%hunter2\nLATE=1\n"
        );

        var line = Assert.Single(reading.Lines);
        var work = (ShellWork)line.Job.Work;
        Assert.Empty(reading.Notes);
        Assert.Equal(
            ["HOME=/srv", "MAILTO=", "SHELL=/bin/bash", "TZ=Asia/Tokyo"],
            work.Environment.Select(each => $"{each.Key}={each.Value}")
        );
        Assert.True(
            work
                is {
                    Command: "cat",
                    Stdin: "hunter2\n",
                    User: "alice",
                    Shell: "/bin/bash",
                    WorkingDirectory: "/srv",
                    Pam: true
                }
        );
        Assert.True(
            line.Job
                is {
                    Schedule.TimeZone: "Europe/Berlin",
                    Overlap: OverlapPolicy.Skip,
                    Misfire.Policy: CatchUp.Skip,
                    Crontab.Line: 5
                }
        );
        Assert.True(
            line.LaunchOptions
                is {
                    SendmailProgram: "/sendmail",
                    MailsOnlyFailures: true,
                    MayUseSecrets: true,
                    InheritsEnvironment: false
                }
        );
        Assert.DoesNotMatch("hunter2|Tokyo", JobDocument.ToJson(line.SanitizedJob));
    }

    [Fact]
    public void Like_cronie_opens_no_PAM_session_for_root_in_a_system_crontab()
    {
        var reading = new EditedCrontab(
            EditedCrontab.SystemFile with
            {
                UsesPam = true,
                Flavor = CronFlavor.Cronie,
            }
        ).Read("@daily root a\n@daily alice b\n");

        Assert.Equal([false, true], reading.Lines.Select(line => ((ShellWork)line.Job.Work).Pam));
    }

    [Theory]
    [InlineData("A = \" two  words \"", " two  words")]
    [InlineData("A=\"'x'\"", "x")]
    [InlineData("A=x # y\r", "x # y")]
    [InlineData("'A'=$B", "$B")]
    [InlineData("=======\nB'=1\nA=2", "2")]
    public void Reads_values_as_cron_does(string line, string value) =>
        Assert.Equal(value, crontab.Work($"{line}\n@daily a").Environment["A"]);

    [Theory]
    [InlineData(@"echo a\\b \% \n", @"echo a\b % \n")]
    [InlineData("root x", "root x")]
    [InlineData("echo \u001b[0m\r", "echo \u001b[0m\r")]
    public void Reads_commands_as_cron_does(string written, string command) =>
        Assert.Equal(command, crontab.Work($"@daily {written}").Command);

    [Theory]
    [InlineData("hunter2\n", "bad minute")]
    [InlineData("0/5 * * * * hunter2\n", "bad minute")]
    [InlineData("0 24 * * * hunter2\n", "bad hour")]
    [InlineData("0 0 L * * hunter2\n", "bad day-of-month")]
    [InlineData("0 0 ? * * hunter2\n", "bad day-of-month")]
    [InlineData("0 0 1\n", "bad month")]
    [InlineData("* * * * hunter2 x\n", "bad day-of-week")]
    [InlineData("* * * * * * hunter2\n", "bad command")]
    [InlineData("@DAILY hunter2\n", "bad time specifier")]
    [InlineData("@every hunter2 x\n", "bad time specifier")]
    [InlineData("A=\"hunter2\n", "bad minute")]
    [InlineData("MAILTO=\n", "bad minute")]
    [InlineData("\r\n", "bad minute")]
    [InlineData("@daily hunter2", "missing newline before EOF")]
    public void A_syntax_error_disables_a_new_crontab_but_a_previously_valid_one_keeps_its_good_lines(
        string broken,
        string words
    )
    {
        var text = $"@hourly good\n{broken}";
        Assert.True(crontab.Read(text) is { IsFileIgnored: true, Lines: [] });
        var good = crontab.Job("@hourly good");

        var reading = crontab.Read(text);

        Assert.Equal(good, Assert.Single(reading.Lines).Job);
        var note = Assert.Single(reading.Notes);
        Assert.Equal((2, CrontabSeverity.Error, words), (note.LineNumber, note.Severity, note.Message.Split(':')[0]));
        Assert.DoesNotContain("hunter2", note.Message + note.SourceText, StringComparison.Ordinal);
        Assert.Equal(note, Assert.Single(CrontabReader.Validate(Encoding.UTF8.GetBytes(text), isRoots: false)));
    }

    [Theory]
    [InlineData(998, false)]
    [InlineData(999, true)]
    public void Enforces_the_command_length_limit_of_cron(int bytes, bool isIgnored) =>
        Assert.Equal(isIgnored, crontab.Read($"@daily {new string('x', bytes)}\n").IsFileIgnored);

    [Fact]
    public void Accepts_comments_in_any_encoding_and_never_runs_a_garbled_command()
    {
        var reading = crontab.Read(Encoding.Latin1.GetBytes("# Größe\n@daily a\n@daily rm Größe\n# no line break"));
        Assert.Equal((2, 3), (Assert.Single(reading.Lines).Job.Crontab!.Line, Assert.Single(reading.Notes).LineNumber));
    }

    [Fact]
    public void A_standalone_file_accepts_Windows_line_endings_and_logs_its_output()
    {
        var file = EditedCrontab.Standalone with { UsesPam = true, SendmailPath = "/sendmail" };
        var reading = new EditedCrontab(file).Read("\uFEFFA=\r\n\r\nbroken\r\n0 0 L * * a");

        var line = Assert.Single(reading.Lines);
        Assert.Equal(3, Assert.Single(reading.Notes).LineNumber);
        Assert.True(
            line.Job
                is { Schedule.Text: "0 0 L * *", Work: ShellWork { Pam: false }, CopyOutput: [{ To: OutputPlace.Log }] }
        );
        Assert.True(line.LaunchOptions is { SendmailProgram: null, InheritsEnvironment: true });
    }

    [Fact]
    public void Directives_apply_to_the_next_line_when_watched_and_when_imported()
    {
        const string text =
            "# dcron: name=report, timeout=10m\n# why\n#dcron:retries=2 overlap=queue once label=team=\"a b\"\n@daily root a\n@daily root b\n";
        var watched = new EditedCrontab(EditedCrontab.SystemFile).Read(text).Lines;
        var imported = CrontabReader.Read(text, new CrontabOptions()).Jobs;

        foreach (
            var (first, second) in new[]
            {
                (watched[0].Job, watched[1].Job),
                (imported[0].Definition, imported[1].Definition),
            }
        )
        {
            Assert.True(
                first is { Timeout.TotalMinutes: 10, Retry.Attempts: 3, Overlap: OverlapPolicy.Queue, IsLocal: false }
            );
            Assert.Equal("a b", first.Labels["team"]);
            Assert.True(
                second is { Timeout: null, Retry.Attempts: 1, Overlap: OverlapPolicy.Allow, Labels.IsEmpty: true }
            );
        }

        var plain = CrontabReader.Read("# dcron: name=report\n@daily root a", new CrontabOptions()).Jobs[0];
        var edited = CrontabMerge.MergeImportedLine(imported[0], CrontabMerge.MergeImportedLine(plain, null));
        Assert.True(edited is { Timeout.TotalMinutes: 10, Retry.Attempts: 3 });
        Assert.True(CrontabMerge.MergeImportedLine(plain, edited) is { Timeout: null, Retry.Attempts: 1 });
    }

    [Theory]
    [InlineData("# dcron: timeout=10\n@daily a", true, "timeout must be")]
    [InlineData("# dcron: retries=-1 once\n@daily a", false, "retries must be")]
    [InlineData("# dcron: name=A\n@daily a", true, "not a valid job name")]
    [InlineData("# dcron: label=team=x\n@daily a", true, "only root's")]
    [InlineData("# dcron: onse\n@daily a", false, "read as 'once'")]
    [InlineData("# dcron: ocne\n@daily a", false, "read as 'once'")]
    [InlineData("# dcron: retries=1 runs once a day\n@daily a", true, "part of a remark")]
    [InlineData("# dcron: once a day is enough\n@daily a", true, "part of a remark")]
    [InlineData("# dcron: retries=1 # dcron: once\n@daily a", true, "a second '#' starts a remark")]
    [InlineData("# Send invoices # dcron: once\n@daily a", true, "after a remark")]
    [InlineData("# dcron: once\n# @daily at six, send the invoices\n@daily a", true, "commented-out job")]
    [InlineData("# dcron: timeout 2h\n@daily a", true, "equals sign")]
    [InlineData("# dcron: once=maybe\n@daily a", true, "takes no value")]
    [InlineData("# dcron: success=1,2\n@daily a", true, "unknown directive '2'")]
    [InlineData("# dcron: once\n@reboot a", true, "@reboot")]
    [InlineData("# text\r@hourly b\n@daily a", true, "carriage return")]
    [InlineData("@daily a # dcron: once", true, "own line")]
    [InlineData("@daily a\n# dcron: once", true, "above its line")]
    public void A_bad_directive_is_reported_and_its_line_still_runs(string text, bool isLocal, string warning)
    {
        var reading = crontab.Read(text + "\n");
        Assert.Equal(isLocal, Assert.Single(reading.Lines).Job.IsLocal);
        Assert.Contains(
            warning,
            Assert.Single(reading.Notes, note => note.Severity == CrontabSeverity.Warning).Message,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("# dcron: retries=1 # runs once a day", "retries=1")]
    [InlineData("# dcron: timeout=2h # retries=5 was too many", "timeout=2h")]
    [InlineData("# dcron: once = false", "retries=0")]
    [InlineData("# dcron: once=true", "once")]
    [InlineData("# dcron: Once Timeout=2H", "once timeout=2h")]
    [InlineData("# Dcron Once", "once")]
    [InlineData("# dcron once, timeout=2h", "once timeout=2h")]
    [InlineData("# dcron: timeout = 2h, overlap=Skip", "timeout=2h overlap=skip")]
    [InlineData("# dcron: label=team='billing'", "label=team=billing")]
    [InlineData("# dcron: label=team=billing; once", "label=team=billing once")]
    [InlineData("# dcron: label=a='x, y' label=b=#1", "label=a=\"x, y\" label=b=\"#1\"")]
    [InlineData("# dcron runs this once a day", "retries=0")]
    public void Accepts_common_spelling_variants_of_directives(string comment, string canonical)
    {
        var reading = new EditedCrontab(EditedCrontab.SystemFile).Read($"{comment}\n@daily root a\n");

        Assert.Empty(reading.Notes);
        Assert.Equal(
            Describe(new EditedCrontab(EditedCrontab.SystemFile).Job($"# dcron: {canonical}\n@daily root a")),
            Describe(Assert.Single(reading.Lines).Job)
        );

        static string Describe(JobDefinition job) =>
            $"{job.IsLocal} {job.Timeout} {job.Retry} {job.Overlap} {string.Join(' ', job.Labels)}";
    }

    [Fact]
    public void The_success_directive_adds_exit_codes_when_watched_and_when_imported()
    {
        const string text = "# dcron: success=1 success=24\n@daily a";

        Assert.Equal([0, 1, 24], crontab.Work(text).SuccessExitCodes);
        Assert.Equal(
            [0, 1, 24],
            ((ShellWork)CrontabReader.Read(text, new CrontabOptions()).Jobs[0].Definition.Work).SuccessExitCodes
        );
    }

    [Fact]
    public void The_comments_of_a_disabled_line_do_not_apply_to_the_next() =>
        Assert.Equal(
            new EditedCrontab().Names("@daily b"),
            crontab.Names("#Ansible: old\n# dcron: once\n#0 3 * * * a\n@daily b")
        );

    [Fact]
    public void Random_crontabs_yield_unique_valid_job_names_and_jobs_that_round_trip_as_documents()
    {
        string[] samples =
        [
            "*/5 1-4,22 1 jan,feb mon-fri root -n cd /a && b%c",
            "@reboot alice x",
            "# dcron: once",
            "# dcron: name=a timeout=1h label=a=b",
            "#Ansible: é",
            "H 0~5 * * * root bash -c 'x'",
            "CRON_TZ=Asia/Tokyo",
            "HOME='/a'",
            "@every 2w from 2027-01-08 root x",
            "0 0 31 2 * root x",
            "@daily root x",
        ];
        const string noise = " \t\r\0\u001b\u0085*/-,~#%\\\"'=|@0Hé";
        var random = new Random(28);
        var jobs = 0;
        EditedCrontab[] files =
        [
            crontab,
            new(EditedCrontab.SystemFile with { UsesPam = true }),
            new(EditedCrontab.Standalone),
        ];
        for (var round = 0; round < 1000; round++)
        {
            var text = (string.Join('\n', random.GetItems(samples, 6)) + "\n").ToCharArray();
            for (var i = random.Next(4); i > 0; i--)
                text[random.Next(text.Length)] = noise[random.Next(noise.Length)];
            var lines = files[round % 3].Read(new string(text)).Lines;

            Assert.Distinct(lines.Select(line => line.Job.Name));
            Assert.Equal(lines.AsEnumerable(), files[round % 3].Read(new string(text)).Lines);
            foreach (var job in lines.Select(line => line.SanitizedJob))
            {
                Assert.True(WatchedNames.HasValidNameSuffix(job));
                Assert.True(JobDocument.TryRead(JsonElement.Parse(JobDocument.ToJson(job)), null, out var read, out _));
                Assert.Equal(job, read);
                jobs++;
            }
        }

        Assert.True(jobs > 1000);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(990)]
    public void The_job_quota_truncates_large_user_crontabs_but_not_small_ones_or_the_root_crontab(int commandLength)
    {
        (string Account, int Count)[] sizes = [("a", 1001), ("b", 1000), ("small", 5), ("root", 800)];
        var files = sizes
            .Select(size =>
            {
                var file = new WatchedFile($"/spool/{size.Account}", "web1")
                {
                    OwnerAccount = size.Account,
                    IsOwnedByRoot = size.Account == "root",
                };
                return (
                    file,
                    new EditedCrontab(file)
                        .Read(
                            string.Concat(Enumerable.Repeat($"@daily {new string('x', commandLength)}\n", size.Count))
                        )
                        .Lines
                );
            })
            .ToList();
        var problems = new List<string>();

        var counts = WatchedQuota
            .SelectLinesWithinQuota(files, problems)
            .CountBy(line => ((ShellWork)line.Job.Work).User!)
            .ToDictionary();

        Assert.Equal(
            (WatchedFile.MaxJobsPerUser, 800, 5, 2),
            (files[0].Lines.Length, counts["root"], counts["small"], problems.Count)
        );
        Assert.InRange(counts["a"] - counts["b"], 0, 1);
        Assert.InRange(
            counts.Values.Sum(),
            1000,
            Math.Min(WatchedCrontabs.MaxLinesPerNode, WatchedCrontabs.MaxBytesPerNode / commandLength)
        );
    }
}
