using Dcron.Actors.Settings;

namespace Dcron.Actors.Executor;

/// <summary>Keeps an executor's slot capacity within the process's open file limit.</summary>
internal sealed class CapacityMonitor(
    ExecutorLedger ledger,
    RunnerSet runners,
    DcronSettings settings,
    ILoggingAdapter log
)
{
    // Reading /proc is the most expensive housekeeping of an idle executor.
    private const int UpdatesSkippedWhenIdle = 9;

    private int skippableUpdates;
    private long openFilesWhenIdle;
    private bool hasWarnedOfFileLimit;

    public void UpdateCapacity()
    {
        if (skippableUpdates-- > 0 && ledger is { ArmedCount: 0, SlotsInUse: 0 })
            return;
        var files = runners.MeasureOpenFiles(ComputeCapacity(files: null).RequiredFileDescriptors);
        skippableUpdates = files is null ? UpdatesSkippedWhenIdle : 0;
        // Counting open files needs a file descriptor, so it can fail when none is left. In that case, keep the
        // capacity that the open-file limit has already reduced.
        var isLimitLowered = (ledger.Capacity.RequestPoolCapacity ?? ledger.Capacity).OpenFileLimit is not null;
        if (files is null && isLimitLowered && ledger.SlotsInUse > 0)
            return;
        if (files is { } measured)
        {
            // New attempts have not opened their files yet, so subtracting the attempts' share below may underestimate
            // the node's own open files. Use the count from when the node was idle as a minimum.
            if (ledger.SlotsInUse == 0)
                openFilesWhenIdle = measured.OpenCount;
            var commandSlots = ledger.SlotsInUse - ledger.RequestSlotsInUse;
            var ofAttempts = ExecutorCapacity.CountRequiredFileDescriptors(commandSlots, ledger.RequestSlotsInUse);
            files = measured with { OpenCount = Math.Max(openFilesWhenIdle, measured.OpenCount - ofAttempts) };
        }

        ledger.Capacity = ComputeCapacity(files);
        // Do not warn if only the slots for HTTP requests are reduced: hundreds of them remain, and a waiting request
        // reports the limit itself.
        if (hasWarnedOfFileLimit || ledger.Capacity.OpenFileLimit is not { } limit)
            return;
        hasWarnedOfFileLimit = true;
        log.Warning(
            "The open file limit of {0} allows only {1} attempts at once, not {2} (dcron.executor.max-running). Raise it with LimitNOFILE or ulimit -n.",
            limit,
            ledger.Capacity.SlotLimit,
            settings.MaxRunningAttempts
        );
    }

    private ExecutorCapacity ComputeCapacity(OpenFiles? files) =>
        ExecutorCapacity.Create(
            settings.MaxRunningAttempts,
            settings.IsMaxRunningConfigured,
            settings.ReservedSlots,
            files,
            settings.RequestRate,
            settings.RequestSlots
        );
}
