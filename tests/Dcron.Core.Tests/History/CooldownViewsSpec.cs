using System.Text.Json;
using Dcron.Core.Alerts;
using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Findings;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.RunReports;
using Dcron.Core.Tests.Rules;
using static Dcron.Core.Tests.Executions.ExecutionSamples;

namespace Dcron.Core.Tests.History;

/// <summary>How documents, explanations, reports and alerts treat a cooldown.</summary>
public sealed class CooldownViewsSpec
{
    private const string Reason = "cooldown: the previous run, backup.20261124T120000Z, had not finished";

    private static readonly JobDefinition JobWithCooldown = Story.Definition("*/5 * * * *") with
    {
        Overlap = OverlapPolicy.Skip,
        Cooldown = TimeSpan.FromHours(1),
    };

    [Theory]
    [InlineData("'schedule':'@hourly','overlap':'skip','cooldown':'10m'", "")]
    [InlineData("'schedule':'@hourly','overlap':'skip','cooldown':'0s'", "must be at least 1s")]
    [InlineData("'schedule':'@hourly','overlap':'skip','cooldown':'367d'", "must be at most")]
    [InlineData("'schedule':'@hourly','cooldown':'10m'", "requires the overlap policy 'skip'")]
    [InlineData("'schedule':'@hourly','overlap':'queue','cooldown':'10m'", "requires the overlap policy 'skip'")]
    [InlineData("'schedule':'@hourly','overlap':'replace','cooldown':'10m'", "requires the overlap policy 'skip'")]
    [InlineData("'schedule':'@manually','overlap':'skip','cooldown':'10m'", "applies only to timed schedules")]
    [InlineData("'schedule':'@reboot','overlap':'skip','cooldown':'10m'", "applies only to timed schedules")]
    [InlineData("'after':{'jobs':['b']},'overlap':'skip','cooldown':'10m'", "applies only to timed schedules")]
    public void A_cooldown_requires_a_valid_duration_a_timed_schedule_and_overlap_skip(string fields, string problem)
    {
        using var json = JsonDocument.Parse(("{'name':'a','work':{'kind':'noop'}," + fields + "}").Replace('\'', '"'));

        Assert.Equal(problem.Length == 0, JobDocument.TryRead(json.RootElement, null, out _, out var problems));
        Assert.All(problems, found =>
            Assert.StartsWith($"cooldown {problem}", $"{found.Field} {found.Message}", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void A_cooldown_needs_storage_format_3_and_excludes_the_fast_path_and_crontab_export()
    {
        Assert.Equal(
            ("cooldown", "cooldown"),
            (
                JobFormats.FindFeatureRequiringFormat3(JobWithCooldown),
                JobFields.UnsupportedByFastPath.FindFirstSetField(JobWithCooldown)
            )
        );
        Assert.Contains(
            "a crontab cannot express overlap, cooldown",
            CrontabWriter.Write([JobWithCooldown], system: false).Text,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void The_why_command_reports_a_cooldown_until_it_ends()
    {
        var job = Job() with
        {
            Definition = JobWithCooldown,
            NextDueTimes = [Noon.AddHours(1)],
            CooldownUntil = Noon.AddHours(1),
        };

        Assert.Equal(
            ["The job is in its 1h cooldown. Runs due before 2026-11-24T13:00:00Z are skipped."],
            WhyExplainer.ExplainBlockers(job, CandidateHistory.Empty(job), _ => null, Noon)
        );
        Assert.Empty(WhyExplainer.ExplainBlockers(job, CandidateHistory.Empty(job), _ => null, Noon.AddHours(1)));
    }

    [Fact]
    public void Reports_and_backfills_do_not_count_cooldown_skips_as_missed()
    {
        var recorded = Range(skips: [Skip(0, 2, reason: Reason), Skip(2, 3, reason: "misfire: away")]);
        var now = Noon.AddHours(1);

        var entries = Accounting.BuildEntries(Job(), recorded, Noon, Noon.AddMinutes(3), now);

        Assert.Equal(
            [Fate.LeftOut, Fate.LeftOut, Fate.NeverRan],
            DueFate.FromEntries(Job(), entries, now).Select(due => due.Fate)
        );
        Assert.Equal(
            [Noon.AddMinutes(3)],
            BackfillPlan.Create(Job(), recorded, Noon.AddMinutes(1), Noon.AddMinutes(3), now).MissingDueTimes.ToList()
        );
    }

    // The due, end and owed values are minutes relative to the deadline. The last due time before the deadline is at
    // -5.
    [Theory]
    [InlineData(60, -50, -40, Outcome.Succeeded, -50, false)]
    [InlineData(60, -50, -2, Outcome.Succeeded, -50, false)]
    [InlineData(60, -50, -40, Outcome.Failed, -50, true)]
    [InlineData(60, -80, -70, Outcome.Succeeded, -5, true)]
    [InlineData(60, -80, 30, Outcome.Succeeded, -5, true)]
    [InlineData(0, -50, -40, Outcome.Succeeded, -5, true)]
    [InlineData(4000, -2000, -1990, Outcome.Failed, null, false)]
    public void A_deadline_applies_to_the_run_that_started_the_cooldown(
        int cooldown,
        int due,
        int end,
        Outcome outcome,
        int? owed,
        bool overdue
    )
    {
        var job = JobWithCooldown with
        {
            Cooldown = TimeSpan.FromMinutes(cooldown),
            Expect = new Expectations { DoneBy = new TimeOnly(12, 0) },
        };
        var last = new LastOutcome(
            ExecutionId.Scheduled(job.Name, Noon.AddMinutes(due)),
            outcome,
            "",
            Noon.AddMinutes(end)
        );
        var facts = new JobAlertFacts(job, Noon.AddDays(-9), Noon.AddDays(-9), [last]);

        facts = facts with
        {
            SlaDueTime = SlaRules.FindRequiredDueTime(facts, Noon, new Dictionary<JobId, JobAlertFacts>()),
        };

        Assert.Equal(owed, (int?)(facts.SlaDueTime - Noon)?.TotalMinutes);
        Assert.Equal(overdue, SlaRules.GetOverdueReason(facts) is not null);
    }
}
