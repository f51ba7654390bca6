using Dcron.Chaos.Operation;

namespace Dcron.Chaos.Tests.Checker;

public sealed class HistoryRulesSpec
{
    [Fact]
    public void Reports_a_due_time_without_a_record() =>
        Assert.Equal(["identity"], EvidenceBuilder.Clean().WithoutDueTime(20).GetViolatedRules());

    [Theory]
    [InlineData("Unknown")]
    [InlineData("Pending")]
    [InlineData("Open")]
    [InlineData("Trimmed")]
    public void Reports_a_due_time_without_a_final_outcome(string outcome) =>
        Assert.Equal(
            ["identity"],
            EvidenceBuilder.Clean().WithoutDueTime(20).WithAccounting(20, outcome).GetViolatedRules()
        );

    [Fact]
    public void Accepts_a_skip_with_a_reason() =>
        Assert.Empty(
            EvidenceBuilder.Clean().WithoutDueTime(20).WithAccounting(20, "Skipped", "overlap").GetViolatedRules()
        );

    [Fact]
    public void Reports_a_skip_without_a_reason() =>
        Assert.Equal(
            ["identity"],
            EvidenceBuilder.Clean().WithoutDueTime(20).WithAccounting(20, "Skipped", "").GetViolatedRules()
        );

    [Fact]
    public void Ignores_due_times_while_a_request_is_unacknowledged() =>
        Assert.Empty(
            EvidenceBuilder.Clean().WithoutDueTime(20).Put(15, acknowledged: false).Put(25).GetViolatedRules()
        );

    [Fact]
    public void Ignores_due_times_from_before_the_job_was_deleted() =>
        Assert.Empty(
            EvidenceBuilder.Clean().WithoutDueTime(10).WithCall(CallKind.Delete, 12).Put(13).GetViolatedRules()
        );

    [Fact]
    public void Reports_a_job_that_vanished() =>
        Assert.Equal(["vanished"], EvidenceBuilder.Clean().WithAllJobsMissing().GetViolatedRules());

    [Fact]
    public void Does_not_report_a_deleted_job_as_vanished() =>
        Assert.Empty(EvidenceBuilder.Clean().WithAllJobsMissing().WithCall(CallKind.Delete, 34).GetViolatedRules());

    [Fact]
    public void Reports_an_execution_that_is_unfinished_after_the_run() =>
        Assert.Equal(["not final"], EvidenceBuilder.Clean().WithOpenExecution(30).GetViolatedRules());

    [Fact]
    public void Reports_an_execution_without_an_outcome_in_the_history() =>
        Assert.Equal(
            ["not final"],
            EvidenceBuilder.Clean().WithHistoryRecord(25, outcome: null, 25, to: null, suffix: "m1").GetViolatedRules()
        );

    [Fact]
    public void Reports_a_start_that_is_missing_from_the_history() =>
        Assert.Equal(["unrecorded"], EvidenceBuilder.Clean().WithoutHistoryRecord(20).GetViolatedRules());

    [Fact]
    public void Reports_a_record_that_was_lost_with_its_node() =>
        Assert.Equal(
            ["identity", "unrecorded"],
            EvidenceBuilder
                .Clean()
                .WithoutHistoryRecord(20)
                .WithAccounting(20, "Unknown")
                .WithNodeDeath(25)
                .GetViolatedRules()
        );

    [Fact]
    public void Reports_a_start_that_the_history_records_as_skipped() =>
        Assert.Equal(
            ["unrecorded"],
            EvidenceBuilder
                .Clean()
                .WithoutHistoryRecord(20)
                .WithHistoryRecord(20, "Skipped", from: null, 20)
                .GetViolatedRules()
        );

    [Fact]
    public void Reports_a_success_without_a_start_in_the_ledger() =>
        Assert.Equal(
            ["invented"],
            EvidenceBuilder
                .Clean()
                .WithoutDueTime(20)
                .WithHistoryRecord(20, "Succeeded", 20, 21)
                .WithAccounting(20, "Succeeded")
                .GetViolatedRules()
        );

    [Fact]
    public void Reports_a_success_without_an_end_in_the_ledger() =>
        Assert.Equal(
            ["invented"],
            EvidenceBuilder
                .Clean()
                .WithoutDueTime(20)
                .WithLedgerRun(20, 20, to: null)
                .WithHistoryRecord(20, "Succeeded", 20, 21)
                .WithAccounting(20, "Succeeded")
                .GetViolatedRules()
        );

    [Fact]
    public void Accepts_a_lost_attempt_that_never_started() =>
        Assert.Empty(
            EvidenceBuilder
                .Clean()
                .WithoutDueTime(20)
                .WithHistoryRecord(20, "Lost", from: null, 21)
                .WithAccounting(20, "Lost")
                .GetViolatedRules()
        );
}
