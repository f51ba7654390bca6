using Dcron.Chaos.Checker;
using Dcron.Chaos.Nemesis;
using Dcron.Chaos.Topology;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Tests.Checker;

/// <summary>Nodes a and b are scheduler nodes, and a begins term 1 at 0 s.</summary>
public sealed class AbsenceSpec
{
    private static readonly NodeLife NodeB = new("b", EvidenceBuilder.At(-10), DateTimeOffset.MaxValue);

    [Fact]
    public void Measures_scheduler_downtime_from_the_crash_until_the_next_term()
    {
        var absence = MeasureAbsence(
            [
                new("a", EvidenceBuilder.At(-10), EvidenceBuilder.At(10)),
                new("a", EvidenceBuilder.At(12), DateTimeOffset.MaxValue),
                NodeB,
            ],
            [],
            new TermBegan(EvidenceBuilder.At(13), 2, "b")
        );

        Assert.Equal((3, 3, 3), ToSeconds(absence));
    }

    [Fact]
    public void Measures_downtime_both_with_and_without_the_time_when_no_scheduler_node_was_running()
    {
        var absence = MeasureAbsence(
            [
                new("a", EvidenceBuilder.At(-10), EvidenceBuilder.At(10)),
                new("b", EvidenceBuilder.At(-10), EvidenceBuilder.At(10)),
                new("b", EvidenceBuilder.At(18), DateTimeOffset.MaxValue),
            ],
            [],
            new TermBegan(EvidenceBuilder.At(20), 2, "b")
        );

        Assert.Equal((10, 10, 2), ToSeconds(absence));
    }

    [Fact]
    public void Counts_a_frozen_scheduler_as_absent_until_it_resumes()
    {
        var a = new NodeLife("a", EvidenceBuilder.At(-10), DateTimeOffset.MaxValue);

        Assert.Equal(
            (5, 5, 5),
            ToSeconds(
                MeasureAbsence(
                    [a, NodeB],
                    [
                        new FaultSpan("stop", "a", EvidenceBuilder.At(10), EvidenceBuilder.At(15)),
                        new FaultSpan("lose", "a", EvidenceBuilder.At(20), EvidenceBuilder.At(25)),
                    ]
                )
            )
        );
    }

    private static SchedulerAbsence MeasureAbsence(NodeLife[] lives, FaultSpan[] faults, params TermBegan[] later) =>
        SchedulerAbsence.Measure(
            new Evidence
            {
                Jobs = new Dictionary<string, ChaosJob>(),
                JobsAtEnd = new HashSet<string>(),
                Ledger = [],
                End = EvidenceBuilder.At(35),
                Lives = lives,
                Faults = faults,
                Terms = [new TermBegan(EvidenceBuilder.At(0), 1, "a"), .. later],
            },
            ["a", "b"]
        );

    private static (int Total, int Longest, int WhileOneCould) ToSeconds(SchedulerAbsence absence) =>
        (
            (int)Math.Round(absence.Total.TotalSeconds),
            (int)Math.Round(absence.Longest.TotalSeconds),
            (int)Math.Round(absence.LongestWithHealthyNode.TotalSeconds)
        );
}
