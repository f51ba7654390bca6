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
    public void A_line_gets_exactly_the_variables_above_it_and_declares_none()
    {
        var file = EditedCrontab.OfSystem with { TimeZone = "Europe/Berlin", Pam = true, Sendmail = "/sendmail" };
        var reading = new EditedCrontab(file).Read("MAILTO=\"\"\nTZ=Asia/Tokyo\nSHELL=/bin/bash\nHOME=/srv\n0 3 * * * alice -ns -q cat%hunter2\nLATE=1\n");

        var line = Assert.Single(reading.Lines);
        var work = (ShellWork)line.Job.Work;
        Assert.Empty(reading.Notes);
        Assert.Equal(["HOME=/srv", "MAILTO=", "SHELL=/bin/bash", "TZ=Asia/Tokyo"], work.Environment.Select(each => $"{each.Key}={each.Value}"));
        Assert.True(work is { Command: "cat", Stdin: "hunter2\n", User: "alice", Shell: "/bin/bash", WorkingDirectory: "/srv", Pam: true });
        Assert.True(line.Job is { Schedule.TimeZone: "Europe/Berlin", Overlap: OverlapPolicy.Skip, Misfire.Policy: CatchUp.Skip, Crontab.Line: 5 });
        Assert.True(line.Launch is { Sendmail: "/sendmail", MailsOnlyFailures: true, MayUseSecrets: true, InheritsEnvironment: false });
        Assert.DoesNotMatch("hunter2|Tokyo", JobDocument.ToJson(line.Declared));
    }

    [Theory]
    [InlineData("A = \" two  words \"", " two  words")]
    [InlineData("A=\"'x'\"", "x")]
    [InlineData("A=x # y\r", "x # y")]
    [InlineData("'A'=$B", "$B")]
    [InlineData("=======\nB'=1\nA=2", "2")]
    public void Reads_values_as_cron_does(string line, string value) => Assert.Equal(value, crontab.Work($"{line}\n@daily a").Environment["A"]);

    [Theory]
    [InlineData(@"echo a\\b \% \n", @"echo a\b % \n")]
    [InlineData("root x", "root x")]
    [InlineData("echo \u001b[0m\r", "echo \u001b[0m\r")]
    public void Reads_commands_as_cron_does(string written, string command) => Assert.Equal(command, crontab.Work($"@daily {written}").Command);

    [Theory]
    [InlineData("* * * * * hunter2 $(date +%F)\n", "the first % ends the command")]
    [InlineData("0 0 9 * * 2-6 /opt/hunter2\n", "a sixth time field")]
    [InlineData("0 3 * * * root /opt/hunter2\n", "starts with a user name")]
    public void A_likely_mistake_is_a_warning_only_where_cron_has_not_run_the_line(string text, string warning)
    {
        var standalone = new EditedCrontab(EditedCrontab.Standalone).Read(text);
        var note = Assert.Single(CrontabReader.Check(Encoding.UTF8.GetBytes(text), isRoots: false));

        Assert.Equal((CrontabSeverity.Warning, note, 1), (note.Severity, Assert.Single(standalone.Notes), standalone.Lines.Length));
        Assert.Contains(warning, note.Message);
        Assert.DoesNotContain("hunter2", note.Message);
        Assert.Empty(crontab.Read(text).Notes);
    }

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
    public void An_error_keeps_a_new_file_off_but_not_one_that_worked(string broken, string words)
    {
        var text = $"@hourly good\n{broken}";
        Assert.True(crontab.Read(text) is { IsIgnored: true, Lines: [] });
        var good = crontab.Job("@hourly good");

        var reading = crontab.Read(text);

        Assert.Equal(good, Assert.Single(reading.Lines).Job);
        var note = Assert.Single(reading.Notes);
        Assert.Equal((2, CrontabSeverity.Error, words), (note.Line, note.Severity, note.Message.Split(':')[0]));
        Assert.DoesNotContain("hunter2", note.Message + note.Text, StringComparison.Ordinal);
        Assert.Equal(note, Assert.Single(CrontabReader.Check(Encoding.UTF8.GetBytes(text), isRoots: false)));
    }

    [Theory]
    [InlineData(998, false)]
    [InlineData(999, true)]
    public void Has_crons_limit_for_commands(int bytes, bool isIgnored) =>
        Assert.Equal(isIgnored, crontab.Read($"@daily {new string('x', bytes)}\n").IsIgnored);

    [Fact]
    public void Accepts_comments_in_any_encoding_and_never_runs_a_garbled_command()
    {
        var reading = crontab.Read(Encoding.Latin1.GetBytes("# Größe\n@daily a\n@daily rm Größe\n# no line break"));
        Assert.Equal((2, 3), (Assert.Single(reading.Lines).Job.Crontab!.Line, Assert.Single(reading.Notes).Line));
    }

    [Fact]
    public void A_standalone_file_may_come_from_Windows_and_logs_its_output()
    {
        var file = EditedCrontab.Standalone with { Pam = true, Sendmail = "/sendmail" };
        var reading = new EditedCrontab(file).Read("\uFEFFA=\r\n\r\nbroken\r\n0 0 L * * a");

        var line = Assert.Single(reading.Lines);
        Assert.Equal(3, Assert.Single(reading.Notes).Line);
        Assert.True(line.Job is { Schedule.Text: "0 0 L * *", Work: ShellWork { Pam: false }, CopyOutput: [{ To: OutputPlace.Log }] });
        Assert.True(line.Launch is { Sendmail: null, InheritsEnvironment: true });
    }

    [Fact]
    public void Directives_apply_to_the_next_line_when_watched_and_when_imported()
    {
        const string text = "# dcron: name=report, timeout=10m\n# why\n#dcron:retries=2 overlap=queue once label=team=\"a b\"\n@daily root a\n@daily root b\n";
        var watched = new EditedCrontab(EditedCrontab.OfSystem).Read(text).Lines;
        var imported = CrontabReader.Read(text, new CrontabOptions()).Jobs;

        foreach (var (first, second) in new[] { (watched[0].Job, watched[1].Job), (imported[0].Definition, imported[1].Definition) })
        {
            Assert.True(first is { Timeout.TotalMinutes: 10, Retry.Attempts: 3, Overlap: OverlapPolicy.Queue, IsLocal: false });
            Assert.Equal("a b", first.Labels["team"]);
            Assert.True(second is { Timeout: null, Retry.Attempts: 1, Overlap: OverlapPolicy.Allow, Labels.IsEmpty: true });
        }

        var plain = CrontabReader.Read("# dcron: name=report\n@daily root a", new CrontabOptions()).Jobs[0];
        var edited = CrontabMerge.Apply(imported[0], CrontabMerge.Apply(plain, null));
        Assert.True(edited is { Timeout.TotalMinutes: 10, Retry.Attempts: 3 });
        Assert.True(CrontabMerge.Apply(plain, edited) is { Timeout: null, Retry.Attempts: 1 });
    }

    [Theory]
    [InlineData("# dcron: timeout=10\n@daily a", true, "timeout must be")]
    [InlineData("# dcron: retries=-1 once\n@daily a", false, "retries must be")]
    [InlineData("# dcron: name=A\n@daily a", true, "not a valid job name")]
    [InlineData("# dcron: label=team=x\n@daily a", true, "only root's")]
    [InlineData("# dcron: onse\n@daily a", false, "read as 'once'")]
    [InlineData("# dcron: ocne\n@daily a", false, "read as 'once'")]
    [InlineData("# Dcron Once\n@daily a", false, "read as 'once'")]
    [InlineData("# dcron: once=true\n@daily a", false, "read as 'once'")]
    [InlineData("# dcron: once=false\n@daily a", true, "unknown directive")]
    [InlineData("# dcron: once\n@reboot a", true, "@reboot")]
    [InlineData("# text\r# dcron: once\n@daily a", true, "carriage return")]
    [InlineData("@daily a # dcron: once", true, "own line")]
    [InlineData("@daily a\n# dcron: once", true, "above its line")]
    public void A_bad_directive_is_reported_and_its_line_still_runs(string text, bool isLocal, string warning)
    {
        var reading = crontab.Read(text + "\n");
        Assert.Equal(isLocal, Assert.Single(reading.Lines).Job.IsLocal);
        Assert.Contains(warning, Assert.Single(reading.Notes, note => note.Severity == CrontabSeverity.Warning).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_comments_of_a_disabled_line_do_not_pass_to_the_next() =>
        Assert.Equal(new EditedCrontab().Names("@daily b"), crontab.Names("#Ansible: old\n# dcron: once\n#0 3 * * * a\n@daily b"));

    [Fact]
    public void Any_edit_gives_distinct_valid_names_and_jobs_that_round_trip_as_documents()
    {
        string[] samples =
        [
            "*/5 1-4,22 1 jan,feb mon-fri root -n cd /a && b%c", "@reboot alice x", "# dcron: once", "# dcron: name=a timeout=1h label=a=b", "#Ansible: é",
            "H 0~5 * * * root bash -c 'x'", "CRON_TZ=Asia/Tokyo", "HOME='/a'", "@every 2w from 2027-01-08 root x", "0 0 31 2 * root x", "@daily root x",
        ];
        const string noise = " \t\r\0\u001b\u0085*/-,~#%\\\"'=|@0Hé";
        var (random, jobs) = (new Random(28), 0);
        EditedCrontab[] files = [crontab, new(EditedCrontab.OfSystem with { Pam = true }), new(EditedCrontab.Standalone)];
        for (var round = 0; round < 1000; round++)
        {
            var text = (string.Join('\n', random.GetItems(samples, 6)) + "\n").ToCharArray();
            for (var i = random.Next(4); i > 0; i--) text[random.Next(text.Length)] = noise[random.Next(noise.Length)];
            var lines = files[round % 3].Read(new string(text)).Lines;

            Assert.Distinct(lines.Select(line => line.Job.Name));
            Assert.Equal(lines.AsEnumerable(), files[round % 3].Read(new string(text)).Lines);
            foreach (var job in lines.Select(line => line.Declared))
            {
                Assert.True(WatchedNames.IsValid(job));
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
    public void Large_crontabs_crowd_out_neither_root_nor_small_ones(int commandLength)
    {
        (string Account, int Count)[] sizes = [("a", 1001), ("b", 1000), ("small", 5), ("root", 800)];
        var files = sizes.Select(size =>
        {
            var file = new WatchedFile($"/spool/{size.Account}", "web1") { Account = size.Account, IsRoots = size.Account == "root" };
            return (file, new EditedCrontab(file).Read(string.Concat(Enumerable.Repeat($"@daily {new string('x', commandLength)}\n", size.Count))).Lines);
        }).ToList();
        var problems = new List<string>();

        var counts = WatchedQuota.Admit(files, problems).CountBy(line => ((ShellWork)line.Job.Work).User!).ToDictionary();

        Assert.Equal((WatchedFile.MaxJobsPerUser, 800, 5, 2), (files[0].Lines.Length, counts["root"], counts["small"], problems.Count));
        Assert.InRange(counts["a"] - counts["b"], 0, 1);
        Assert.InRange(counts.Values.Sum(), 1000, Math.Min(WatchedCrontabs.MaxLines, WatchedCrontabs.MaxBytes / commandLength));
    }
}
