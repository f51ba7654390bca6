using Dcron.Core.History;
using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.History;

public sealed class ChartBuilderSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(60, 60, 1)]
    [InlineData(61, 60, 2)]
    [InlineData(1, 60, 1)]
    [InlineData(2_000, 1, 2_000)]
    public void Rounds_the_range_up_to_whole_steps(int seconds, int step, int steps)
    {
        var builder = new ChartBuilder(Noon, Noon.AddSeconds(seconds), TimeSpan.FromSeconds(step));

        Assert.Equal(steps, builder.Build().Steps.Length);
        Assert.Equal(Noon.AddSeconds(steps * step), builder.End);
    }

    [Theory]
    [InlineData(0, 60)]
    [InlineData(-5, 60)]
    [InlineData(2_001, 1)]
    [InlineData(60, 0)]
    [InlineData(60, -1)]
    [InlineData(60, 0.5)]
    public void Rejects_an_invalid_range_or_step(double seconds, double step) =>
        Assert.Throws<ArgumentException>(() =>
            new ChartBuilder(Noon, Noon.AddSeconds(seconds), TimeSpan.FromSeconds(step))
        );

    [Theory]
    [InlineData(new long[] { 5 }, 5, 5, 5)]
    [InlineData(new long[] { 1, 2 }, 1, 2, 2)]
    [InlineData(new long[] { 999, 1_234, 12_345, 123_456, 1_234_567, 99_999_999 }, 12_300, 99_990_000, 99_990_000)]
    [InlineData(new long[] { -7, 0, 3 }, 0, 3, 3)]
    public void Summarizes_lateness_percentiles_with_reduced_precision(long[] lateness, int median, int p99, int worst)
    {
        var builder = new ChartBuilder(Noon, Noon.AddMinutes(1), TimeSpan.FromMinutes(1));
        foreach (var late in lateness)
            builder.Add(0, Outcome.Succeeded, late, 1);

        Assert.Equal(
            new ChartLateness(
                TimeSpan.FromMilliseconds(median),
                TimeSpan.FromMilliseconds(p99),
                TimeSpan.FromMilliseconds(worst)
            ),
            builder.Build().Steps[0].Lateness
        );
    }
}
