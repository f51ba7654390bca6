using Dcron.Chaos.Checker;
using Dcron.Chaos.Nemesis;
using Dcron.Chaos.Topology;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Tests.Checker;

/// <summary>Nodes a and b are scheduler nodes, and a begins term 1 at 0 s.</summary>
public sealed class AbsenceSpec
{
    private static readonly NodeLife B = new("b", Story.At(-10), DateTimeOffset.MaxValue);

    [Fact]
    public void Counts_from_the_crash_of_the_active_scheduler_until_the_next_term()
    {
        var absence = Of([new("a", Story.At(-10), Story.At(10)), new("a", Story.At(12), DateTimeOffset.MaxValue), B], [], new TermBegan(Story.At(13), 2, "b"));

        Assert.Equal((3, 3, 3), Seconds(absence));
    }

    [Fact]
    public void Separates_the_time_when_no_scheduler_node_was_running()
    {
        var absence = Of([new("a", Story.At(-10), Story.At(10)), new("b", Story.At(-10), Story.At(10)), new("b", Story.At(18), DateTimeOffset.MaxValue)], [], new TermBegan(Story.At(20), 2, "b"));

        Assert.Equal((10, 10, 2), Seconds(absence));
    }

    [Fact]
    public void Counts_a_frozen_scheduler_as_absent_until_it_resumes()
    {
        var a = new NodeLife("a", Story.At(-10), DateTimeOffset.MaxValue);

        Assert.Equal((5, 5, 5), Seconds(Of([a, B], [new FaultSpan("stop", "a", Story.At(10), Story.At(15)), new FaultSpan("lose", "a", Story.At(20), Story.At(25))])));
    }

    private static Absence Of(NodeLife[] lives, FaultSpan[] faults, params TermBegan[] later) => Absence.Of(
        new Evidence
        {
            Jobs = new Dictionary<string, ChaosJob>(), Present = new HashSet<string>(), Ledger = [], End = Story.At(35),
            Lives = lives, Faults = faults, Terms = [new TermBegan(Story.At(0), 1, "a"), .. later],
        },
        ["a", "b"]);

    private static (int Total, int Longest, int WhileOneCould) Seconds(Absence absence) =>
        ((int)Math.Round(absence.Total.TotalSeconds), (int)Math.Round(absence.Longest.TotalSeconds), (int)Math.Round(absence.WhileOneCould.TotalSeconds));
}
