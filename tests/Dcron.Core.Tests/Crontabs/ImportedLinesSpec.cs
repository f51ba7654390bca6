using System.Collections.Immutable;
using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Rules;

namespace Dcron.Core.Tests.Crontabs;

/// <summary>Compares an imported crontab line with the same line in alice's watched crontab on web1.</summary>
public sealed class ImportedLinesSpec
{
    private const string AlicesFile = "web1:/var/spool/cron/crontabs/alice";

    private static readonly NodeInfo Node = new(
        "web1",
        new Incarnation(1),
        ImmutableSortedDictionary<string, string>.Empty
    );

    [Theory]
    [InlineData("30 4 * * * backup.sh")]
    [InlineData("00  04\t* * mon-fri   backup.sh  ")]
    [InlineData("*/5 1-5,22 1 * 7 backup.sh")]
    [InlineData("0 0 */2 * 1 backup.sh")]
    [InlineData("@daily -n backup.sh")]
    [InlineData("@reboot backup.sh")]
    [InlineData(@"@daily tar cf $(date +\%F).tar .%input")]
    [InlineData(@"@daily find . -name '*\\.log' -exec rm {} \\;")]
    public void A_watched_line_and_its_import_have_the_same_key(string text) =>
        Assert.Equal(
            ImportedLines.GetMatchKey(Import(text, user: null)),
            ImportedLines.GetMatchKey(new EditedCrontab().Job(text))
        );

    [Theory]
    [InlineData("@daily", null, "web1:/tmp/saved", true, false, Duplication.Certain)]
    [InlineData("@daily", null, "web2:/tmp/saved", false, false, Duplication.None)]
    [InlineData("@daily", null, "", false, false, Duplication.UnknownMachine)]
    [InlineData("@daily", "bob", "web1:/tmp/saved", true, true, Duplication.None)]
    [InlineData("@daily", "alice", "web1:/tmp/saved", true, true, Duplication.Certain)]
    [InlineData("@daily", null, "web1:/tmp/saved", true, true, Duplication.UnknownAccount)]
    [InlineData("@daily", null, AlicesFile + "2", true, true, Duplication.UnknownAccount)]
    [InlineData("@daily", null, AlicesFile, true, true, Duplication.Certain)]
    [InlineData("@daily", null, AlicesFile + " prefix=x", true, true, Duplication.Certain)]
    [InlineData("@reboot", "alice", AlicesFile, true, false, Duplication.Certain)]
    [InlineData("@reboot", "alice", AlicesFile, false, false, Duplication.DifferentRebootTrigger)]
    public void An_imported_job_replaces_only_the_watched_line_of_the_same_machine_and_account(
        string schedule,
        string? user,
        string source,
        bool isOnlyNode,
        bool hasOtherAccounts,
        Duplication expected
    )
    {
        var text = $"{schedule} ./backup.sh";
        var job = Import(text, user);
        job = job with { Labels = job.Labels.Add(ImportRecord.SourceLabel, source) };
        var imported = new JobState
        {
            Definition = job,
            Revision = 1,
            CreatedAt = default,
            UpdatedAt = default,
            Cursor = default,
        };
        var site = new CrontabLineHost(Node, "web1", isOnlyNode, hasOtherAccounts);

        Assert.Equal(expected, ImportedLines.DetectDuplication(new EditedCrontab().Job(text), imported, site, default));
    }

    [Theory]
    [InlineData(-3600, Duplication.None)]
    [InlineData(-30, Duplication.Certain)]
    [InlineData(3599, Duplication.Certain)]
    [InlineData(3600, Duplication.None)]
    public void An_imported_job_replaces_a_watched_line_only_between_startsAt_and_expiresAt(
        int seconds,
        Duplication expected
    )
    {
        const string text = "@daily ./backup.sh";
        var start = DateTimeOffset.UnixEpoch;
        var job = Import(text, "alice") with { StartsAt = start, ExpiresAt = start.AddHours(1) };
        job = job with { Labels = job.Labels.Add(ImportRecord.SourceLabel, AlicesFile) };
        var imported = new JobState
        {
            Definition = job,
            Revision = 1,
            CreatedAt = default,
            UpdatedAt = default,
            Cursor = default,
        };
        var site = new CrontabLineHost(Node, "web1", IsOnlyNode: true, OtherAccountHasSameLine: false);

        Assert.Equal(
            expected,
            ImportedLines.DetectDuplication(new EditedCrontab().Job(text), imported, site, start.AddSeconds(seconds))
        );
    }

    [Theory]
    [InlineData("0 3 * * *", "Asia/Tokyo", "", Duplication.None)]
    [InlineData("0 3 * * *", "Asia/Tokyo", AlicesFile, Duplication.DifferentTimeZone)]
    [InlineData("0 3 * * *", "Africa/Lagos", AlicesFile, Duplication.DifferentTimeZone)]
    [InlineData("* 0-22 * * *", "UTC", AlicesFile, Duplication.DifferentTimeZone)]
    [InlineData("@hourly", "Asia/Kolkata", AlicesFile, Duplication.DifferentTimeZone)]
    [InlineData("H 3 * * *", "Europe/Oslo", AlicesFile, Duplication.Certain)]
    [InlineData("@hourly", "UTC", AlicesFile, Duplication.Certain)]
    [InlineData("*/5 * * * *", "America/New_York", AlicesFile, Duplication.Certain)]
    [InlineData("@reboot", "UTC", AlicesFile, Duplication.Certain)]
    public void A_job_in_another_zone_replaces_a_line_only_if_their_due_times_are_equal(
        string schedule,
        string zone,
        string source,
        Duplication expected
    )
    {
        var line = new EditedCrontab().Job($"CRON_TZ=Europe/Berlin\n{schedule} a");
        var job = Import($"CRON_TZ={zone}\n{schedule} a", "alice");
        var imported = new JobState
        {
            Definition = job with { Labels = job.Labels.Add(ImportRecord.SourceLabel, source) },
            Revision = 1,
            CreatedAt = default,
            UpdatedAt = default,
            Cursor = default,
        };
        var site = new CrontabLineHost(Node, "web1", IsOnlyNode: true, OtherAccountHasSameLine: false);
        var now = new DateTimeOffset(2026, 1, 15, 0, 0, 0, TimeSpan.Zero);

        Assert.Equal(expected, ImportedLines.DetectDuplication(line, imported, site, now));
    }

    private static JobDefinition Import(string text, string? user) =>
        Assert
            .Single(CrontabReader.Read(text, new CrontabOptions { RunAsUser = user, IsSystemFormat = false }).Jobs)
            .Definition;
}
