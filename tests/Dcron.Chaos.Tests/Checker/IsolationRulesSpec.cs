using Dcron.Chaos.Checker;
using Dcron.Chaos.Nemesis;
using Dcron.Chaos.Topology;
using static Dcron.Chaos.Tests.Checker.EvidenceBuilder;

namespace Dcron.Chaos.Tests.Checker;

public sealed class IsolationRulesSpec
{
    [Theory]
    [InlineData(2, true, false)]
    [InlineData(40, false, false)] // The chaos run ended before the limit.
    [InlineData(61, false, true)]
    [InlineData(61, true, true)]
    public void Allows_one_minute_for_a_healthy_job_to_start_and_for_a_stall_to_be_reported(
        int seconds,
        bool met,
        bool isViolation
    )
    {
        Assert.Equal(
            isViolation ? "starved" : "",
            GetViolatedRules(EvidenceWithProbe(Expectation.HealthyJobStarts, seconds, met))
        );
        Assert.Equal(
            isViolation ? "silent stall" : "",
            GetViolatedRules(EvidenceWithProbe(Expectation.StallIsReported, seconds, met))
        );
    }

    [Theory]
    [InlineData(60, 95, "silent stall")]
    [InlineData(110, 125, "")]
    [InlineData(190, 250, "")]
    [InlineData(210, 250, "silent stall")]
    public void The_stall_report_deadline_starts_only_after_recovery_from_another_fault(int from, int to, string broken)
    {
        var evidence = EvidenceWithProbe(Expectation.StallIsReported, 100, met: false);

        Assert.Equal(
            broken,
            GetViolatedRules(
                evidence with
                {
                    Faults = [.. evidence.Faults, new FaultSpan("cut", "s1", At(from), At(to))],
                }
            )
        );
    }

    [Fact]
    public void Requires_no_stall_report_for_a_node_that_restarted() =>
        Assert.Equal(
            "",
            GetViolatedRules(
                EvidenceWithProbe(Expectation.StallIsReported, 100, met: false) with
                {
                    Deaths = [new NodeDeath("e1", At(95), "ended by itself")],
                }
            )
        );

    private static Evidence EvidenceWithProbe(Expectation expectation, int seconds, bool met) =>
        Clean().Build() with
        {
            Faults = [new FaultSpan("hung", "e1", At(90), At(105 + seconds))],
            Probes = [new IsolationProbe(expectation, "hung", "e1", At(90), At(100), At(100 + seconds), met)],
        };

    private static string GetViolatedRules(Evidence evidence) =>
        string.Join(", ", Verdict.FindViolations(evidence).Select(v => v.Rule));
}
