using Dcron.Ui.Editor;

namespace Dcron.Ui.Tests.Editor;

public sealed class ScheduleAheadSpec
{
    // In Berlin, clocks go forward at 01:00 UTC on 29 March.
    [Theory]
    [InlineData("2026-03-28T23:30:00Z", "DST: clocks go forward that day")]
    [InlineData("2026-03-29T03:00:00Z", "DST: clocks go forward that day")]
    [InlineData("2026-03-28T03:00:00Z", null)]
    [InlineData("2026-03-29T23:30:00Z", null)]
    [InlineData("2026-10-25T03:00:00Z", "DST: clocks go back that day")]
    public void Marks_days_with_a_DST_change(string at, string? mark) =>
        Assert.Equal(
            mark,
            ScheduleAhead.DescribeDstChange(
                DateTimeOffset.Parse(at, System.Globalization.CultureInfo.InvariantCulture),
                "Europe/Berlin"
            )
        );
}
