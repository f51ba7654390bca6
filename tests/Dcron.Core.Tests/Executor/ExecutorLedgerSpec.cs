using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Primitives;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Executor;

public sealed class ExecutorLedgerSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 3, 2, 12, 0, 0, TimeSpan.Zero);

    private readonly ExecutorLedger ledger = new();

    [Fact]
    public void Starts_nothing_before_its_time_and_each_attempt_once()
    {
        Assert.True(ledger.Arm(AttemptAt(5)));
        Assert.False(ledger.Arm(AttemptAt(5)));

        Assert.Null(ledger.StartNextDue(Noon.AddSeconds(4.999)));
        Assert.Equal(AttemptAt(5).Id, ledger.StartNextDue(Noon.AddSeconds(5))?.Attempt.Id);
        Assert.Null(ledger.StartNextDue(Noon.AddSeconds(6)));
        Assert.False(ledger.Arm(AttemptAt(5)));
        Assert.Equal((0, 1), (ledger.ArmedCount, ledger.RunningCount));
    }

    [Fact]
    public void Does_not_rearm_a_finished_attempt_until_scheduler_and_history_acknowledge()
    {
        RunToCompletion(AttemptAt(5));
        ledger.RecordSchedulerAck(AttemptAt(5).Id);
        Assert.False(ledger.Arm(AttemptAt(5)));
        Assert.Empty(ledger.GetUnacknowledgedResults(DateTimeOffset.MaxValue));
        Assert.False(ledger.IsIdle);

        ledger.RecordHistoryAck(AttemptAt(5).Id);
        Assert.Empty(ledger.GetEntries());
        Assert.True(ledger.IsIdle);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void An_attempt_counts_as_adopted_and_holds_a_slot_only_if_its_command_is_supervised(
        bool supervised,
        int slots
    )
    {
        ledger.Adopt(AttemptAt(5) with { Work = new ShellWork { Command = "backup" } }, Noon, supervised);

        Assert.Equal((supervised, slots), (Assert.Single(ledger.GetEntries()).Adopted, ledger.SlotsInUse));
        ledger.RecordResult(AttemptAt(5).Id, new AttemptResult(Outcome.Succeeded, 0, "", Noon, Noon));
        Assert.Equal(0, ledger.SlotsInUse);
    }

    [Fact]
    public void Resends_results_that_the_scheduler_has_not_acknowledged()
    {
        RunToCompletion(AttemptAt(5));
        ledger.RecordHistoryAck(AttemptAt(5).Id);

        Assert.Equal(AttemptAt(5).Id, Assert.Single(ledger.GetUnacknowledgedResults(DateTimeOffset.MaxValue)).Attempt);
    }

    [Fact]
    public void Keeps_a_running_attempt_despite_acknowledgements()
    {
        ledger.Arm(AttemptAt(5));
        ledger.StartNextDue(Noon.AddSeconds(5));
        ledger.RecordSchedulerAck(AttemptAt(5).Id);
        ledger.RecordHistoryAck(AttemptAt(5).Id);

        Assert.True(ledger.IsRunning(AttemptAt(5).Id));
    }

    [Fact]
    public void Starts_attempts_by_start_time_and_then_in_arming_order()
    {
        foreach (var seconds in (int[])[7, 5, 9])
            ledger.Arm(AttemptAt(seconds));
        ledger.Arm(AttemptAt(5, "k"));

        Assert.Equal(Noon.AddSeconds(5), ledger.NextStartAt);
        var started = new List<string>();
        while (ledger.StartNextDue(Noon.AddSeconds(8))?.Attempt is { } attempt)
            started.Add(attempt.Id.ToString());
        Assert.Equal(
            [AttemptAt(5).Id.ToString(), AttemptAt(5, "k").Id.ToString(), AttemptAt(7).Id.ToString()],
            started
        );
        Assert.Equal(Noon.AddSeconds(9), ledger.NextStartAt);
    }

    [Fact]
    public void Disarms_unstarted_and_unknown_attempts()
    {
        ledger.Arm(AttemptAt(5));

        Assert.Equal(new Report.Disarmed(AttemptAt(5).Id, 3), ledger.Disarm(AttemptAt(5).Id, 3));
        Assert.Equal(new Report.Disarmed(AttemptAt(6).Id, 4), ledger.Disarm(AttemptAt(6).Id, 4));
        Assert.Null(ledger.StartNextDue(Noon.AddSeconds(60)));
        Assert.Equal(0, ledger.ArmedCount);
    }

    [Fact]
    public void Refuses_to_disarm_running_or_finished_attempts()
    {
        ledger.Arm(AttemptAt(5));
        ledger.StartNextDue(Noon.AddSeconds(5));
        Assert.Equal(new Report.DisarmRefused(AttemptAt(5).Id), ledger.Disarm(AttemptAt(5).Id, 1));

        RunToCompletion(AttemptAt(6));
        Assert.Equal(new Report.DisarmRefused(AttemptAt(6).Id), ledger.Disarm(AttemptAt(6).Id, 1));
    }

    [Fact]
    public void A_rearmed_attempt_starts_only_once()
    {
        ledger.Arm(AttemptAt(5));
        ledger.Disarm(AttemptAt(5).Id, 1);
        Assert.True(ledger.Arm(AttemptAt(5)));

        Assert.NotNull(ledger.StartNextDue(Noon.AddSeconds(5)));
        Assert.Null(ledger.StartNextDue(Noon.AddSeconds(5)));
    }

    [Fact]
    public void A_rearmed_attempt_uses_its_new_start_time()
    {
        ledger.Arm(AttemptAt(5));
        ledger.Disarm(AttemptAt(5).Id, 1);
        ledger.Arm(AttemptAt(5) with { StartAt = Noon.AddSeconds(8) });

        Assert.Null(ledger.StartNextDue(Noon.AddSeconds(7)));
        Assert.NotNull(ledger.StartNextDue(Noon.AddSeconds(8)));
    }

    [Fact]
    public void Rejects_a_term_lower_than_the_highest_seen()
    {
        Assert.True(ledger.TryAcceptTerm(3));
        Assert.True(ledger.TryAcceptTerm(3));
        Assert.False(ledger.TryAcceptTerm(2));
        Assert.Equal((3, 0), (ledger.Term, ledger.PreviousTerm));
        Assert.True(ledger.TryAcceptTerm(4));
        Assert.Equal((4, 3), (ledger.Term, ledger.PreviousTerm));
    }

    [Fact]
    public void Lists_every_attempt_with_its_phase()
    {
        ledger.Arm(AttemptAt(9));
        RunToCompletion(AttemptAt(5));
        ledger.Arm(AttemptAt(6));
        ledger.StartNextDue(Noon.AddSeconds(6));

        Assert.Equal(
            [
                (AttemptAt(5).Id, LedgerPhase.Finished),
                (AttemptAt(6).Id, LedgerPhase.Running),
                (AttemptAt(9).Id, LedgerPhase.Armed),
            ],
            ledger.GetEntries().OrderBy(e => e.Id.Execution.Due).Select(e => (e.Id, e.Phase))
        );
        Assert.Equal(1, ledger.CountWaitingAttempts(Noon.AddSeconds(10)));
    }

    private void RunToCompletion(ArmedAttempt attempt)
    {
        ledger.Arm(attempt);
        ledger.StartNextDue(attempt.StartAt);
        ledger.RecordResult(attempt.Id, new AttemptResult(Outcome.Succeeded, 0, "", attempt.StartAt, attempt.StartAt));
    }

    private static ArmedAttempt AttemptAt(int seconds, string job = "j") =>
        new(
            new AttemptId(ExecutionId.Scheduled(JobId.Parse(job), Noon.AddSeconds(seconds)), "a", 1),
            Noon.AddSeconds(seconds),
            Trigger.Schedule,
            1,
            new NoopWork(),
            null,
            TimeSpan.Zero,
            HistoryPolicy.Default
        );
}
