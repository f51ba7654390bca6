using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;

namespace Dcron.Actors.Executor;

// Starting attempts and recording their results.
internal sealed partial class ExecutorActor
{
    /// <summary>The maximum starts per round, so that heartbeats and revocations in the mailbox are not starved.</summary>
    private const int MaxStarts = 10_000;

    /// <summary>The maximum number of immediate results that may wait to be recorded while more attempts are due.</summary>
    private const int MaxUnbooked = 100_000;

    // Reused across rounds to avoid allocations.
    private readonly List<DueStart> due = [];
    private readonly List<(WorkEnded Ended, DateTimeOffset StartedAt)> over = [];

    /// <summary>Neither this process nor an earlier one has started an attempt with a later start time, even if the clock was set back since.</summary>
    private DateTimeOffset lastStart;

    private void StartDue()
    {
        running.StopOverdue();
        SkipMissed();
        // A finished attempt must not count as running in its job's next overlap decision.
        if (NextDecision <= clock.Now()) BookOver();
        EndOverlapped();
        // Start everything before recording immediate results, because thousands of attempts may be due in the same second.
        for (var left = MaxStarts; left > 0 && MayDecide && TakeDue(Math.Min(left, ledger.Capacity.Limit)); left -= due.Count)
        {
            if (!starts.Starting(due))
            {
                RefuseDue();
                break;
            }

            foreach (var (attempt, at) in due)
            {
                if (attempt.LineDigest is not null) StartLine(attempt, at);
                else if (running.Start(attempt, HandoverOf(attempt, at)) is { } ended) over.Add((ended, at));
                else NoteRuns(attempt, at);
            }
        }

        ConcludeSkipped();
        // Without a lease, due attempts wait for a renewal instead of the timer.
        var next = MayDecide ? ledger.NextStart : null;
        if (over.Count >= MaxUnbooked || !(next <= clock.Now())) BookOver();
        if (gathersUntil is not null) SendOrGather();
        timer.At(Instants.Earliest(next, NextDecision, clock.Now() + running.NextDeadline, gathersUntil));
    }

    private void NoteArmed(ArmedAttempt attempt)
    {
        meters.Armed(attempt);
        traces?.Armed(attempt, clock.GetUtcNow());
    }

    private void NoteRuns(ArmedAttempt attempt, DateTimeOffset at)
    {
        meters.Started(attempt, at);
        traces?.Started(attempt, at);
        Add(new Report.Started(attempt.Id, at));
    }

    private void BookOver()
    {
        foreach (var (ended, at) in over)
        {
            meters.Started(ended.Attempt, at);
            traces?.Started(ended.Attempt, at);
            Book(ended, at);
        }

        over.Clear();
    }

    // A node that may not start attempts must not skip them either: after a long suspend, its work has been reassigned.
    private void SkipMissed()
    {
        LookAtClock();
        if (missedSince is not { } since || !MayDecide) return;
        missedSince = null;
        var now = clock.Now();
        foreach (var missed in ledger.Missed(since, now))
            Conclude(missed, new AttemptResult(Outcome.Skipped, null, $"misfire: its time passed unseen on node {settings.NodeName}, which slept from {Instants.Text(since)} to {Instants.Text(now)} or had its clock put forward", null, now), "", 0);
    }

    // This runs every second, so a longer gap means that the process was suspended or the clock jumped.
    private void LookAtClock()
    {
        var now = clock.Now();
        if (now - lookedAt > MisfirePolicy.Threshold) missedSince ??= lookedAt;
        lookedAt = now;
    }

    // Collects a batch, which is written to the start ledger before any of it starts.
    private bool TakeDue(int most)
    {
        due.Clear();
        var now = clock.Now();
        while (due.Count < most && ledger.TakeNext(now) is { } start)
        {
            due.Add(start);
            lastStart = Instants.Later(lastStart, Instants.Later(now, start.Attempt.StartAt));
        }

        return due.Count > 0;
    }

    // The start ledger would show the next process that these attempts never started, so they must not start.
    private void RefuseDue()
    {
        foreach (var (attempt, at) in due)
            Conclude(attempt, new AttemptResult(Outcome.Failed, null, "not started: the node can neither write nor remove its file of starts; its log says why", null, at), "", 0);
    }

    private void OnEnded(WorkEnded ended)
    {
        running.Forget(ended.Attempt.Id);
        ForgetRunningLine(ended.Attempt.Id);
        Book(ended, ledger.StartedAt(ended.Attempt.Id));
        // A slot has become free.
        StartDue();
        ReportDrained();
    }

    private void Book(WorkEnded ended, DateTimeOffset startedAt)
    {
        var result = new AttemptResult(ended.Outcome, ended.ExitCode, ended.Reason, startedAt, ended.At) { Usage = ended.Usage };
        meters.Ended(ended.Attempt, result);
        Conclude(ended.Attempt, result, ended.Output.ToText(), ended.Output.Cut);
    }
}
