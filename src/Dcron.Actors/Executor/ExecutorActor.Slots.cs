using Akka.Event;
using Dcron.Actors.Protocol;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Health;

namespace Dcron.Actors.Executor;

// Slot capacity, and the handling of attempts that wait for a slot.
internal sealed partial class ExecutorActor
{
    private long idleFiles;
    private bool warnedOfFileLimit;

    private void ReviewSlots()
    {
        MeasureCapacity();
        if (ledger.AwaitingSlot == 0 || !MayDecide) return;
        ledger.TrimBacklogs(clock.Now());
        ConcludeSkipped();
        StartDue();
    }

    private void MeasureCapacity()
    {
        var files = runners.MeasureOpenFiles(CapacityWith(files: null).Files);
        // The measurement itself needs a descriptor: if it fails for lack of one, the lowered limit must stay.
        if (files is null && (ledger.Capacity.Requests ?? ledger.Capacity).OpenFileLimit is not null && ledger.SlotsInUse > 0) return;
        if (files is { } measured)
        {
            // Attempts that have just started have not opened their files yet, so the node's own use is never taken as less than when idle.
            if (ledger.SlotsInUse == 0) idleFiles = measured.Open;
            var ofAttempts = ExecutorCapacity.FilesFor(ledger.SlotsInUse - ledger.RequestSlotsInUse, ledger.RequestSlotsInUse);
            files = measured with { Open = Math.Max(idleFiles, measured.Open - ofAttempts) };
        }

        ledger.Capacity = CapacityWith(files);
        // Fewer request slots alone are no reason to warn: hundreds remain, and a request that waits names the limit.
        if (warnedOfFileLimit || ledger.Capacity.OpenFileLimit is not { } limit) return;
        warnedOfFileLimit = true;
        log.Warning(
            "The open file limit of {0} allows only {1} attempts at once, not {2} (dcron.executor.max-running). Raise it with LimitNOFILE or ulimit -n.",
            limit, ledger.Capacity.Limit, settings.MaxRunning);
    }

    private ExecutorCapacity CapacityWith(OpenFiles? files) =>
        ExecutorCapacity.Of(settings.MaxRunning, settings.MaxRunningIsConfigured, settings.ReservedSlots, files);

    private void ConcludeSkipped()
    {
        if (ledger.TakeSkipped() is not { Count: > 0 } skipped) return;
        foreach (var (attempt, reason) in skipped) Conclude(attempt, new AttemptResult(Outcome.Skipped, null, reason, null, clock.Now()), "", 0);
    }

    private IEnumerable<AttemptView> Unfinished(JobId? job) =>
        LocalAttempts.Where(local => job is null || local.Id.Execution.Job == job).Select(WithLocalQueue).Concat(ledger.Unfinished(clock.Now(), job));

    // The local planner arms nothing ahead, so an armed attempt is waiting in the local executor.
    private AttemptView WithLocalQueue(AttemptView local) =>
        local.State == AttemptState.Armed && Relayed?.LocalPulse?.Queued > 0 ? local with { State = AttemptState.Queued } : local;

    private NodeAttempts ShowAttempts(AskAttempts asked) => NodeAttempts.Of(Unfinished(asked.Job), asked.Max) with
    {
        WaitReason = asked.Job is { } job ? ledger.WaitReason(job, settings.NodeName) : null,
    };
}
