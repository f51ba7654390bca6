using Dcron.Core.Links;

namespace Dcron.Core.Tests.Links;

public sealed class NameClashesSpec
{
    private static readonly LinkTimeouts Timeouts = new(Silent: 4, Absent: 5);

    private readonly NameClashes clashes = new(Timeouts);

    [Fact]
    public void Reports_a_duplicate_node_name_until_the_duplicate_stops_connecting()
    {
        Pass(30, isCalling: true);
        Assert.Contains("10.0.0.7", clashes.Problems["web"], StringComparison.Ordinal);

        Pass(11, isCalling: false);
        Assert.Empty(clashes.Problems);
    }

    [Fact]
    public void Ignores_the_successor_of_a_crashed_process()
    {
        Pass(Timeouts.Broken, isCalling: true);
        Pass(5, isCalling: false);

        Assert.Empty(clashes.Problems);
    }

    private void Pass(int seconds, bool isCalling)
    {
        for (var second = 0; second < seconds; second++)
        {
            if (isCalling) clashes.NoteRefusal("web", "10.0.0.7");
            clashes.Tick();
        }
    }
}
