using Dcron.Core.Calendars;
using Dcron.Core.Changes;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using static Dcron.Core.Tests.Changes.ForecastSamples;

namespace Dcron.Core.Tests.Changes;

public sealed class ForecastSpec
{
    [Theory]
    [InlineData("0 3 * * *", "30 3 * * *", "", "Moved 1/1")]
    [InlineData("0 3 * * *", "0 3 * * *", "'timezone': 'Asia/Tokyo'", "Moved 1/1")]
    [InlineData("@hourly", "0 */2 * * *", "", "Dropped 12/1")]
    [InlineData("@hourly", "*/30 * * * *", "", "Added 24/1")]
    [InlineData("@hourly", "@hourly", "'jitter': '5m'", "Moved 24/1")]
    [InlineData("@hourly", "@hourly", "'jitterPerNode': true", "")]
    [InlineData("@hourly", "@hourly", "'timeout': '5m'", "Altered 24/1")]
    [InlineData("@hourly", "0 * * * *", "'description': 'words'", "")]
    [InlineData("@hourly", "@hourly", "'labels': {'team': 'a'}, 'owner': {'name': 'a'}, 'ignoreBlackouts': true", "")]
    [InlineData("@hourly", "@hourly", "'priority': 1", "Altered 24/1")]
    [InlineData("@hourly", "@hourly", "'target': {'tags': {'host': 'a'}}", "OtherNode 12/1")]
    [InlineData("@hourly", "@hourly", "'target': {'tags': {'host': 'z'}}", "LosesNode 24/1")]
    [InlineData("@hourly", "@hourly", "'target': {'nodes': 'all'}", "MoreNodes 24/1")]
    [InlineData("0 12 * * *", "30 12 * * *", "", "Repeated 1/1, Moved 1/1")]
    [InlineData("30 12 * * *", "0 12 * * *", "", "Missed 1/1, Moved 1/1")]
    [InlineData("0 3 28 * *", "0 3 27 * *", "", "Later 0/1")]
    public void Forecasts_the_impact_of_an_edit(string before, string after, string more, string expected) =>
        Assert.Equal(
            expected,
            SummarizeForecast(
                ClusterWith(Job("j", before), Job("other", before)),
                Proposal.EditJob(Job("j", before), Job("j", after, more).Definition)
            )
        );

    [Fact]
    public void Does_not_count_the_due_times_in_a_cooldown()
    {
        var job = Job("j", "@hourly", "'overlap': 'skip', 'cooldown': '12h'") with { CooldownUntil = Now.AddHours(12) };

        Assert.Equal("Dropped 12/1", SummarizeForecast(ClusterWith(job), Proposal.Delete([job])));
    }

    [Fact]
    public void A_drain_forecast_lists_jobs_without_a_node_and_moved_runs()
    {
        var tied = Enumerable.Range(0, 6).Select(i => Job($"tied-{i}", "@daily", "'target': {'tags': {'host': 'a'}}"));
        var present = ClusterWith([
            .. tied,
            Job("free", "@hourly"),
            Job("each", "@daily", "'target': {'nodes': 'all'}"),
            Job("report", "after tied-0"),
        ]);
        var drain = Proposal.Drain("a", "", "");

        Assert.Equal(
            [
                "6 jobs lose their only eligible node: 6 runs cannot start",
                "1 run of 1 job is skipped",
                "1 run of 1 job is on fewer nodes",
                "About 12 runs of 1 job move to another node",
            ],
            Forecast.Compute(present, drain, Now).Select(impact => impact.Description)
        );
        Assert.Equal(
            "GainsNode 6/6, Added 1/1, MoreNodes 1/1, OtherNode 12/1",
            SummarizeForecast(present.WithStepsApplied(drain.Steps), Proposal.Undrain("a"))
        );
    }

    [Fact]
    public void Pauses_deletions_and_calendars_propagate_to_dependent_jobs()
    {
        var first = Job("first", "@hourly", "'labels': {'team': 'x'}");
        var present = ClusterWith(
            first,
            Job("second", "after first"),
            Job("third", "after second"),
            Job("apart", "@daily", "'ignoreBlackouts': true")
        );
        var today = new CalendarDefinition
        {
            Name = CalendarId.Parse("freeze"),
            Dates = [new(2026, 11, 24)],
            Blackout = Blackout.AllJobs,
        };
        var pause = Proposal.Pause([first], "", "", null);
        var all = Proposal.PauseAll(null, "", "", null);

        Assert.Equal("Dropped 72/3", SummarizeForecast(present, Proposal.Delete([first])));
        Assert.Equal("Dropped 6/3", SummarizeForecast(present, Proposal.Pause([first], "", "", Now.AddHours(2))));
        Assert.Equal(
            "Dropped 72/3",
            SummarizeForecast(present, Proposal.PauseAll(new JobLabel("team", "x"), "", "", null))
        );
        Assert.Equal("Dropped 73/4", SummarizeForecast(present, all));
        Assert.Equal("Dropped 33/3", SummarizeForecast(present, Proposal.PutCalendar(today)));
        Assert.Equal(
            "Added 33/3",
            SummarizeForecast(
                present.WithStepsApplied(Proposal.PutCalendar(today).Steps),
                Proposal.DeleteCalendar(today.Name)
            )
        );
        Assert.Equal("Added 72/3", SummarizeForecast(present.WithStepsApplied(pause.Steps), Proposal.Resume([first])));
        Assert.Equal(
            "",
            SummarizeForecast(present.WithStepsApplied([.. pause.Steps, .. all.Steps]), Proposal.Resume([first]))
        );
    }

    [Fact]
    public void Forecasts_dropped_dependent_runs_when_upstream_schedules_diverge_or_form_a_cycle()
    {
        var left = Job("left", "@daily");
        var present = ClusterWith(left, Job("right", "@daily"), Job("both", "after left right"));

        Assert.Equal(
            "Dropped 1/1, Moved 1/1",
            SummarizeForecast(present, Proposal.EditJob([left], Edit("'minute': 5")))
        );
        Assert.Equal(
            "Dropped 2/2",
            SummarizeForecast(present, Proposal.EditJob(left, Job("left", "after both").Definition))
        );
    }

    [Fact]
    public void Evaluates_identical_schedules_once_and_reports_uncounted_jobs()
    {
        JobView[] jobs =
        [
            .. Enumerable.Range(0, 200).Select(i => Job($"j{i}", "* * * * *")),
            Job("often", "@every 1s"),
        ];

        Assert.Equal(
            "Dropped 288000/200, Uncounted 0/1",
            SummarizeForecast(ClusterWith(jobs), Proposal.Delete(jobs), most: 2000)
        );
    }

    private static string SummarizeForecast(ForecastInput present, Proposal proposal, int most = 10_000) =>
        string.Join(
            ", ",
            Forecast
                .Compute(present, proposal, Now, most)
                .Select(impact => $"{impact.Kind} {impact.RunCount}/{impact.JobCount}")
        );
}
