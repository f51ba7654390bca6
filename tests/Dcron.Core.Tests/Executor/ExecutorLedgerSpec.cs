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
        Assert.True(ledger.Arm(At(5)));
        Assert.False(ledger.Arm(At(5)));

        Assert.Null(ledger.TakeNext(Noon.AddSeconds(4.999)));
        Assert.Equal(At(5).Id, ledger.TakeNext(Noon.AddSeconds(5))?.Attempt.Id);
        Assert.Null(ledger.TakeNext(Noon.AddSeconds(6)));
        Assert.False(ledger.Arm(At(5)));
        Assert.Equal((0, 1), (ledger.Armed, ledger.Running));
    }

    [Fact]
    public void Does_not_rearm_a_finished_attempt_until_scheduler_and_history_acknowledge()
    {
        Run(At(5));
        ledger.AcknowledgedByScheduler(At(5).Id);
        Assert.False(ledger.Arm(At(5)));
        Assert.Empty(ledger.Unacknowledged(DateTimeOffset.MaxValue));
        Assert.False(ledger.IsQuiet);

        ledger.AcknowledgedByHistory(At(5).Id);
        Assert.Empty(ledger.Entries());
        Assert.True(ledger.IsQuiet);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void Only_a_supervised_attempt_is_reported_as_adopted_and_holds_a_slot(bool supervised, int slots)
    {
        ledger.Adopt(At(5) with { Work = new ShellWork { Command = "backup" } }, Noon, supervised);

        Assert.Equal((supervised, slots), (Assert.Single(ledger.Entries()).Adopted, ledger.SlotsInUse));
        ledger.Finish(At(5).Id, new AttemptResult(Outcome.Succeeded, 0, "", Noon, Noon));
        Assert.Equal(0, ledger.SlotsInUse);
    }

    [Fact]
    public void Resends_results_that_the_scheduler_has_not_acknowledged()
    {
        Run(At(5));
        ledger.AcknowledgedByHistory(At(5).Id);

        Assert.Equal(At(5).Id, Assert.Single(ledger.Unacknowledged(DateTimeOffset.MaxValue)).Attempt);
    }

    [Fact]
    public void Keeps_a_running_attempt_despite_acknowledgements()
    {
        ledger.Arm(At(5));
        ledger.TakeNext(Noon.AddSeconds(5));
        ledger.AcknowledgedByScheduler(At(5).Id);
        ledger.AcknowledgedByHistory(At(5).Id);

        Assert.True(ledger.IsRunning(At(5).Id));
    }

    [Fact]
    public void Starts_attempts_by_start_time_and_then_in_arming_order()
    {
        foreach (var seconds in (int[])[7, 5, 9]) ledger.Arm(At(seconds));
        ledger.Arm(At(5, "k"));

        Assert.Equal(Noon.AddSeconds(5), ledger.NextStart);
        var started = new List<string>();
        while (ledger.TakeNext(Noon.AddSeconds(8))?.Attempt is { } attempt) started.Add(attempt.Id.ToString());
        Assert.Equal([At(5).Id.ToString(), At(5, "k").Id.ToString(), At(7).Id.ToString()], started);
        Assert.Equal(Noon.AddSeconds(9), ledger.NextStart);
    }

    [Fact]
    public void Disarms_unstarted_and_unknown_attempts()
    {
        ledger.Arm(At(5));

        Assert.Equal(new Report.Disarmed(At(5).Id, 3), ledger.Disarm(At(5).Id, 3));
        Assert.Equal(new Report.Disarmed(At(6).Id, 4), ledger.Disarm(At(6).Id, 4));
        Assert.Null(ledger.TakeNext(Noon.AddSeconds(60)));
        Assert.Equal(0, ledger.Armed);
    }

    [Fact]
    public void Refuses_to_disarm_running_or_finished_attempts()
    {
        ledger.Arm(At(5));
        ledger.TakeNext(Noon.AddSeconds(5));
        Assert.Equal(new Report.DisarmRefused(At(5).Id), ledger.Disarm(At(5).Id, 1));

        Run(At(6));
        Assert.Equal(new Report.DisarmRefused(At(6).Id), ledger.Disarm(At(6).Id, 1));
    }

    [Fact]
    public void A_rearmed_attempt_starts_only_once()
    {
        ledger.Arm(At(5));
        ledger.Disarm(At(5).Id, 1);
        Assert.True(ledger.Arm(At(5)));

        Assert.NotNull(ledger.TakeNext(Noon.AddSeconds(5)));
        Assert.Null(ledger.TakeNext(Noon.AddSeconds(5)));
    }

    [Fact]
    public void A_rearmed_attempt_uses_its_new_start_time()
    {
        ledger.Arm(At(5));
        ledger.Disarm(At(5).Id, 1);
        ledger.Arm(At(5) with { StartAt = Noon.AddSeconds(8) });

        Assert.Null(ledger.TakeNext(Noon.AddSeconds(7)));
        Assert.NotNull(ledger.TakeNext(Noon.AddSeconds(8)));
    }

    [Fact]
    public void Rejects_a_term_lower_than_the_highest_seen()
    {
        Assert.True(ledger.Accept(3));
        Assert.True(ledger.Accept(3));
        Assert.False(ledger.Accept(2));
        Assert.True(ledger.Accept(4));
        Assert.Equal(4, ledger.Term);
    }

    [Fact]
    public void Lists_every_attempt_with_its_phase()
    {
        ledger.Arm(At(9));
        Run(At(5));
        ledger.Arm(At(6));
        ledger.TakeNext(Noon.AddSeconds(6));

        Assert.Equal(
            [(At(5).Id, LedgerPhase.Finished), (At(6).Id, LedgerPhase.Running), (At(9).Id, LedgerPhase.Armed)],
            ledger.Entries().OrderBy(e => e.Id.Execution.Due).Select(e => (e.Id, e.Phase)));
        Assert.Equal(1, ledger.Waiting(Noon.AddSeconds(10)));
    }

    private void Run(ArmedAttempt attempt)
    {
        ledger.Arm(attempt);
        ledger.TakeNext(attempt.StartAt);
        ledger.Finish(attempt.Id, new AttemptResult(Outcome.Succeeded, 0, "", attempt.StartAt, attempt.StartAt));
    }

    private static ArmedAttempt At(int seconds, string job = "j") => new(
        new AttemptId(ExecutionId.Scheduled(JobId.Of(job), Noon.AddSeconds(seconds)), "a", 1),
        Noon.AddSeconds(seconds), Trigger.Schedule, 1, new NoopWork(), null, TimeSpan.Zero, HistoryPolicy.Default);
}
