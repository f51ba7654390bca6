using System.Text.Json;
using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Primitives;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Schedules;

public sealed class CrontabMergeSpec
{
    private const string Variables = "MAILTO=ops@example.org\nSHELL=/bin/bash\nHOME=/srv\nCRON_TZ=Asia/Tokyo\nA=1\n";

    private const string Edited = """
        {"name": "a", "description": "d", "labels": {"team": "x"}, "owner": {"name": "Ops", "email": "me@example.org"},
         "schedule": "0 3 * * *", "timezone": "Asia/Tokyo", "target": {"tags": {"dc": "eu"}, "nodes": 2}, "overlap": "queue",
         "retry": {"attempts": 3}, "timeout": "10m", "priority": 5,
         "work": {"kind": "shell", "command": "date", "user": "joe", "shell": "/bin/zsh", "workingDirectory": "/tmp", "stdin": "x",
                  "environment": {"TOKEN": "t"}, "memoryLimit": "512MiB"}}
        """;

    [Fact]
    public void An_unchanged_line_keeps_all_manual_edits()
    {
        var edited = EditedAfterImport();

        Assert.Equal(edited, CrontabMerge.MergeImportedLine(Line("0 3 * * * date"), edited));
    }

    [Fact]
    public void Values_from_the_file_override_manual_edits()
    {
        var merged = CrontabMerge.MergeImportedLine(
            Line("0 4 * * * -s cat%in", Variables.Replace("Asia/Tokyo", "Europe/Oslo")),
            EditedAfterImport()
        );

        var work = (ShellWork)merged.Work;
        Assert.Equal(
            ("0 4 * * *", "Europe/Oslo", OverlapPolicy.Skip),
            (merged.Schedule.Text, merged.Schedule.TimeZone, merged.Overlap)
        );
        Assert.Equal(
            ("cat", "in\n", "/bin/bash", "/srv", "joe"),
            (work.Command, work.Stdin, work.Shell, work.WorkingDirectory, work.User)
        );
        Assert.Equal(new Owner("Ops", "ops@example.org"), merged.Owner);
        Assert.Equal(["A", "CRON_TZ", "HOME", "MAILTO", "SHELL", "TOKEN"], work.Environment.Keys);
    }

    [Fact]
    public void Settings_removed_from_the_file_are_removed_from_the_job()
    {
        var before = CrontabMerge.MergeImportedLine(Line("0 3 * * * -s cat%in", Variables), null);

        Assert.Equal(
            CrontabMerge.MergeImportedLine(Line("0 3 * * * cat"), null),
            CrontabMerge.MergeImportedLine(Line("0 3 * * * cat"), before)
        );
    }

    [Fact]
    public void A_job_without_an_import_record_changes_only_if_its_line_does()
    {
        var released = Line("0 3 * * * cat%in", Variables).Definition with { Timeout = TimeSpan.FromMinutes(1) };

        Assert.Same(released, CrontabMerge.MergeImportedLine(Line("0 3 * * * cat%in", Variables), released));
        Assert.Equal(
            CrontabMerge.MergeImportedLine(Line("0 3 * * * cat"), null) with
            {
                Timeout = released.Timeout,
            },
            CrontabMerge.MergeImportedLine(Line("0 3 * * * cat"), released)
        );
    }

    [Fact]
    public void Only_an_explicit_time_zone_changes_that_of_an_existing_job()
    {
        Assert.Equal("Asia/Tokyo", ZoneAfter(new CrontabOptions(MachineZone: "Europe/Oslo")));
        Assert.Equal("Europe/Oslo", ZoneAfter(new CrontabOptions(TimeZone: "Europe/Oslo")));
        Assert.Null(ZoneAfter(new CrontabOptions(TimeZone: "UTC")));

        static string? ZoneAfter(CrontabOptions options) =>
            CrontabMerge.MergeImportedLine(Line("0 4 * * * date", "", options), EditedAfterImport()).Schedule.TimeZone;
    }

    [Fact]
    public void A_copy_of_an_imported_job_under_another_name_has_no_source_crontab()
    {
        var original = CrontabMerge.MergeImportedLine(Line("@daily date"), null, "web1:/etc/crontab");
        var copy = original with { Name = JobId.Parse("b") };
        var lineOfCopy = CrontabReader.Read("# dcron: name=b\n@daily date", new CrontabOptions()).Jobs[0];

        Assert.Equal(
            "web1:/etc/crontab",
            ImportRecord.FindSource(CrontabMerge.MergeImportedLine(Line("@hourly date"), original))
        );
        Assert.Null(ImportRecord.FindSource(copy));
        Assert.Null(ImportRecord.FindSource(CrontabMerge.MergeImportedLine(lineOfCopy, copy)));
    }

    [Theory]
    [InlineData("")]
    [InlineData("[1]")]
    [InlineData("""{"job": 1, "fields": 2}""")]
    public void A_corrupt_import_record_is_ignored(string record)
    {
        var job = CrontabMerge.MergeImportedLine(Line("@daily date"), null, "app");
        job = job with { Foreign = job.Foreign.SetItem("crontab", record) };

        Assert.Null(ImportRecord.FindSource(job));
        Assert.Equal("@hourly", CrontabMerge.MergeImportedLine(Line("@hourly date"), job).Schedule.Text);
    }

    [Fact]
    public void Removing_the_single_instance_flag_keeps_the_policy_that_a_cooldown_requires()
    {
        var job = CrontabMerge.MergeImportedLine(Line("@hourly -s date"), null) with
        {
            Cooldown = TimeSpan.FromHours(2),
        };

        Assert.Equal(OverlapPolicy.Skip, CrontabMerge.MergeImportedLine(Line("@hourly date"), job).Overlap);
    }

    [Fact]
    public void An_export_does_not_warn_about_omitting_the_import_record() =>
        Assert.Empty(
            CrontabWriter.Write([CrontabMerge.MergeImportedLine(Line("@daily date"), null, "app")], system: false).Notes
        );

    private static CrontabJob Line(string line, string variables = "", CrontabOptions? options = null) =>
        Assert.Single(CrontabReader.Read($"{variables}# dcron: name=a\n{line}", options ?? new CrontabOptions()).Jobs);

    private static JobDefinition EditedAfterImport()
    {
        Assert.True(
            JobDocument.TryRead(JsonElement.Parse(Edited), null, out var edited, out var problems),
            string.Join("; ", problems)
        );
        return edited with { Foreign = CrontabMerge.MergeImportedLine(Line("0 3 * * * date"), null).Foreign };
    }
}
