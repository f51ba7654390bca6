using Dcron.Chaos.Operation;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Tests.Checker;

public sealed class ClientRulesSpec
{
    [Theory]
    [InlineData(nameof(CallKind.Pause))]
    [InlineData(nameof(CallKind.Delete))]
    public void Reports_a_start_after_an_acknowledged_pause_or_delete(string kind) =>
        Assert.Equal(["after reply"], Story.Clean().Asked(Enum.Parse<CallKind>(kind), 25).Broken());

    [Fact]
    public void Allows_starts_once_a_resume_was_requested() =>
        Assert.Empty(Story.Clean().Asked(CallKind.Pause, 22).Asked(CallKind.Resume, 25, acknowledged: false).Broken());

    [Fact]
    public void Allows_a_start_immediately_after_a_resume() =>
        Assert.Empty(Story.Clean().Forget(30).Asked(CallKind.Pause, 25).Asked(CallKind.Resume, 31).Ran(30, 30.98, 32).Broken());

    [Fact]
    public void Ignores_an_unacknowledged_pause() =>
        Assert.Empty(Story.Clean().Asked(CallKind.Pause, 25, acknowledged: false).Broken());

    [Fact]
    public void Allows_starts_on_nodes_that_the_response_listed_as_unreached() =>
        Assert.Empty(Story.Clean().Asked(CallKind.Pause, 25, unreached: "a").Broken());

    [Fact]
    public void Allows_an_attempt_that_the_executor_began_before_the_response() =>
        Assert.Empty(Story.Clean().Forget(30).Started(30, 30.5, 31).Recorded(30, "Succeeded", 30, 31).Accounted(30, "Succeeded").Asked(CallKind.Pause, 30.1).Broken());

    [Fact]
    public void Allows_manual_runs_during_a_pause() =>
        Assert.Empty(Story.Clean().Forget(30).Accounted(30, "Skipped").Asked(CallKind.Pause, 25).Ran(27, 27, 28, suffix: "m1").Broken());

    [Fact]
    public void Reports_a_start_of_the_old_definition_after_an_acknowledged_edit()
    {
        var story = Story.Clean();
        Assert.Equal(["after reply"], story.Put(25, edition: 2).Broken());
    }

    [Fact]
    public void Ignores_an_unacknowledged_edit_even_after_another_acknowledged_request() =>
        Assert.Empty(Story.Clean().Put(22, acknowledged: false, edition: 2).Asked(CallKind.Resume, 25).Broken());

    [Fact]
    public void Reports_an_acknowledged_run_that_is_missing_from_the_history() =>
        Assert.Equal(["run forgotten"], Story.Clean().Asked(CallKind.Run, 15, execution: Story.Id(15, "m1")).Broken());

    [Fact]
    public void Accepts_an_acknowledged_run_that_is_in_the_history() =>
        Assert.Empty(Story.Clean().Asked(CallKind.Run, 15, execution: Story.Id(15, "m1")).Ran(15, 15, 16, suffix: "m1").Broken());

    [Theory]
    [InlineData("t")]
    [InlineData(null)]
    public void Reports_a_start_after_an_acknowledged_group_pause(string? team) =>
        Assert.Equal(["after reply"], Story.Clean().Asked(Requests.Many(CallKind.PauseMany, 25, team)).Broken());

    [Fact]
    public void Allows_a_start_while_another_team_is_paused() => Assert.Empty(Story.Clean().Asked(Requests.Many(CallKind.PauseMany, 25, "u")).Broken());

    [Fact]
    public void Allows_starts_on_nodes_that_a_group_pause_did_not_reach() =>
        Assert.Empty(Story.Clean().Asked(Requests.Many(CallKind.PauseMany, 25, unreached: "a")).Broken());

    [Fact]
    public void Ignores_an_unacknowledged_group_pause() =>
        Assert.Empty(Story.Clean().Asked(Requests.Many(CallKind.PauseMany, 25, acknowledged: false)).Broken());

    [Fact]
    public void Allows_a_start_once_every_pause_is_lifted() =>
        Assert.Empty(Story.Clean().Asked(Requests.Many(CallKind.PauseMany, 22, "t")).Asked(Requests.Many(CallKind.PauseMany, 23))
            .Asked(Requests.Many(CallKind.ResumeMany, 24)).Asked(Requests.Many(CallKind.ResumeMany, 25, "t")).Broken());

    [Fact]
    public void Reports_a_start_while_one_of_two_pauses_remains() =>
        Assert.Equal(["after reply"], Story.Clean().Asked(Requests.Many(CallKind.PauseMany, 22, "t")).Asked(CallKind.Pause, 23).Asked(Requests.Many(CallKind.ResumeMany, 24, "t")).Broken());

    [Fact]
    public void Ignores_a_rejected_resume() =>
        Assert.Equal(["after reply"], Story.Clean().Asked(Requests.Many(CallKind.PauseMany, 22)).Asked(Requests.Refused(CallKind.Resume, 24)).Broken());

    [Fact]
    public void Allows_a_dependent_job_to_start_when_it_is_not_paused() =>
        Assert.Empty(Story.Clean(j => j with { HasFollowers = true }).Followed(new After("j")).Ran(10, 12, 13).Ran(20, 22, 23).Ran(30, 32, 33).Broken());

    [Fact]
    public void Reports_a_dependent_job_that_started_while_paused() =>
        Assert.Equal(["after reply"], Story.Clean().Followed(new After("j")).Ran(10, 12, 13).Ran(20, 22, 23).Ran(30, 32, 33).Asked(CallKind.Pause, 31).Broken());

    [Fact]
    public void Reports_a_retry_of_a_killed_execution() =>
        Assert.Equal(["after reply"], Killed().Ran(20, 25, 26, node: "b", attempt: 2).Broken());

    [Fact]
    public void Accepts_a_killed_execution_that_is_not_retried() => Assert.Empty(Killed().Broken());

    [Fact]
    public void Allows_a_start_after_a_kill_on_nodes_that_the_response_listed() =>
        Assert.Empty(Story.Clean().Forget(20).Ran(20, 23, 24).Asked(Requests.Kill(20, 22, "a")).Broken());

    [Fact]
    public void Reports_two_runs_for_one_idempotency_key() =>
        Assert.Equal(["run doubled"], Story.Clean().Asked(Requests.Run("m1", 15, "k")).Ran(15, 15, 16, suffix: "m1").Asked(Requests.Run("m2", 16, "k")).Ran(16, 16, 17, suffix: "m2").Broken());

    [Fact]
    public void Reports_a_duplicate_run_caused_by_retrying_an_unacknowledged_request() =>
        Assert.Equal(["run doubled"], Story.Clean().Asked(Requests.Run("m1", 14, "k", answered: false)).Ran(14, 14, 15, suffix: "m1").Asked(Requests.Run("m2", 16, "k")).Ran(16, 16, 17, suffix: "m2").Broken());

    [Fact]
    public void Accepts_one_run_for_repeated_requests_with_the_same_key() =>
        Assert.Empty(Story.Clean().Asked(Requests.Run("m1", 15, "k", answered: false)).Asked(Requests.Run("m1", 15, "k")).Ran(15, 15, 16, suffix: "m1").Broken());

    [Fact]
    public void Allows_a_backfill_of_a_skipped_due_time() =>
        Assert.Empty(Story.Clean().Forget(20).Ran(20, 27, 28, suffix: "b1", trigger: "backfill").Accounted(20, "Succeeded").Broken());

    [Fact]
    public void Reports_a_backfill_of_a_due_time_that_already_ran() =>
        Assert.Equal(["backfill"], Story.Clean().Ran(20, 27, 28, suffix: "b1", trigger: "backfill").Broken());

    private static Story Killed() => Story.Clean(j => j with { Attempts = 2 }).Forget(20).Ran(20, 20, 21, outcome: "Failed").Asked(Requests.Kill(20, 22));
}
