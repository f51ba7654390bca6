using Dcron.Chaos.Operation;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Tests.Checker;

public sealed class ClientRulesSpec
{
    [Theory]
    [InlineData(nameof(CallKind.Pause))]
    [InlineData(nameof(CallKind.Delete))]
    public void Reports_a_start_after_an_acknowledged_pause_or_delete(string kind) =>
        Assert.Equal(
            ["after reply"],
            EvidenceBuilder.Clean().WithCall(Enum.Parse<CallKind>(kind), 25).GetViolatedRules()
        );

    [Fact]
    public void Allows_starts_once_a_resume_was_requested() =>
        Assert.Empty(
            EvidenceBuilder
                .Clean()
                .WithCall(CallKind.Pause, 22)
                .WithCall(CallKind.Resume, 25, acknowledged: false)
                .GetViolatedRules()
        );

    [Fact]
    public void Allows_a_start_immediately_after_a_resume() =>
        Assert.Empty(
            EvidenceBuilder
                .Clean()
                .WithoutDueTime(30)
                .WithCall(CallKind.Pause, 25)
                .WithCall(CallKind.Resume, 31)
                .WithRun(30, 30.98, 32)
                .GetViolatedRules()
        );

    [Fact]
    public void Ignores_an_unacknowledged_pause() =>
        Assert.Empty(EvidenceBuilder.Clean().WithCall(CallKind.Pause, 25, acknowledged: false).GetViolatedRules());

    [Fact]
    public void Allows_starts_on_nodes_that_the_response_listed_as_unreached() =>
        Assert.Empty(EvidenceBuilder.Clean().WithCall(CallKind.Pause, 25, unreached: "a").GetViolatedRules());

    [Fact]
    public void Allows_an_attempt_that_the_executor_began_before_the_response() =>
        Assert.Empty(
            EvidenceBuilder
                .Clean()
                .WithoutDueTime(30)
                .WithLedgerRun(30, 30.5, 31)
                .WithHistoryRecord(30, "Succeeded", 30, 31)
                .WithAccounting(30, "Succeeded")
                .WithCall(CallKind.Pause, 30.1)
                .GetViolatedRules()
        );

    [Fact]
    public void Allows_manual_runs_during_a_pause() =>
        Assert.Empty(
            EvidenceBuilder
                .Clean()
                .WithoutDueTime(30)
                .WithAccounting(30, "Skipped")
                .WithCall(CallKind.Pause, 25)
                .WithRun(27, 27, 28, suffix: "m1")
                .GetViolatedRules()
        );

    [Fact]
    public void Reports_a_violation_if_a_run_uses_the_old_job_definition_after_an_acknowledged_edit()
    {
        var story = EvidenceBuilder.Clean();
        Assert.Equal(["after reply"], story.Put(25, edition: 2).GetViolatedRules());
    }

    [Fact]
    public void Ignores_an_unacknowledged_edit_even_after_another_acknowledged_request() =>
        Assert.Empty(
            EvidenceBuilder
                .Clean()
                .Put(22, acknowledged: false, edition: 2)
                .WithCall(CallKind.Resume, 25)
                .GetViolatedRules()
        );

    [Fact]
    public void Reports_an_acknowledged_run_that_is_missing_from_the_history() =>
        Assert.Equal(
            ["run forgotten"],
            EvidenceBuilder
                .Clean()
                .WithCall(CallKind.Run, 15, execution: EvidenceBuilder.Id(15, "m1"))
                .GetViolatedRules()
        );

    [Fact]
    public void Accepts_an_acknowledged_run_that_is_in_the_history() =>
        Assert.Empty(
            EvidenceBuilder
                .Clean()
                .WithCall(CallKind.Run, 15, execution: EvidenceBuilder.Id(15, "m1"))
                .WithRun(15, 15, 16, suffix: "m1")
                .GetViolatedRules()
        );

    [Theory]
    [InlineData("t")]
    [InlineData(null)]
    public void Reports_a_start_after_an_acknowledged_group_pause(string? team) =>
        Assert.Equal(
            ["after reply"],
            EvidenceBuilder.Clean().WithCall(Requests.ForJobGroup(CallKind.PauseMany, 25, team)).GetViolatedRules()
        );

    [Fact]
    public void Allows_a_start_while_another_team_is_paused() =>
        Assert.Empty(
            EvidenceBuilder.Clean().WithCall(Requests.ForJobGroup(CallKind.PauseMany, 25, "u")).GetViolatedRules()
        );

    [Fact]
    public void Allows_starts_on_nodes_that_a_group_pause_did_not_reach() =>
        Assert.Empty(
            EvidenceBuilder
                .Clean()
                .WithCall(Requests.ForJobGroup(CallKind.PauseMany, 25, unreached: "a"))
                .GetViolatedRules()
        );

    [Fact]
    public void Ignores_an_unacknowledged_group_pause() =>
        Assert.Empty(
            EvidenceBuilder
                .Clean()
                .WithCall(Requests.ForJobGroup(CallKind.PauseMany, 25, acknowledged: false))
                .GetViolatedRules()
        );

    [Fact]
    public void Allows_a_start_once_every_pause_is_lifted() =>
        Assert.Empty(
            EvidenceBuilder
                .Clean()
                .WithCall(Requests.ForJobGroup(CallKind.PauseMany, 22, "t"))
                .WithCall(Requests.ForJobGroup(CallKind.PauseMany, 23))
                .WithCall(Requests.ForJobGroup(CallKind.ResumeMany, 24))
                .WithCall(Requests.ForJobGroup(CallKind.ResumeMany, 25, "t"))
                .GetViolatedRules()
        );

    [Fact]
    public void Reports_a_start_while_one_of_two_pauses_remains() =>
        Assert.Equal(
            ["after reply"],
            EvidenceBuilder
                .Clean()
                .WithCall(Requests.ForJobGroup(CallKind.PauseMany, 22, "t"))
                .WithCall(CallKind.Pause, 23)
                .WithCall(Requests.ForJobGroup(CallKind.ResumeMany, 24, "t"))
                .GetViolatedRules()
        );

    [Fact]
    public void Ignores_a_rejected_resume() =>
        Assert.Equal(
            ["after reply"],
            EvidenceBuilder
                .Clean()
                .WithCall(Requests.ForJobGroup(CallKind.PauseMany, 22))
                .WithCall(Requests.Refused(CallKind.Resume, 24))
                .GetViolatedRules()
        );

    [Fact]
    public void Allows_a_dependent_job_to_start_when_it_is_not_paused() =>
        Assert.Empty(
            EvidenceBuilder
                .Clean(j => j with { HasDependents = true })
                .WithDependentJob(new After("j"))
                .WithRun(10, 12, 13)
                .WithRun(20, 22, 23)
                .WithRun(30, 32, 33)
                .GetViolatedRules()
        );

    [Fact]
    public void Reports_a_dependent_job_that_started_while_paused() =>
        Assert.Equal(
            ["after reply"],
            EvidenceBuilder
                .Clean()
                .WithDependentJob(new After("j"))
                .WithRun(10, 12, 13)
                .WithRun(20, 22, 23)
                .WithRun(30, 32, 33)
                .WithCall(CallKind.Pause, 31)
                .GetViolatedRules()
        );

    [Fact]
    public void Reports_a_retry_of_a_killed_execution() =>
        Assert.Equal(["after reply"], KilledExecution().WithRun(20, 25, 26, node: "b", attempt: 2).GetViolatedRules());

    [Fact]
    public void Accepts_a_killed_execution_that_is_not_retried() => Assert.Empty(KilledExecution().GetViolatedRules());

    [Fact]
    public void Allows_a_start_after_a_kill_on_nodes_that_the_response_listed() =>
        Assert.Empty(
            EvidenceBuilder
                .Clean()
                .WithoutDueTime(20)
                .WithRun(20, 23, 24)
                .WithCall(Requests.Kill(20, 22, "a"))
                .GetViolatedRules()
        );

    [Fact]
    public void Reports_two_runs_for_one_idempotency_key() =>
        Assert.Equal(
            ["run doubled"],
            EvidenceBuilder
                .Clean()
                .WithCall(Requests.Run("m1", 15, "k"))
                .WithRun(15, 15, 16, suffix: "m1")
                .WithCall(Requests.Run("m2", 16, "k"))
                .WithRun(16, 16, 17, suffix: "m2")
                .GetViolatedRules()
        );

    [Fact]
    public void Reports_a_duplicate_run_caused_by_retrying_an_unacknowledged_request() =>
        Assert.Equal(
            ["run doubled"],
            EvidenceBuilder
                .Clean()
                .WithCall(Requests.Run("m1", 14, "k", answered: false))
                .WithRun(14, 14, 15, suffix: "m1")
                .WithCall(Requests.Run("m2", 16, "k"))
                .WithRun(16, 16, 17, suffix: "m2")
                .GetViolatedRules()
        );

    [Fact]
    public void Accepts_one_run_for_repeated_requests_with_the_same_key() =>
        Assert.Empty(
            EvidenceBuilder
                .Clean()
                .WithCall(Requests.Run("m1", 15, "k", answered: false))
                .WithCall(Requests.Run("m1", 15, "k"))
                .WithRun(15, 15, 16, suffix: "m1")
                .GetViolatedRules()
        );

    [Fact]
    public void Allows_a_backfill_of_a_skipped_due_time() =>
        Assert.Empty(
            EvidenceBuilder
                .Clean()
                .WithoutDueTime(20)
                .WithRun(20, 27, 28, suffix: "b1", trigger: "backfill")
                .WithAccounting(20, "Succeeded")
                .GetViolatedRules()
        );

    [Fact]
    public void Reports_a_backfill_of_a_due_time_that_already_ran() =>
        Assert.Equal(
            ["backfill"],
            EvidenceBuilder.Clean().WithRun(20, 27, 28, suffix: "b1", trigger: "backfill").GetViolatedRules()
        );

    private static EvidenceBuilder KilledExecution() =>
        EvidenceBuilder
            .Clean(j => j with { Attempts = 2 })
            .WithoutDueTime(20)
            .WithRun(20, 20, 21, outcome: "Failed")
            .WithCall(Requests.Kill(20, 22));
}
