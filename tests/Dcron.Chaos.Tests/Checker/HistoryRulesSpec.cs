using Dcron.Chaos.Operation;

namespace Dcron.Chaos.Tests.Checker;

public sealed class HistoryRulesSpec
{
    [Fact]
    public void Reports_a_due_time_without_a_record() => Assert.Equal(["identity"], Story.Clean().Forget(20).Broken());

    [Theory]
    [InlineData("Unknown")]
    [InlineData("Pending")]
    [InlineData("Open")]
    [InlineData("Trimmed")]
    public void Reports_a_due_time_without_a_final_outcome(string outcome) => Assert.Equal(["identity"], Story.Clean().Forget(20).Accounted(20, outcome).Broken());

    [Fact]
    public void Accepts_a_skip_with_a_reason() => Assert.Empty(Story.Clean().Forget(20).Accounted(20, "Skipped", "overlap").Broken());

    [Fact]
    public void Reports_a_skip_without_a_reason() => Assert.Equal(["identity"], Story.Clean().Forget(20).Accounted(20, "Skipped", "").Broken());

    [Fact]
    public void Ignores_due_times_while_a_request_is_unacknowledged() =>
        Assert.Empty(Story.Clean().Forget(20).Put(15, acknowledged: false).Put(25).Broken());

    [Fact]
    public void Ignores_due_times_from_before_the_job_was_deleted() =>
        Assert.Empty(Story.Clean().Forget(10).Asked(CallKind.Delete, 12).Put(13).Broken());

    [Fact]
    public void Reports_a_job_that_vanished() => Assert.Equal(["vanished"], Story.Clean().Vanished().Broken());

    [Fact]
    public void Does_not_report_a_deleted_job_as_vanished() => Assert.Empty(Story.Clean().Vanished().Asked(CallKind.Delete, 34).Broken());

    [Fact]
    public void Reports_an_execution_that_is_unfinished_after_the_run() => Assert.Equal(["not final"], Story.Clean().StillOpen(30).Broken());

    [Fact]
    public void Reports_an_execution_without_an_outcome_in_the_history() => Assert.Equal(["not final"], Story.Clean().Recorded(25, outcome: null, 25, to: null, suffix: "m1").Broken());

    [Fact]
    public void Reports_a_start_that_is_missing_from_the_history() => Assert.Equal(["unrecorded"], Story.Clean().ForgetRecord(20).Broken());

    [Fact]
    public void Reports_a_record_that_was_lost_with_its_node() =>
        Assert.Equal(["identity", "unrecorded"], Story.Clean().ForgetRecord(20).Accounted(20, "Unknown").Died(25).Broken());

    [Fact]
    public void Reports_a_start_that_the_history_records_as_skipped() =>
        Assert.Equal(["unrecorded"], Story.Clean().ForgetRecord(20).Recorded(20, "Skipped", from: null, 20).Broken());

    [Fact]
    public void Reports_a_success_without_a_start_in_the_ledger() =>
        Assert.Equal(["invented"], Story.Clean().Forget(20).Recorded(20, "Succeeded", 20, 21).Accounted(20, "Succeeded").Broken());

    [Fact]
    public void Reports_a_success_without_an_end_in_the_ledger() =>
        Assert.Equal(["invented"], Story.Clean().Forget(20).Started(20, 20, to: null).Recorded(20, "Succeeded", 20, 21).Accounted(20, "Succeeded").Broken());

    [Fact]
    public void Accepts_a_lost_attempt_that_never_started() => Assert.Empty(Story.Clean().Forget(20).Recorded(20, "Lost", from: null, 21).Accounted(20, "Lost").Broken());
}
