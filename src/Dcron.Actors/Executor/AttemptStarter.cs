using Dcron.Actors.Executor.Starts;
using Dcron.Actors.Primitives;
using Dcron.Actors.Settings;
using Dcron.Actors.Telemetry;

namespace Dcron.Actors.Executor;

/// <summary>Starts due attempts, applies the overlap and misfire policies, and records the results.</summary>
internal sealed class AttemptStarter(
    ExecutorLedger ledger,
    StartLedger startLedger,
    RunningWork runningWork,
    OrphanMonitor orphans,
    ExecutorReports reports,
    ExecutorCrontabs crontabs,
    WorkAdopter adopter,
    ExecutorDrain drain,
    ExecutionLease lease,
    WakeTimer timer,
    ExecutorMeters meters,
    ExecutionTraces? traces,
    DcronSettings settings,
    TimeProvider clock,
    DateTimeOffset createdAt
)
{
    /// <summary>Limits the starts per pass, so that heartbeats and revocations in the mailbox are not
    /// starved.</summary>
    private const int MaxStartsPerRound = 10_000;

    /// <summary>Limits how many results of attempts that finished immediately can wait to be recorded while more
    /// attempts are due.</summary>
    private const int MaxImmediateResults = 100_000;

    // These lists are reused to avoid allocations.
    private readonly List<DueAttemptStart> dueBatch = [];
    private readonly List<(WorkEnded Ended, DateTimeOffset StartedAt)> immediateResults = [];

    private DateTimeOffset clockCheckedAt = createdAt;
    private DateTimeOffset? clockGapStartedAt;
    private bool isPassRequested;

    /// <summary>Neither this process nor an earlier one has started an attempt with a later start time, even if the
    /// clock was set back since.</summary>
    public DateTimeOffset LatestStartTime { get; private set; } = createdAt;

    // Whether attempts may start now, regardless of free slots. Overlap decisions depend on this too, because a node
    // that may not start an attempt must not stop a running one to make way for it.
    public bool CanStartAttempts => !drain.IsDraining && lease.IsValid && startLedger.MayStartAttempts;

    /// <summary>Whether the attempts that were missed during a clock gap have yet to be skipped.</summary>
    public bool HasClockGap => clockGapStartedAt is not null;

    private DateTimeOffset? NextOverlapDecisionAt => CanStartAttempts ? ledger.NextOverlapDecisionAt : null;

    public void StartDueAttempts()
    {
        isPassRequested = false;
        runningWork.StopTimedOutAttempts();
        SkipMissedAttempts();
        // A finished attempt must not count as running in its job's next overlap decision.
        if (NextOverlapDecisionAt <= clock.Now())
            RecordImmediateResults();
        ApplyOverlapPolicy();
        // Start everything before recording immediate results, because thousands of attempts may be due in the same
        // second.
        for (
            var left = MaxStartsPerRound;
            left > 0 && TryTakeDueBatch(Math.Min(left, ledger.Capacity.SlotLimit));
            left -= dueBatch.Count
        )
        {
            if (!startLedger.TryRecordStarts(dueBatch))
            {
                FailDueAttempts();
                break;
            }

            foreach (var (attempt, at) in dueBatch)
            {
                if (attempt.LineDigest is not null)
                    StartCrontabLine(attempt, at);
                else if (runningWork.Start(attempt, adopter.CreateHandover(attempt, at)) is { } ended)
                    immediateResults.Add((ended, at));
                else
                    RecordStarted(attempt, at);
            }
        }

        FinishSkippedAttempts();
        // Without a lease, due attempts wait for a renewal instead of the timer.
        var next = CanStartAttempts ? ledger.NextStartAt : null;
        if (immediateResults.Count >= MaxImmediateResults || !(next <= clock.Now()))
            RecordImmediateResults();
        if (reports.BatchDeadline is not null)
            reports.SendOrDelayReports();
        var nextDecision = NextOverlapDecisionAt;
        var nextTimeout = clock.Now() + runningWork.TimeUntilNextTimeout;
        timer.WakeAt(Instants.Earliest(next, nextDecision, nextTimeout, reports.BatchDeadline));
    }

    private void StartCrontabLine(ArmedAttempt ordered, DateTimeOffset at)
    {
        if (crontabs.ResolveLine(ordered, out var why) is { } line)
        {
            var attempt = ordered with
            {
                Work = line.Job.Work,
                Labels = line.Job.Labels,
                CopyOutput = line.Job.CopyOutput,
                Timeout = line.Job.Timeout,
            };
            crontabs.TrackRunningLine(attempt);
            runningWork.Start(attempt, adopter.CreateHandover(attempt, at), line.LaunchOptions);
            RecordStarted(attempt, at);
            return;
        }

        reports.AddResult(ordered, new AttemptResult(Outcome.Skipped, null, why, null, at));
    }

    public void TrimSlotBacklogs()
    {
        if (ledger.AwaitingSlotCount == 0 || !CanStartAttempts)
            return;
        ledger.TrimBacklogs(clock.Now());
        FinishSkippedAttempts();
        StartDueAttempts();
    }

    private void FinishSkippedAttempts()
    {
        if (ledger.TakeSkippedAttempts() is not { Count: > 0 } skipped)
            return;
        foreach (var (attempt, reason) in skipped)
            reports.AddResult(attempt, new AttemptResult(Outcome.Skipped, null, reason, null, clock.Now()));
    }

    private void ApplyOverlapPolicy()
    {
        if (!CanStartAttempts)
            return;
        foreach (var overlapped in ledger.ApplyOverlapPolicies(clock.Now()))
            StopAttempt(overlapped.Attempt.Id, overlapped.Outcome, overlapped.Reason);
    }

    public void StopAttempt(AttemptId id, Outcome outcome, string reason)
    {
        orphans.Terminate(id);
        if (ledger.IsRunning(id))
            runningWork.Stop(id, Outcome.Cancelled, reason);
        else if (ledger.FindArmed(id) is { } armed)
            reports.AddResult(armed, new AttemptResult(outcome, null, reason, null, clock.Now()));
    }

    public void Arm(ArmedAttempt attempt)
    {
        if (!ledger.Arm(attempt))
            return;
        meters.RecordArmed(attempt);
        traces?.EmitArmSpan(attempt, clock.GetUtcNow());
    }

    private void RecordStarted(ArmedAttempt attempt, DateTimeOffset at)
    {
        meters.RecordStarted(attempt, at);
        traces?.EmitStartSpan(attempt, at);
        reports.Add(new Report.Started(attempt.Id, at));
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
    private void SkipMissedAttempts()
    {
        DetectClockGap();
        if (clockGapStartedAt is not { } since || !CanStartAttempts)
            return;
        clockGapStartedAt = null;
        var now = clock.Now();
        foreach (var missed in ledger.FindAttemptsPastStartDeadline(since, now))
        {
            var gap = $"slept from {Instants.Format(since)} to {Instants.Format(now)} or had its clock put forward";
            var reason = $"misfire: its time passed unseen on node {settings.NodeName}, which {gap}";
            reports.AddResult(missed, new AttemptResult(Outcome.Skipped, null, reason, null, now));
        }
    }

    // This runs every second, so a longer gap means that the process was suspended or the clock jumped.
    public void DetectClockGap()
    {
        var now = clock.Now();
        if (now - clockCheckedAt > MisfirePolicy.MisfireThreshold)
            clockGapStartedAt ??= clockCheckedAt;
        clockCheckedAt = now;
    }

    // Collects a batch, which is written to the start ledger before any of it starts.
    private bool TryTakeDueBatch(int max)
    {
        dueBatch.Clear();
        // Read the time before checking the lease, so that a freeze in between cannot start attempts that became due
        // after the lease had expired.
        var now = clock.Now();
        if (!CanStartAttempts)
            return false;
        while (dueBatch.Count < max && ledger.StartNextDue(now) is { } start)
        {
            dueBatch.Add(start);
            LatestStartTime = Instants.Later(LatestStartTime, Instants.Later(now, start.Attempt.StartAt));
        }

        return dueBatch.Count > 0;
    }

    // The start ledger could not be written, so the next process would see these attempts as never started. They must
    // not start.
    private void FailDueAttempts()
    {
        const string Reason = "not started: the node can neither write nor remove its file of starts; its log says why";
        foreach (var (attempt, at) in dueBatch)
            reports.AddResult(attempt, new AttemptResult(Outcome.Failed, null, Reason, null, at));
    }

    public void OnWorkEnded(WorkEnded ended, IActorRef executor)
    {
        runningWork.RemoveAttempt(ended.Attempt.Id);
        crontabs.ForgetRunningLine(ended.Attempt.Id);
        RecordResult(ended, ledger.GetStartTime(ended.Attempt.Id));
        // A slot has become free. In a burst, the results that are already in the mailbox share one pass, and so one
        // write to the start ledger.
        if (runningWork.Count < ExecutorCapacity.DefaultSlotLimit)
            StartDueAttempts();
        else if (!isPassRequested)
        {
            isPassRequested = true;
            executor.Tell(Wake.Instance);
        }
    }

    private void RecordResult(WorkEnded ended, DateTimeOffset startedAt)
    {
        var result = new AttemptResult(ended.Outcome, ended.ExitCode, ended.Reason, startedAt, ended.EndedAt)
        {
            Usage = ended.Usage,
        };
        meters.RecordEnded(ended.Attempt, result);
        reports.AddResult(ended.Attempt, result, ended.Output.ToText(), ended.Output.OmittedBytes);
    }
}
