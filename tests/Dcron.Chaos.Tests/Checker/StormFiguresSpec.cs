using Dcron.Chaos.Checker;
using Dcron.Chaos.Nemesis;
using Dcron.Chaos.Operation;
using Dcron.Chaos.Topology;
using static Dcron.Chaos.Tests.Checker.EvidenceBuilder;

namespace Dcron.Chaos.Tests.Checker;

public sealed class StormFiguresSpec
{
    [Theory]
    [InlineData("a", "b", nameof(FaultImpact.OnLiving))]
    [InlineData("b", "b", nameof(FaultImpact.Moved))]
    [InlineData("a", "a", nameof(FaultImpact.OnStruck))]
    public void Classifies_a_launch_by_whether_a_fault_hit_the_node_that_armed_or_ran_it(
        string handedTo,
        string struck,
        string way
    )
    {
        var evidence = Clean().WithoutDueTime(30).WithRun(30, 34, 35).Build() with
        {
            ArmedNodes = new[] { handedTo }.ToLookup(_ => Id(30)),
            Faults = [new FaultSpan("stop", struck, At(25), At(33))],
        };

        var last = Lateness.GetLaunches(evidence)[^1];

        Assert.Equal((4000, way), ((int)last.MillisecondsLate, last.Impact.ToString()));
    }

    [Theory]
    [InlineData(28, true)]
    [InlineData(33, false)]
    public void A_launch_delayed_by_a_pause_is_not_late(int resumed, bool isLate)
    {
        var evidence = Clean().WithoutDueTime(30).WithRun(30, 34, 35).Build() with
        {
            Calls =
            [
                new ClientCall(CallKind.PauseMany, "", At(25), At(25), true),
                new ClientCall(CallKind.ResumeMany, "", At(resumed), At(resumed), true),
            ],
        };

        Assert.Equal(isLate, Lateness.GetLaunches(evidence).Any(launch => launch.MillisecondsLate > 3000));
    }

    [Theory]
    [InlineData("half", "b c from a", true, nameof(LossCause.TakenOut))]
    [InlineData("kill", "a", true, nameof(LossCause.Killed))]
    [InlineData("restart", "a", true, nameof(LossCause.Killed))]
    [InlineData("crash", "a", true, nameof(LossCause.MachineLost))]
    [InlineData("crash", "a", true, nameof(LossCause.ResultLost), 30.9)]
    [InlineData("crash", "a", false, nameof(LossCause.InDoubt))]
    [InlineData("term", "a", true, nameof(LossCause.Terminated))]
    [InlineData("cut", "a", true, nameof(LossCause.TakenOut))]
    [InlineData("kill", "a", false, nameof(LossCause.InDoubt))]
    [InlineData("kill", "b", true, nameof(LossCause.NoFault))]
    public void Classifies_the_cause_of_a_lost_attempt(
        string fault,
        string struck,
        bool hadStarted,
        string cause,
        double? endedAt = null
    )
    {
        var story = Clean().WithoutDueTime(30).WithHistoryRecord(30, "Lost", from: null, to: 34);
        if (hadStarted)
            story.WithLedgerRun(30, 30, endedAt);
        var evidence = story.Build() with
        {
            Faults = [new FaultSpan(fault, struck, At(31), At(31))],
            Deaths = [new NodeDeath(struck, At(31), "")],
        };

        Assert.Equal(cause, Assert.Single(Losses.Classify(evidence)).Cause.ToString());
    }
}
