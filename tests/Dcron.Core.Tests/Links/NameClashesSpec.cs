using Dcron.Core.Links;

namespace Dcron.Core.Tests.Links;

public sealed class NameClashesSpec
{
    private static readonly LinkTimeouts Timeouts = new(Silent: 4, Absent: 5);

    private readonly NameClashes clashes = new(Timeouts);

    [Fact]
    public void Reports_a_duplicate_node_name_until_the_duplicate_stops_connecting()
    {
        Advance(30, isCalling: true);
        Assert.Contains("10.0.0.7", clashes.Problems["web"], StringComparison.Ordinal);

        Advance(11, isCalling: false);
        Assert.Empty(clashes.Problems);
    }

    [Fact]
    public void Ignores_the_successor_of_a_crashed_process()
    {
        Advance(Timeouts.Broken, isCalling: true);
        Advance(5, isCalling: false);

        Assert.Empty(clashes.Problems);
    }

    private void Advance(int seconds, bool isCalling)
    {
        for (var second = 0; second < seconds; second++)
        {
            if (isCalling)
                clashes.RecordRefusal("web", "10.0.0.7");
            clashes.Tick();
        }
    }
}
