using System.Collections.Immutable;
using Dcron.Application.Access;
using Dcron.Core.History;
using Dcron.Core.Primitives;
using Dcron.Ui.Charts;
using Dcron.Ui.Runs;

namespace Dcron.Ui.Tests.Charts;

public sealed class PathsSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(3, "-296 0 320 60")]
    [InlineData(40, "0 0 320 60")]
    [InlineData(50, "0 0 400 60")]
    public void Bars_keep_their_width_and_align_right_with_few_runs(int runs, string viewBox) =>
        Assert.Equal(viewBox, LengthChart.GetViewBox(runs));

    [Fact]
    public void Bars_are_stacked_and_a_single_failure_stays_visible()
    {
        var steps = new[] { Step(0, 0), Step(1, 5, (Outcome.Succeeded, 994), (Outcome.Failed, 1)) };

        Assert.Equal(1_000, BarPaths.GetScaleMaximum(steps));
        Assert.Equal(
            [("bad", "M1.12 0h.76v0.6h-.76z"), ("ok", "M1.12 0.6h.76v99.4h-.76z")],
            BarPaths.Build(steps, 1_000).Take(2)
        );
    }

    [Fact]
    public void The_bar_scale_has_a_minimum_of_four() => Assert.Equal(4, BarPaths.GetScaleMaximum([Step(0, 1)]));

    [Theory]
    [InlineData(1, 1000, 1)]
    [InlineData(10, 1000, 2)]
    [InlineData(100, 1000, 4)]
    [InlineData(1000, 1000, 5)]
    [InlineData(1, 4, 3)]
    public void Cell_shading_is_logarithmic(int count, int most, int depth) =>
        Assert.Equal(depth, HeatPaths.GetShade(count, most));

    [Fact]
    public void Cells_are_red_in_proportion_to_failed_runs()
    {
        var paths = HeatPaths
            .Build([Step(0, 0, (Outcome.Succeeded, 3), (Outcome.Failed, 1)), Step(1, 0, (Outcome.Lost, 1))])
            .ToDictionary(p => p.Kind, p => p.Path);

        Assert.Equal("M0.06 0.08h.88v0.63h-.88z", paths["ran d5"]);
        Assert.Equal("M0.06 0.71h.88v0.21h-.88zM1.06 0.08h.88v0.84h-.88z", paths["bad"]);
    }

    [Fact]
    public void Merged_time_buckets_sum_their_counts_and_keep_the_highest_lateness()
    {
        var late = new ChartLateness(TimeSpan.Zero, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(2));
        var steps = new[]
        {
            Step(0, 1, (Outcome.Succeeded, 2)),
            Step(1, 2, (Outcome.Succeeded, 3), (Outcome.Lost, 1)),
            Step(2, 4),
        };
        steps[1] = steps[1] with { PastExecutions = steps[1].PastExecutions with { Lateness = late } };

        var joined = steps.MergeInGroupsOf(2);

        Assert.Equal(
            [(Noon, 3, 6), (Noon.AddMinutes(2), 4, 0)],
            joined.Select(s => (s.From, s.FutureDueTimeCount, s.PastExecutions.TotalCount))
        );
        Assert.Equal(late, joined[0].PastExecutions.Lateness);
        Assert.Equal("5 succeeded, 1 lost, 3 planned", TimelineStepFormatter.DescribeCounts(joined[0]));
    }

    private static TimelineStep Step(int minute, int planned, params (Outcome Outcome, int Count)[] outcomes) =>
        new(
            new ChartStep(
                Noon.AddMinutes(minute),
                outcomes.ToImmutableSortedDictionary(o => o.Outcome, o => o.Count),
                null
            ),
            planned
        );
}
