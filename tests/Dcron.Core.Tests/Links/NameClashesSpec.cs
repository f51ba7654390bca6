using Dcron.Core.Links;

namespace Dcron.Core.Tests.Links;

public sealed class NameClashesSpec
{
    private static readonly LinkTimeouts Timeouts = new(UnavailableAfterSeconds: 4, DownAfterSeconds: 5);

    private readonly NameClashes clashes = new(Timeouts);

    [Fact]
    public void Reports_a_duplicate_node_name_until_the_duplicate_stops_connecting()
    {
        Advance(30, isCalling: true);
        Assert.Contains("10.0.0.7", clashes.ProblemsByNode["web"], StringComparison.Ordinal);

        Advance(11, isCalling: false);
        Assert.Empty(clashes.ProblemsByNode);
    }

    [Fact]
    public void A_restart_after_a_crash_is_not_reported_as_a_duplicate_node_name()
    {
        Advance(Timeouts.CloseAfterSeconds, isCalling: true);
        Advance(5, isCalling: false);

        Assert.Empty(clashes.ProblemsByNode);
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
