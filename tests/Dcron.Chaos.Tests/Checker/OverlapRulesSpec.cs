using Dcron.Chaos.Operation;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Tests.Checker;

public sealed class OverlapRulesSpec
{
    [Theory]
    [InlineData("skip")]
    [InlineData("queue")]
    [InlineData("replace")]
    public void Reports_an_overlap_that_the_policy_forbids(string policy) =>
        Assert.Equal(["overlap"], WithOverlapPolicy(policy).WithoutDueTime(10).WithRun(10, 10, 21).GetViolatedRules());

    [Fact]
    public void Accepts_an_overlap_that_the_policy_allows() =>
        Assert.Empty(EvidenceBuilder.Clean().WithoutDueTime(10).WithRun(10, 10, 21).GetViolatedRules());

    [Fact]
    public void Allows_overlap_with_an_execution_whose_node_has_died() =>
        Assert.Empty(
            WithOverlapPolicy("skip").WithoutDueTime(10).WithRun(10, 10, 21).WithNodeDeath(15).GetViolatedRules()
        );

    [Fact]
    public void Allows_overlap_with_a_lost_execution() =>
        Assert.Empty(
            WithOverlapPolicy("skip")
                .WithoutDueTime(10)
                .WithLedgerRun(10, 10, 25)
                .WithHistoryRecord(10, "Lost", 10, 18)
                .WithAccounting(10, "Lost")
                .GetViolatedRules()
        );

    [Fact]
    public void Allows_a_recreated_job_to_overlap_a_run_of_the_deleted_job() =>
        Assert.Empty(
            WithOverlapPolicy("skip")
                .WithoutDueTime(10)
                .WithRun(10, 10, 21)
                .WithCall(CallKind.Delete, 11)
                .Put(12)
                .GetViolatedRules()
        );

    [Fact]
    public void Allows_a_queued_execution_to_start_after_the_previous_one_ends() =>
        Assert.Empty(
            WithOverlapPolicy("queue")
                .WithoutDueTime(10)
                .WithoutDueTime(20)
                .WithRun(10, 10, 24)
                .WithRun(20, 24.2, 26)
                .GetViolatedRules()
        );

    [Fact]
    public void Reports_a_due_time_that_was_skipped_instead_of_queued() =>
        Assert.Equal(
            ["queue"],
            WithOverlapPolicy("queue")
                .WithoutDueTime(20)
                .WithAccounting(20, "Skipped", "overlap: j.20261124T080010Z was still open")
                .GetViolatedRules()
        );

    [Fact]
    public void Allows_a_skip_when_the_queue_is_full() =>
        Assert.Empty(
            WithOverlapPolicy("queue")
                .WithoutDueTime(20)
                .WithAccounting(20, "Skipped", "overlap: 100 executions of the job are open, and no more may wait")
                .GetViolatedRules()
        );

    [Fact]
    public void Reports_a_queued_due_time_without_a_record() =>
        Assert.Equal(["identity"], WithOverlapPolicy("queue").WithoutDueTime(20).GetViolatedRules());

    [Fact]
    public void Allows_an_execution_to_replace_a_cancelled_one() =>
        Assert.Empty(
            WithOverlapPolicy("replace")
                .WithoutDueTime(10)
                .WithLedgerRun(10, 10, to: null)
                .WithHistoryRecord(10, "Cancelled", 10, 20.1)
                .WithAccounting(10, "Cancelled")
                .WithoutDueTime(20)
                .WithRun(20, 20.2, 22)
                .GetViolatedRules()
        );

    [Fact]
    public void Reports_a_replaced_execution_that_kept_running() =>
        Assert.Equal(
            ["not ended", "overlap"],
            WithOverlapPolicy("replace")
                .WithoutDueTime(10)
                .WithLedgerRun(10, 10, 21)
                .WithHistoryRecord(10, "Cancelled", 10, 20.1)
                .WithAccounting(10, "Cancelled")
                .WithoutDueTime(20)
                .WithRun(20, 20.2, 22)
                .GetViolatedRules()
        );

    [Fact]
    public void Reports_a_killed_execution_that_kept_running() =>
        Assert.Equal(
            ["not ended"],
            EvidenceBuilder
                .Clean()
                .WithoutDueTime(10)
                .WithLedgerRun(10, 10, 15)
                .WithHistoryRecord(10, "Cancelled", 10, 12)
                .WithAccounting(10, "Cancelled")
                .GetViolatedRules()
        );

    [Fact]
    public void Allows_a_forced_run_to_overlap() =>
        Assert.Empty(
            WithOverlapPolicy("skip")
                .WithCall(CreateRunCall("k", forced: true, EvidenceBuilder.Id(21, "m1")))
                .WithRun(21, 21, 31, suffix: "m1")
                .GetViolatedRules()
        );

    [Fact]
    public void Reports_an_unforced_manual_run_that_overlaps() =>
        Assert.Equal(
            ["overlap"],
            WithOverlapPolicy("skip")
                .WithCall(CreateRunCall("k", forced: false, EvidenceBuilder.Id(21, "m1")))
                .WithRun(21, 21, 31, suffix: "m1")
                .GetViolatedRules()
        );

    [Fact]
    public void Reports_an_exceeded_concurrency_limit() =>
        Assert.Equal(
            ["limit"],
            WithLimit(1)
                .WithRun(21, 21, 23, suffix: "m1")
                .WithCall(CreateRunCall("k", forced: false, EvidenceBuilder.Id(21, "m1")))
                .GetViolatedRules()
        );

    [Fact]
    public void Allows_runs_up_to_the_concurrency_limit() =>
        Assert.Empty(
            WithLimit(2)
                .WithRun(21, 21, 23, suffix: "m1")
                .WithCall(CreateRunCall("k", forced: false, EvidenceBuilder.Id(21, "m1")))
                .GetViolatedRules()
        );

    [Fact]
    public void Does_not_count_runs_on_a_dead_node_against_a_limit() =>
        Assert.Empty(
            WithLimit(1)
                .WithoutDueTime(20)
                .WithRun(20, 20, 25)
                .WithNodeDeath(20.5)
                .WithRun(21, 21, 23, node: "b", suffix: "m1")
                .WithCall(CreateRunCall("k", forced: false, EvidenceBuilder.Id(21, "m1")))
                .GetViolatedRules()
        );

    private static EvidenceBuilder WithOverlapPolicy(string policy) =>
        EvidenceBuilder.Clean(j => j with { Overlap = policy });

    private static EvidenceBuilder WithLimit(int most) =>
        EvidenceBuilder.Clean(j => j with { Pool = new Pool("p", most) });

    private static ClientCall CreateRunCall(string key, bool forced, string execution) =>
        new(CallKind.Run, "j", EvidenceBuilder.At(20.5), EvidenceBuilder.At(20.7), Acknowledged: true)
        {
            Key = key,
            Forced = forced,
            Execution = execution,
        };
}
