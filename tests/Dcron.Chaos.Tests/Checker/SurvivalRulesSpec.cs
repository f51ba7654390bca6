using Dcron.Chaos.Checker;
using Dcron.Chaos.Nemesis;
using Dcron.Chaos.Workload;
using static Dcron.Chaos.Tests.Checker.EvidenceBuilder;

namespace Dcron.Chaos.Tests.Checker;

/// <summary>The command that is due at 10 s runs on node "a", whose process dies at 12 s. The node is back and starts
/// its next attempt at 20 s.</summary>
public sealed class SurvivalRulesSpec
{
    [Fact]
    public void Accepts_an_adopted_command_whose_actual_result_was_recorded()
    {
        var evidence = WithAdoption(Interrupted().WithRun(10, 10, 18));

        Assert.Equal(Id(10), Assert.Single(new EvidenceIndex(evidence).Survival.ProtectedCommands).Execution);
        Assert.Empty(GetViolatedRules(evidence));
    }

    [Theory]
    [InlineData("kill")]
    [InlineData("restart")]
    [InlineData("cut")]
    public void Reports_a_command_that_was_lost_with_the_node_process(string fault) =>
        Assert.Equal(["survival"], GetViolatedRules(WithFault(WithAdoption(Lost()), fault, 12)));

    [Theory]
    [InlineData("crash")]
    [InlineData("term")]
    [InlineData("roll")]
    public void Accepts_a_loss_after_a_fault_that_ends_commands(string fault) =>
        Assert.Empty(GetViolatedRules(WithFault(WithAdoption(Lost()), fault, 14)));

    [Theory]
    [InlineData("a", 5)]
    [InlineData("a", 22)]
    [InlineData("b", 14)]
    public void Reports_a_loss_despite_a_machine_crash_at_another_time_or_node(string node, int at) =>
        Assert.Equal(["survival"], GetViolatedRules(WithFault(WithAdoption(Lost()), "crash", at, node)));

    [Fact]
    public void Accepts_a_loss_if_the_node_was_not_back_in_time()
    {
        var evidence = WithFault(WithAdoption(Lost()), "kill", 12);

        Assert.Equal(["survival"], GetViolatedRules(evidence with { ReturnGrace = TimeSpan.FromSeconds(21) }));
        Assert.Empty(GetViolatedRules(evidence with { ReturnGrace = TimeSpan.FromSeconds(20) }));
        Assert.Equal(
            LossCause.AwayTooLong,
            Assert.Single(Losses.Classify(evidence with { ReturnGrace = TimeSpan.FromSeconds(20) })).Cause
        );
    }

    [Fact]
    public void Accepts_a_loss_when_adoption_is_disabled() => Assert.Empty(Lost().GetViolatedRules());

    [Fact]
    public void Accepts_the_loss_of_an_attempt_that_never_started() =>
        Assert.Empty(
            GetViolatedRules(
                WithAdoption(Interrupted().WithHistoryRecord(10, "Lost", from: null, to: 16).WithAccounting(10, "Lost"))
            )
        );

    [Fact]
    public void Reports_a_result_that_was_lost_after_the_command_had_exited() =>
        Assert.Equal(
            ["survival"],
            GetViolatedRules(
                WithAdoption(
                    Interrupted().WithRun(10, 10, 11.9).WithoutHistoryRecord(10).WithHistoryRecord(10, "Lost", 10, 16)
                )
            )
        );

    [Theory]
    [InlineData("Failed")]
    [InlineData("TimedOut")]
    public void Reports_a_wrong_outcome(string outcome) =>
        Assert.Equal(["survival"], GetViolatedRules(WithAdoption(Interrupted().WithRun(10, 10, 18, outcome: outcome))));

    [Theory]
    [InlineData(3, true)]
    [InlineData(137, false)]
    [InlineData(null, false)]
    public void Reports_a_wrong_exit_code(int? recorded, bool isCorrect)
    {
        var evidence = WithAdoption(
            Interrupted(j => j with { ExitBehavior = ExitBehavior.Fails }).WithRun(10, 10, 18, outcome: "Failed")
        );
        var history = evidence.History.Select(e => e with { Attempts = [e.Attempts[0] with { ExitCode = recorded }] });

        Assert.Equal(isCorrect ? [] : ["survival"], GetViolatedRules(evidence with { History = [.. history] }));
    }

    [Fact]
    public void Reports_a_command_that_died_with_its_node() =>
        Assert.Equal(
            ["survival"],
            GetViolatedRules(WithAdoption(Unfinished("Failed", j => j with { ExitBehavior = ExitBehavior.Fails })))
        );

    [Theory]
    [InlineData("Cancelled")]
    [InlineData("TimedOut")]
    public void A_cancelled_or_timed_out_command_must_keep_its_first_output_line(string outcome)
    {
        var story = Unfinished(outcome, j => j with { Timeout = TimeSpan.FromSeconds(6) });

        Assert.Empty(GetViolatedRules(WithAdoption(story, (first, _) => first)));
        Assert.Equal(["survival"], GetViolatedRules(WithAdoption(story, (_, _) => "")));
    }

    [Theory]
    [InlineData("")]
    [InlineData("{0}")]
    [InlineData("{1}")]
    [InlineData("{0}{0}{1}")]
    public void Reports_missing_and_repeated_output(string format) =>
        Assert.Equal(
            ["survival"],
            GetViolatedRules(
                WithAdoption(Interrupted().WithRun(10, 10, 18), (first, last) => string.Format(format, first, last))
            )
        );

    [Fact]
    public void A_later_machine_loss_excuses_missing_output_but_not_wrong_output()
    {
        var story = Interrupted().WithRun(10, 10, 18);

        Assert.Empty(GetViolatedRules(WithFault(WithAdoption(story, (_, _) => ""), "crash", 34)));
        Assert.Equal(["survival"], GetViolatedRules(WithFault(WithAdoption(story, (first, _) => first), "crash", 34)));
    }

    [Fact]
    public void A_surviving_command_still_forbids_overlap() =>
        Assert.Equal(
            ["overlap"],
            GetViolatedRules(WithAdoption(Interrupted(j => j with { Overlap = "skip" }).WithRun(10, 10, 21)))
        );

    [Fact]
    public void A_surviving_command_still_counts_against_a_limit() =>
        Assert.Equal(
            ["limit"],
            GetViolatedRules(WithAdoption(Interrupted(j => j with { Pool = new Pool("p", 1) }).WithRun(10, 10, 21)))
        );

    [Fact]
    public void A_surviving_command_must_not_trigger_an_on_failure_dependent_job()
    {
        var story = Interrupted()
            .WithRun(10, 10, 18)
            .WithDependentJob(new After("j", On: "failure"))
            .WithRun(10, 13, 14, node: "b");

        Assert.Empty(story.GetViolatedRules());
        Assert.Equal(["follow"], GetViolatedRules(WithAdoption(story)));
    }

    private static EvidenceBuilder Interrupted(Func<ChaosJob, ChaosJob>? change = null) =>
        Clean(change).WithoutDueTime(10).WithNodeDeath(12);

    private static EvidenceBuilder Lost() => Unfinished("Lost");

    private static EvidenceBuilder Unfinished(string outcome, Func<ChaosJob, ChaosJob>? change = null) =>
        Interrupted(change)
            .WithLedgerRun(10, 10, to: null)
            .WithHistoryRecord(10, outcome, 10, 16)
            .WithAccounting(10, outcome);

    /// <param name="output">Builds the recorded output from the two lines that a command prints. If null, both are
    /// recorded.</param>
    private static Evidence WithAdoption(EvidenceBuilder story, Func<string, string, string>? output = null)
    {
        var evidence = story.Build();
        var outputs = evidence
            .Ledger.Where(l => l.IsStart)
            .ToDictionary(
                l => (l.Execution, l.Node, l.Attempt),
                l => (output ?? string.Concat)(ChaosJob.GetExpectedOutput(l).First, ChaosJob.GetExpectedOutput(l).Last)
            );
        return evidence with { ReturnGrace = Survival.ReturnGrace, Outputs = outputs };
    }

    private static Evidence WithFault(Evidence evidence, string fault, double at, string node = "a") =>
        evidence with
        {
            Faults = [new FaultSpan(fault, node, At(at), At(at + 1))],
        };

    private static IReadOnlyList<string> GetViolatedRules(Evidence evidence) =>
        [.. Verdict.FindViolations(evidence).Select(v => v.Rule).Distinct()];
}
