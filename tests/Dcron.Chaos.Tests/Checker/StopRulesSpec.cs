namespace Dcron.Chaos.Tests.Checker;

public sealed class StopRulesSpec
{
    [Fact]
    public void Reports_a_cancellation_that_no_client_requested() =>
        Assert.Equal(["cut off"], CancelledRun().WithoutKillRequests().GetViolatedRules());

    [Fact]
    public void Accepts_a_cancellation_that_a_client_requested() => Assert.Empty(CancelledRun().GetViolatedRules());

    [Fact]
    public void Accepts_an_attempt_that_is_lost_during_a_node_shutdown() =>
        Assert.Empty(
            EvidenceBuilder
                .Clean()
                .WithoutDueTime(10)
                .WithLedgerRun(10, 10, to: null)
                .WithHistoryRecord(10, "Lost", 10, 12)
                .WithAccounting(10, "Lost")
                .GetViolatedRules()
        );

    private static EvidenceBuilder CancelledRun() =>
        EvidenceBuilder
            .Clean()
            .WithoutDueTime(10)
            .WithLedgerRun(10, 10, to: null)
            .WithHistoryRecord(10, "Cancelled", 10, 12)
            .WithAccounting(10, "Cancelled");
}
