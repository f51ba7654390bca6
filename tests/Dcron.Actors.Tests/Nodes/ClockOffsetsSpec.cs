using Dcron.Actors.Nodes;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Tests.Nodes;

public sealed class ClockOffsetsSpec
{
    [Theory]
    [InlineData(1, -2000, -2010, -2003, -2100, -2001, -2002)]
    [InlineData(0, -2000, -2010, -2003, -2100)]
    [InlineData(0, 0, 0, -9000, -8000, -7000, -6000, -5000, -4000, -3000, -2000, -1000, 0)] // pulses that queued up at a frozen node
    public void Warns_once_about_a_steady_clock_offset(int warnings, params int[] milliseconds)
    {
        var clocks = new ClockOffsets();
        var node = new Incarnation(1);

        Assert.Equal(
            warnings,
            milliseconds.Count(offset =>
                clocks.ShouldWarn(node, clocks.AddSampleAndEstimate(node, TimeSpan.FromMilliseconds(offset)))
            )
        );
    }
}
