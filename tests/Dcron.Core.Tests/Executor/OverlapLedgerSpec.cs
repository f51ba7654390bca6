using CsCheck;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Primitives;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Executor;

/// <summary>How the executor applies overlap policies at the start times of its armed attempts.</summary>
public sealed class OverlapLedgerSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 3, 2, 12, 0, 0, TimeSpan.Zero);

    private readonly ExecutorLedger ledger = new();

    [Fact]
    public void Skips_an_overlapping_attempt_and_names_the_running_execution()
    {
        Arm(AttemptAt(5, OverlapPolicy.Skip), AttemptAt(10, OverlapPolicy.Skip));
        Assert.Equal([5], StartDueAttempts(5));

        var skipped = Assert.Single(ledger.ApplyOverlapPolicies(Second(10)));
        Assert.Equal(
            (AttemptAt(10).Id, Outcome.Skipped, "overlap: j.20260302T120005Z was still open"),
            (skipped.Attempt.Id, skipped.Outcome, skipped.Reason)
        );
        Assert.Empty(StartDueAttempts(11));
    }

    [Fact]
    public void Starts_an_attempt_if_the_previous_one_has_finished()
    {
        Arm(AttemptAt(5, OverlapPolicy.Skip), AttemptAt(10, OverlapPolicy.Skip));
        StartDueAttempts(5);
        Finish(5, Outcome.Succeeded);

        Assert.Equal(Second(10), ledger.NextOverlapDecisionAt);
        Assert.Equal([10], StartDueAttempts(10));
    }

    [Fact]
    public void The_lateness_of_a_queued_attempt_is_measured_from_when_it_leaves_the_queue()
    {
        Arm(AttemptAt(5, OverlapPolicy.Queue), AttemptAt(10, OverlapPolicy.Queue));
        StartDueAttempts(5);
        StartDueAttempts(12);
        Finish(5, Outcome.Succeeded);
        ledger.ApplyOverlapPolicies(Second(20));

        var second = ledger.StartNextDue(Second(21))!.Value;
        Assert.Equal((Second(10), Second(20)), (second.Attempt.StartAt, second.Attempt.ExpectedStartAt));
    }

    [Fact]
    public void Runs_queued_attempts_one_at_a_time_in_due_time_order()
    {
        Arm(AttemptAt(15, OverlapPolicy.Queue), AttemptAt(5, OverlapPolicy.Queue), AttemptAt(10, OverlapPolicy.Queue));
        Assert.Equal([5], StartDueAttempts(5));
        Assert.Empty(StartDueAttempts(16));
        Assert.Equal((2, 2), (ledger.BlockedByOverlapCount, ledger.CountWaitingAttempts(Second(16))));

        Finish(5, Outcome.Succeeded);
        Assert.Equal([10], StartDueAttempts(16));
        Finish(10, Outcome.Cancelled);
        Assert.Equal([15], StartDueAttempts(16));
        Assert.Equal(0, ledger.BlockedByOverlapCount);
    }

    [Fact]
    public void Replace_cancels_the_running_attempt_and_waits_for_it_to_end()
    {
        Arm(AttemptAt(5, OverlapPolicy.Replace), AttemptAt(10, OverlapPolicy.Replace));
        StartDueAttempts(5);

        var replaced = Assert.Single(ledger.ApplyOverlapPolicies(Second(10)));
        Assert.Equal(
            (AttemptAt(5).Id, Outcome.Cancelled, "replaced by j.20260302T120010Z"),
            (replaced.Attempt.Id, replaced.Outcome, replaced.Reason)
        );
        Assert.Empty(StartDueAttempts(11));

        Finish(5, Outcome.Cancelled);
        Assert.Equal([10], StartDueAttempts(11));
    }

    [Fact]
    public void Replace_also_cancels_a_waiting_replacement()
    {
        Arm(
            AttemptAt(5, OverlapPolicy.Replace),
            AttemptAt(10, OverlapPolicy.Replace),
            AttemptAt(15, OverlapPolicy.Replace)
        );
        StartDueAttempts(5);
        ledger.ApplyOverlapPolicies(Second(10));

        Assert.Equal(AttemptAt(10).Id, Assert.Single(ledger.ApplyOverlapPolicies(Second(15))).Attempt.Id);
        Finish(10, Outcome.Cancelled);
        Finish(5, Outcome.Cancelled);
        Assert.Equal([15], StartDueAttempts(16));
    }

    [Theory]
    [InlineData(Outcome.Failed)]
    [InlineData(Outcome.TimedOut)]
    public void Waits_for_the_scheduler_to_acknowledge_a_retryable_failure(Outcome outcome)
    {
        Arm(AttemptAt(5, OverlapPolicy.Queue) with { RetryPossible = true }, AttemptAt(10, OverlapPolicy.Queue));
        StartDueAttempts(5);
        Finish(5, outcome);
        Assert.Empty(StartDueAttempts(10));

        ledger.RecordSchedulerAck(AttemptAt(5).Id);
        Assert.Equal([10], StartDueAttempts(10));
    }

    [Fact]
    public void A_retry_runs_before_a_queued_attempt_with_an_earlier_start_time()
    {
        Arm(AttemptAt(5, OverlapPolicy.Queue) with { RetryPossible = true }, AttemptAt(10, OverlapPolicy.Queue));
        StartDueAttempts(5);
        Finish(5, Outcome.Failed);
        Arm(Retry(5, 20, OverlapPolicy.Queue));
        ledger.RecordSchedulerAck(AttemptAt(5).Id);

        Assert.Empty(StartDueAttempts(15));
        Assert.Equal([5], StartDueAttempts(20));
        ledger.RecordResult(Retry(5, 20).Id, Result(Outcome.Succeeded));
        Assert.Equal([10], StartDueAttempts(21));
    }

    [Fact]
    public void Skips_new_attempts_while_a_retry_is_armed_but_never_the_retry()
    {
        Arm(AttemptAt(5, OverlapPolicy.Skip) with { RetryPossible = true });
        StartDueAttempts(5);
        Finish(5, Outcome.Failed);
        Arm(Retry(5, 20, OverlapPolicy.Skip), AttemptAt(10, OverlapPolicy.Skip), AttemptAt(19, OverlapPolicy.Skip));
        ledger.RecordSchedulerAck(AttemptAt(5).Id);

        Assert.Equal(
            [AttemptAt(10).Id, AttemptAt(19).Id],
            ledger.ApplyOverlapPolicies(Second(20)).Select(o => o.Attempt.Id)
        );
        Assert.Equal([5], StartDueAttempts(20));
    }

    [Fact]
    public void Replaces_a_retry_that_has_not_started()
    {
        Arm(AttemptAt(5, OverlapPolicy.Replace) with { RetryPossible = true }, AttemptAt(10, OverlapPolicy.Replace));
        StartDueAttempts(5);
        Finish(5, Outcome.Failed);
        Assert.Empty(ledger.ApplyOverlapPolicies(Second(10)));
        Arm(Retry(5, 20, OverlapPolicy.Replace));
        ledger.RecordSchedulerAck(AttemptAt(5).Id);

        Assert.Equal(Retry(5, 20).Id, Assert.Single(ledger.ApplyOverlapPolicies(Second(11))).Attempt.Id);
        ledger.RecordResult(Retry(5, 20).Id, Result(Outcome.Cancelled));
        Assert.Equal([10], StartDueAttempts(11));
    }

    [Fact]
    public void An_attempt_waiting_for_a_slot_counts_as_an_overlap()
    {
        Arm(AttemptAt(5, OverlapPolicy.Skip), AttemptAt(10, OverlapPolicy.Skip));

        Assert.Equal(AttemptAt(10).Id, Assert.Single(ledger.ApplyOverlapPolicies(Second(10))).Attempt.Id);
        ledger.RecordResult(AttemptAt(10).Id, Result(Outcome.Skipped));
        Assert.Equal([5], StartDueAttempts(10));
    }

    [Fact]
    public void A_forced_run_counts_as_an_overlap_for_later_attempts()
    {
        Arm(AttemptAt(5, OverlapPolicy.Skip), AttemptAt(7), AttemptAt(10, OverlapPolicy.Skip));
        Assert.Equal([5], StartDueAttempts(5));
        Assert.Equal([7], StartDueAttempts(7));
        Finish(5, Outcome.Succeeded);

        Assert.Equal(
            "overlap: j.20260302T120007Z was still open",
            Assert.Single(ledger.ApplyOverlapPolicies(Second(10))).Reason
        );
    }

    [Fact]
    public void Disarming_a_queued_attempt_lets_the_next_one_start()
    {
        Arm(AttemptAt(5, OverlapPolicy.Queue), AttemptAt(10, OverlapPolicy.Queue), AttemptAt(15, OverlapPolicy.Queue));
        StartDueAttempts(5);
        ledger.ApplyOverlapPolicies(Second(15));
        ledger.Disarm(AttemptAt(10).Id, 1);
        Finish(5, Outcome.Succeeded);

        Assert.Equal([15], StartDueAttempts(16));
    }

    [Fact]
    public void Does_not_affect_other_jobs_or_attempts_that_allow_overlap()
    {
        Arm(
            AttemptAt(5, OverlapPolicy.Skip),
            AttemptAt(10, OverlapPolicy.Skip, "k"),
            AttemptAt(10, OverlapPolicy.Allow)
        );
        StartDueAttempts(5);

        Assert.Empty(ledger.ApplyOverlapPolicies(Second(10)));
        Assert.Equal([10, 10], StartDueAttempts(10));
    }

    [Fact]
    public void Executions_never_overlap_and_all_finish_in_any_order_of_events() =>
        Gen.Select(
                Gen.Int[1, 3],
                Gen.Select(Gen.Int[0, 20], Gen.Bool).Array[1, 12],
                Gen.Select(Gen.Int[0, 4], Gen.Int[0, 20]).Array[0, 80]
            )
            .Seeded()
            .Sample((policy, armed, steps) => new LedgerRun((OverlapPolicy)policy, armed).RunSteps(steps));

    private void Arm(params ArmedAttempt[] attempts)
    {
        foreach (var attempt in attempts)
            Assert.True(ledger.Arm(attempt));
    }

    private int[] StartDueAttempts(int seconds)
    {
        ledger.ApplyOverlapPolicies(Second(seconds));
        var started = new List<int>();
        while (ledger.StartNextDue(Second(seconds))?.Attempt is { } attempt)
            started.Add((int)(attempt.Id.Execution.Due - Noon).TotalSeconds);
        return [.. started];
    }

    private void Finish(int seconds, Outcome outcome) => ledger.RecordResult(AttemptAt(seconds).Id, Result(outcome));

    private static AttemptResult Result(Outcome outcome) => new(outcome, null, "", Noon, Noon);

    private static DateTimeOffset Second(int seconds) => Noon.AddSeconds(seconds);

    private static ArmedAttempt AttemptAt(int seconds, OverlapPolicy overlap = OverlapPolicy.Allow, string job = "j") =>
        new(
            new AttemptId(ExecutionId.Scheduled(JobId.Parse(job), Second(seconds)), "a", 1),
            Second(seconds),
            Trigger.Schedule,
            1,
            new NoopWork(),
            null,
            TimeSpan.Zero,
            HistoryPolicy.Default
        )
        {
            Overlap = overlap,
        };

    private static ArmedAttempt Retry(int due, int seconds, OverlapPolicy overlap = OverlapPolicy.Allow) =>
        AttemptAt(due, overlap) with
        {
            Id = AttemptAt(due).Id with { Number = 2 },
            StartAt = Second(seconds),
        };

    /// <summary>Drives a ledger through random steps: time passes, attempts finish and the scheduler acknowledges
    /// failures.</summary>
    private sealed class LedgerRun
    {
        private readonly ExecutorLedger ledger = new();
        private readonly OverlapPolicy policy;
        private readonly List<ArmedAttempt> running = [];
        private readonly List<ArmedAttempt> failed = [];
        private int now;

        public LedgerRun(OverlapPolicy policy, (int Second, bool Retry)[] armed)
        {
            this.policy = policy;
            foreach (var (second, retry) in armed.DistinctBy(a => a.Second))
                ledger.Arm(AttemptAt(second, policy) with { RetryPossible = retry });
        }

        public void RunSteps((int What, int Which)[] steps)
        {
            foreach (var (what, which) in steps)
            {
                switch (what)
                {
                    case 0:
                        now += which / 4;
                        break;
                    case 1 when running.Count > 0:
                        Finish(running[which % running.Count], Outcome.Failed);
                        break;
                    case 2 when running.Count > 0:
                        Finish(running[which % running.Count], Outcome.Succeeded);
                        break;
                    case 3 when failed.Count > 0:
                        AcknowledgeFailure(failed[which % failed.Count], retry: which % 2 == 0);
                        break;
                }

                ProcessDueAttempts();
            }

            now += 100;
            for (var i = 0; i < 100; i++)
            {
                ProcessDueAttempts();
                if (running.Count > 0)
                    Finish(running[0], Outcome.Succeeded);
                if (failed.Count > 0)
                    AcknowledgeFailure(failed[0], retry: false);
            }

            Assert.Equal((0, 0, 0), (ledger.ArmedCount, ledger.RunningCount, ledger.BlockedByOverlapCount));
        }

        private void ProcessDueAttempts()
        {
            while (ledger.NextOverlapDecisionAt is { } at && at <= Second(now))
                foreach (var overlapped in ledger.ApplyOverlapPolicies(Second(now)))
                    Stop(overlapped);
            while (ledger.StartNextDue(Second(now))?.Attempt is { } attempt)
            {
                Assert.Empty(running);
                Assert.DoesNotContain(failed, f => f.RetryPossible && f.Id.Execution != attempt.Id.Execution);
                running.Add(attempt);
            }
        }

        private void Stop(OverlapTermination overlapped)
        {
            if (ledger.IsRunning(overlapped.Attempt.Id))
                Finish(overlapped.Attempt, overlapped.Outcome);
            else
                ledger.RecordResult(overlapped.Attempt.Id, Result(overlapped.Outcome));
        }

        private void Finish(ArmedAttempt attempt, Outcome outcome)
        {
            running.RemoveAll(r => r.Id == attempt.Id);
            ledger.RecordResult(attempt.Id, Result(outcome));
            if (outcome == Outcome.Failed)
                failed.Add(attempt);
            else
                ledger.RecordSchedulerAck(attempt.Id);
        }

        private void AcknowledgeFailure(ArmedAttempt attempt, bool retry)
        {
            failed.Remove(attempt);
            if (retry && attempt is { RetryPossible: true, Id.Number: 1 })
                ledger.Arm(Retry((int)(attempt.Id.Execution.Due - Noon).TotalSeconds, now + 2, policy));
            ledger.RecordSchedulerAck(attempt.Id);
        }
    }
}
