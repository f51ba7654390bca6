using Akka.Event;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Executor;

// Slot capacity, and the handling of attempts that wait for a slot.
internal sealed partial class ExecutorActor
{
    private long idleFiles;
    private bool warnedOfFileLimit;

    private void ReviewSlots()
    {
        MeasureCapacity();
        if (ledger.AwaitingSlot == 0 || !CanStartAttempts)
            return;
        ledger.TrimBacklogs(clock.Now());
        FinishSkippedAttempts();
        StartDue();
    }

    private void MeasureCapacity()
    {
        var files = runners.MeasureOpenFiles(ComputeCapacity(files: null).RequiredFiles);
        // The measurement itself needs a descriptor: if it fails for lack of one, the lowered limit must stay.
        if (
            files is null
            && (ledger.Capacity.Requests ?? ledger.Capacity).OpenFileLimit is not null
            && ledger.SlotsInUse > 0
        )
            return;
        if (files is { } measured)
        {
            // Attempts that have just started have not opened their files yet, so the node's own use is never taken as
            // less than when idle.
            if (ledger.SlotsInUse == 0)
                idleFiles = measured.Open;
            var ofAttempts = ExecutorCapacity.FilesFor(
                ledger.SlotsInUse - ledger.RequestSlotsInUse,
                ledger.RequestSlotsInUse
            );
            files = measured with { Open = Math.Max(idleFiles, measured.Open - ofAttempts) };
        }

        ledger.Capacity = ComputeCapacity(files);
        // Fewer request slots alone are no reason to warn: hundreds remain, and a request that waits names the limit.
        if (warnedOfFileLimit || ledger.Capacity.OpenFileLimit is not { } limit)
            return;
        warnedOfFileLimit = true;
        log.Warning(
            "The open file limit of {0} allows only {1} attempts at once, not {2} (dcron.executor.max-running). Raise it with LimitNOFILE or ulimit -n.",
            limit,
            ledger.Capacity.Limit,
            settings.MaxRunning
        );
    }

    private ExecutorCapacity ComputeCapacity(OpenFiles? files) =>
        ExecutorCapacity.Create(settings.MaxRunning, settings.MaxRunningIsConfigured, settings.ReservedSlots, files);

    private void FinishSkippedAttempts()
    {
        if (ledger.TakeSkipped() is not { Count: > 0 } skipped)
            return;
        foreach (var (attempt, reason) in skipped)
            FinishAttempt(attempt, new AttemptResult(Outcome.Skipped, null, reason, null, clock.Now()), "", 0);
    }

    private IEnumerable<AttemptView> ListUnfinishedAttempts(JobId? job) =>
        LocalAttempts
            .Where(local => job is null || local.Id.Execution.Job == job)
            .Select(WithLocalQueue)
            .Concat(ledger.GetUnfinished(clock.Now(), job));

    // The local planner arms nothing ahead, so an armed attempt is waiting in the local executor.
    private AttemptView WithLocalQueue(AttemptView local) =>
        local.State == AttemptState.Armed && RelayedCrontabs?.LocalPulse?.Queued > 0
            ? local with
            {
                State = AttemptState.Queued,
            }
            : local;

    private NodeAttempts ShowAttempts(AskAttempts asked) =>
        NodeAttempts.FromAttempts(ListUnfinishedAttempts(asked.Job), asked.Max) with
        {
            WaitReason = asked.Job is { } job ? ledger.GetWaitReason(job, settings.NodeName) : null,
        };
}
