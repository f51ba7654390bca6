using Dcron.Chaos.Checker;
using Dcron.Chaos.Nemesis;
using Dcron.Chaos.Workload;
using static Dcron.Chaos.Tests.Checker.Story;

namespace Dcron.Chaos.Tests.Checker;

/// <summary>The command that is due at 10 s runs on node "a", whose process dies at 12 s. The node launches again at 20 s.</summary>
public sealed class SurvivalRulesSpec
{
    [Fact]
    public void Accepts_a_command_with_its_true_result()
    {
        var evidence = Adopting(Interrupted().Ran(10, 10, 18));

        Assert.Equal(Id(10), Assert.Single(new CaseFile(evidence).Survival.Protected).Execution);
        Assert.Empty(Broken(evidence));
    }

    [Theory]
    [InlineData("kill")]
    [InlineData("restart")]
    [InlineData("cut")]
    public void Reports_a_command_that_was_lost_with_the_node_process(string fault) => Assert.Equal(["survival"], Broken(Struck(Adopting(Lost()), fault, 12)));

    [Theory]
    [InlineData("crash")]
    [InlineData("term")]
    [InlineData("roll")]
    public void Accepts_a_loss_after_a_fault_that_ends_commands(string fault) => Assert.Empty(Broken(Struck(Adopting(Lost()), fault, 14)));

    [Theory]
    [InlineData("a", 5)]
    [InlineData("a", 22)]
    [InlineData("b", 14)]
    public void Reports_a_loss_despite_a_machine_crash_at_another_time_or_node(string node, int at) =>
        Assert.Equal(["survival"], Broken(Struck(Adopting(Lost()), "crash", at, node)));

    [Fact]
    public void Accepts_a_loss_if_the_node_was_not_back_in_time()
    {
        var evidence = Struck(Adopting(Lost()), "kill", 12);

        Assert.Equal(["survival"], Broken(evidence with { ReturnGrace = TimeSpan.FromSeconds(21) }));
        Assert.Empty(Broken(evidence with { ReturnGrace = TimeSpan.FromSeconds(20) }));
        Assert.Equal(LossCause.AwayTooLong, Assert.Single(Losses.Of(evidence with { ReturnGrace = TimeSpan.FromSeconds(20) })).Cause);
    }

    [Fact]
    public void Accepts_a_loss_when_adoption_is_disabled() => Assert.Empty(Lost().Broken());

    [Fact]
    public void Accepts_the_loss_of_an_attempt_that_never_started() =>
        Assert.Empty(Broken(Adopting(Interrupted().Recorded(10, "Lost", from: null, to: 16).Accounted(10, "Lost"))));

    [Fact]
    public void Reports_a_result_that_was_lost_after_the_command_had_exited() =>
        Assert.Equal(["survival"], Broken(Adopting(Interrupted().Ran(10, 10, 11.9).ForgetRecord(10).Recorded(10, "Lost", 10, 16))));

    [Theory]
    [InlineData("Failed")]
    [InlineData("TimedOut")]
    public void Reports_a_wrong_outcome(string outcome) => Assert.Equal(["survival"], Broken(Adopting(Interrupted().Ran(10, 10, 18, outcome: outcome))));

    [Theory]
    [InlineData(3, true)]
    [InlineData(137, false)]
    [InlineData(null, false)]
    public void Reports_a_wrong_exit_code(int? recorded, bool isTrue)
    {
        var evidence = Adopting(Interrupted(j => j with { Ending = Ending.Fails }).Ran(10, 10, 18, outcome: "Failed"));
        var history = evidence.History.Select(e => e with { Attempts = [e.Attempts[0] with { ExitCode = recorded }] });

        Assert.Equal(isTrue ? [] : ["survival"], Broken(evidence with { History = [.. history] }));
    }

    [Fact]
    public void Reports_a_command_that_died_with_its_node() =>
        Assert.Equal(["survival"], Broken(Adopting(Unfinished("Failed", j => j with { Ending = Ending.Fails }))));

    [Theory]
    [InlineData("Cancelled")]
    [InlineData("TimedOut")]
    public void A_cancelled_or_timed_out_command_must_keep_its_first_output_line(string outcome)
    {
        var story = Unfinished(outcome, j => j with { Timeout = TimeSpan.FromSeconds(6) });

        Assert.Empty(Broken(Adopting(story, (first, _) => first)));
        Assert.Equal(["survival"], Broken(Adopting(story, (_, _) => "")));
    }

    [Theory]
    [InlineData("")]
    [InlineData("{0}")]
    [InlineData("{1}")]
    [InlineData("{0}{0}{1}")]
    public void Reports_missing_and_repeated_output(string format) =>
        Assert.Equal(["survival"], Broken(Adopting(Interrupted().Ran(10, 10, 18), (first, last) => string.Format(format, first, last))));

    [Fact]
    public void A_later_machine_loss_excuses_missing_output_but_not_wrong_output()
    {
        var story = Interrupted().Ran(10, 10, 18);

        Assert.Empty(Broken(Struck(Adopting(story, (_, _) => ""), "crash", 34)));
        Assert.Equal(["survival"], Broken(Struck(Adopting(story, (first, _) => first), "crash", 34)));
    }

    [Fact]
    public void A_surviving_command_still_forbids_overlap() =>
        Assert.Equal(["overlap"], Broken(Adopting(Interrupted(j => j with { Overlap = "skip" }).Ran(10, 10, 21))));

    [Fact]
    public void A_surviving_command_still_counts_against_a_limit() =>
        Assert.Equal(["limit"], Broken(Adopting(Interrupted(j => j with { Pool = new Pool("p", 1) }).Ran(10, 10, 21))));

    [Fact]
    public void A_surviving_command_must_not_trigger_an_on_failure_dependent_job()
    {
        var story = Interrupted().Ran(10, 10, 18).Followed(new After("j", On: "failure")).Ran(10, 13, 14, node: "b");

        Assert.Empty(story.Broken());
        Assert.Equal(["follow"], Broken(Adopting(story)));
    }

    private static Story Interrupted(Func<ChaosJob, ChaosJob>? change = null) => Clean(change).Forget(10).Died(12);

    private static Story Lost() => Unfinished("Lost");

    private static Story Unfinished(string outcome, Func<ChaosJob, ChaosJob>? change = null) =>
        Interrupted(change).Started(10, 10, to: null).Recorded(10, outcome, 10, 16).Accounted(10, outcome);

    /// <param name="output">Builds the recorded output from the two lines that a command prints. If null, both are recorded.</param>
    private static Evidence Adopting(Story story, Func<string, string, string>? output = null)
    {
        var evidence = story.Evidence();
        var outputs = evidence.Ledger.Where(l => l.IsStart).ToDictionary(
            l => (l.Execution, l.Node, l.Attempt), l => (output ?? string.Concat)(ChaosJob.OutputOf(l).First, ChaosJob.OutputOf(l).Last));
        return evidence with { ReturnGrace = Survival.ReturnGrace, Outputs = outputs };
    }

    private static Evidence Struck(Evidence evidence, string fault, double at, string node = "a") =>
        evidence with { Faults = [new FaultSpan(fault, node, At(at), At(at + 1))] };

    private static IReadOnlyList<string> Broken(Evidence evidence) => [.. Verdict.Of(evidence).Select(v => v.Rule).Distinct()];
}
