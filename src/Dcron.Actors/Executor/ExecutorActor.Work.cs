namespace Dcron.Actors.Executor;

// Starting attempts and recording their results.
internal sealed partial class ExecutorActor
{
    /// <summary>
    /// The maximum starts per round, so that heartbeats and revocations in the mailbox are not starved.
    /// </summary>
    private const int MaxStarts = 10_000;

    /// <summary>
    /// The maximum number of immediate results that may wait to be recorded while more attempts are due.
    /// </summary>
    private const int MaxImmediateResults = 100_000;

    // Reused across rounds to avoid allocations.
    private readonly List<DueStart> due = [];
    private readonly List<(WorkEnded Ended, DateTimeOffset StartedAt)> immediateResults = [];

    /// <summary>
    /// Neither this process nor an earlier one has started an attempt with a later start time, even if the clock was
    /// set back since.
    /// </summary>
    private DateTimeOffset lastStart;

    private void StartDue()
    {
        running.StopOverdue();
        SkipMissed();
        // A finished attempt must not count as running in its job's next overlap decision.
        if (NextOverlapDecisionAt <= clock.Now())
            RecordImmediateResults();
        ApplyOverlapPolicy();
        // Start everything before recording immediate results, because thousands of attempts may be due in the same
        // second.
        for (
            var left = MaxStarts;
            left > 0 && CanStartAttempts && TakeDue(Math.Min(left, ledger.Capacity.Limit));
            left -= due.Count
        )
        {
            if (!starts.TryRecordStarts(due))
            {
                FailDueAttempts();
                break;
            }

            foreach (var (attempt, at) in due)
            {
                if (attempt.LineDigest is not null)
                    StartLine(attempt, at);
                else if (running.Start(attempt, CreateHandover(attempt, at)) is { } ended)
                    immediateResults.Add((ended, at));
                else
                    RecordStarted(attempt, at);
            }
        }

        FinishSkippedAttempts();
        // Without a lease, due attempts wait for a renewal instead of the timer.
        var next = CanStartAttempts ? ledger.NextStart : null;
        if (immediateResults.Count >= MaxImmediateResults || !(next <= clock.Now()))
            RecordImmediateResults();
        if (batchDeadline is not null)
            SendOrDelayReports();
        timer.WakeAt(Instants.Earliest(next, NextOverlapDecisionAt, clock.Now() + running.NextDeadline, batchDeadline));
    }

    private void RecordArmed(ArmedAttempt attempt)
    {
        meters.RecordArmed(attempt);
        traces?.EmitArmSpan(attempt, clock.GetUtcNow());
    }

    private void RecordStarted(ArmedAttempt attempt, DateTimeOffset at)
    {
        meters.RecordStarted(attempt, at);
        traces?.EmitStartSpan(attempt, at);
        QueueReport(new Report.Started(attempt.Id, at));
    }

    private void RecordImmediateResults()
    {
        foreach (var (ended, at) in immediateResults)
        {
            meters.RecordStarted(ended.Attempt, at);
            traces?.EmitStartSpan(ended.Attempt, at);
            RecordResult(ended, at);
        }

        immediateResults.Clear();
    }

    // A node that may not start attempts must not skip them either: after a long suspend, its work has been reassigned.
    private void SkipMissed()
    {
        DetectClockGap();
        if (missedSince is not { } since || !CanStartAttempts)
            return;
        missedSince = null;
        var now = clock.Now();
        foreach (var missed in ledger.FindMissed(since, now))
            FinishAttempt(
                missed,
                new AttemptResult(
                    Outcome.Skipped,
                    null,
                    $"misfire: its time passed unseen on node {settings.NodeName}, which slept from {Instants.Text(since)} to {Instants.Text(now)} or had its clock put forward",
                    null,
                    now
                ),
                "",
                0
            );
    }

    // This runs every second, so a longer gap means that the process was suspended or the clock jumped.
    private void DetectClockGap()
    {
        var now = clock.Now();
        if (now - clockCheckedAt > MisfirePolicy.Threshold)
            missedSince ??= clockCheckedAt;
        clockCheckedAt = now;
    }

    // Collects a batch, which is written to the start ledger before any of it starts.
    private bool TakeDue(int max)
    {
        due.Clear();
        var now = clock.Now();
        while (due.Count < max && ledger.StartNextDue(now) is { } start)
        {
            due.Add(start);
            lastStart = Instants.Later(lastStart, Instants.Later(now, start.Attempt.StartAt));
        }

        return due.Count > 0;
    }

    // The start ledger would show the next process that these attempts never started, so they must not start.
    private void FailDueAttempts()
    {
        foreach (var (attempt, at) in due)
            FinishAttempt(
                attempt,
                new AttemptResult(
                    Outcome.Failed,
                    null,
                    "not started: the node can neither write nor remove its file of starts; its log says why",
                    null,
                    at
                ),
                "",
                0
            );
    }

    private void OnEnded(WorkEnded ended)
    {
        running.Forget(ended.Attempt.Id);
        ForgetRunningLine(ended.Attempt.Id);
        RecordResult(ended, ledger.GetStartTime(ended.Attempt.Id));
        // A slot has become free.
        StartDue();
        CheckDrainProgress();
    }

    private void RecordResult(WorkEnded ended, DateTimeOffset startedAt)
    {
        var result = new AttemptResult(ended.Outcome, ended.ExitCode, ended.Reason, startedAt, ended.At)
        {
            Usage = ended.Usage,
        };
        meters.RecordEnded(ended.Attempt, result);
        FinishAttempt(ended.Attempt, result, ended.Output.ToText(), ended.Output.OmittedBytes);
    }
}
