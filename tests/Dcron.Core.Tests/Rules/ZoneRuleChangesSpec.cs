using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Rules;

/// <summary>The zone starts as UTC. Times are hours since noon UTC.</summary>
public sealed class ZoneRuleChangesSpec : IDisposable
{
    private readonly TempZoneFile file = new();
    private readonly Story story = new() { Dependents = [JobId.Parse("next")] };
    private readonly ZoneClock zone;

    public ZoneRuleChangesSpec()
    {
        file.Write("AAA0");
        zone = TimeZones.Register(file.Id, file.FilePath);
    }

    private IEnumerable<double> Runs => story.Planned.Select(run => (run.Execution.Due - Story.Noon).TotalHours);

    public void Dispose() => file.Dispose();

    [Theory]
    [InlineData("0 13 * * *", 1.5, "AAA1", new[] { 1.0, 26 })]
    [InlineData("0 13 * * *", 20, "AAA2", new[] { 1.0, 27 })]
    [InlineData("0 13 * * *", 0.5, "AAA1", new[] { 2.0, 26 })]
    [InlineData("0 13 * * *", 1.25, "AAA0:30", new[] { 1, 25.5 })]
    [InlineData("0 13 * * *", 1.5, "AAA-1", new[] { 1.0, 24 })]
    [InlineData("0 13,14 * * *", 1.5, "AAA1", new[] { 1.0, 3, 26, 27 })]
    [InlineData("0 13,14 * * *", 2.5, "AAA1", new[] { 1.0, 2, 26, 27 })]
    [InlineData("0 13,14 * * *", 2.5, "AAA3", new[] { 1.0, 2, 28, 29 })]
    [InlineData("0 13,17 * * *", 1.5, "AAA-1", new[] { 1.0, 4, 24, 28 })]
    [InlineData("@every 1d from 2026-03-02T13:00", 1.5, "AAA1", new[] { 1.0, 26 })]
    public void Each_local_time_runs_once(string schedule, double changedAt, string rule, double[] expected)
    {
        Put(schedule);
        RunUntil(changedAt);
        ChangeRules(rule);
        RunUntil(40);

        Assert.Equal(expected, Runs);
        Assert.All(story.Skips, skip => Assert.True(skip is { IsUnintended: false, Dependents.IsEmpty: true }));
    }

    [Theory]
    [InlineData(CatchUp.All)]
    [InlineData(CatchUp.Skip)]
    public void A_repeat_during_a_pause_is_not_a_missed_run(CatchUp policy)
    {
        Put("0 13 * * *", policy);
        RunUntil(1.5);
        story.Pause();
        ChangeRules("AAA1");
        RunUntil(2.25);
        story.Resume();

        Assert.Equal([1.0], Runs);
        Assert.Equal(ZoneRuleChanges.SkipReason, Assert.Single(story.Skips).Reason);
        Assert.True(StoredReason.IsIntendedSkip(ZoneRuleChanges.SkipReason));
    }

    [Theory]
    [InlineData(OnExcluded.Skip)]
    [InlineData(OnExcluded.Next)]
    public void A_deployment_that_keeps_the_schedule_does_not_repeat_a_local_time(OnExcluded policy)
    {
        Put("0 13 * * *");
        story.Put(story.Job.Definition with { OnExcluded = policy });
        RunUntil(1.25);
        story.Put(story.Job.Definition with { Timeout = TimeSpan.FromMinutes(9) });
        ChangeRules("AAA1");
        RunUntil(1.5);
        story.Put(story.Job.Definition with { Description = "v3" });

        RunUntil(40);

        Assert.Equal([1.0, 26], Runs);
    }

    [Fact]
    public void An_edited_schedule_is_not_a_rule_change()
    {
        Put("0 13 * * *");
        RunUntil(1.5);
        Put("0 14 * * *");
        RunUntil(3);

        Assert.Equal([1.0, 2], Runs);
    }

    [Theory]
    [InlineData("AAA0BBB,M3.1.1/14,M10.1.0")]
    [InlineData("AAA1BBB,M1.1.0,M3.1.1/15")]
    public void Daylight_saving_time_is_not_a_rule_change(string rule)
    {
        ChangeRules(rule);
        Put("30 13,14,15 * * *");
        RunUntil(40);

        Assert.Equal(6, Runs.Count());
        Assert.Empty(story.Skips);
    }

    private void Put(string schedule, CatchUp policy = CatchUp.All) =>
        story.Put(
            Story.Definition(schedule) with
            {
                Schedule = ScheduleParser.Parse(schedule, file.Id, JobId.Parse("j")),
                Misfire = MisfirePolicy.Default with { Policy = policy, Window = TimeSpan.FromDays(1) },
            }
        );

    private void ChangeRules(string rule)
    {
        file.Write(rule);
        Assert.True(zone.TryReload());
    }

    private void RunUntil(double hours)
    {
        while (story.Now < Story.Noon.AddHours(hours))
        {
            story.Now = story.Now.AddMinutes(15);
            foreach (var open in story.Plan().Job.Open)
                story.Finish(open.Attempts[0].Id, Outcome.Succeeded);
        }
    }
}
