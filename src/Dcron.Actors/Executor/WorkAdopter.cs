using Dcron.Actors.Executor.Copies;
using Dcron.Actors.Executor.Starts;
using Dcron.Actors.Settings;
using Dcron.Actors.Wire;
using Dcron.Runners.Attempts;

namespace Dcron.Actors.Executor;

/// <summary>Adopts work from the node's previous process: commands in shims, and orphans without a shim.</summary>
internal sealed class WorkAdopter(
    ExecutorLedger ledger,
    StartLedger startLedger,
    RunningWork runningWork,
    OrphanMonitor orphans,
    ExecutorReports reports,
    ExecutorCrontabs crontabs,
    SchedulerConnection connection,
    RunnerSet runners,
    DcronSettings settings,
    TimeProvider clock,
    ILoggingAdapter log
)
{
    private readonly List<AttemptId> unconfirmedExclusiveAttempts = [];

    public ImmutableArray<Incarnation> Predecessors { get; private set; } = [];

    public bool CanHandOverCommands => settings.IsAdoptionEnabled && connection.SchedulerAwaitsNodeRestart;

    // Terminates adopted attempts that must not overlap, if the scheduler has not confirmed their adoption. A scheduler
    // of an older release may already have restarted them elsewhere, and would not terminate them on this node.
    public void TerminateUnconfirmedAttempts()
    {
        foreach (var id in unconfirmedExclusiveAttempts)
            TerminateAsLost(id);
    }

    // Called for the first order batch, which proves that the scheduler has received the ledger with the adopted
    // attempts.
    public void ConfirmAdoption()
    {
        unconfirmedExclusiveAttempts.Clear();
        runners.Shims?.ConfirmAdoption();
    }

    public void TerminateAsLost(AttemptId id) =>
        runningWork.Stop(id, Outcome.Lost, $"terminated because node {settings.NodeName} returned too late");

    public AdoptionInfo? CreateHandover(ArmedAttempt attempt, DateTimeOffset startedAt)
    {
        if (!CanHandOverCommands || attempt.Work is not ShellWork)
            return null;
        TimeSpan? fence = attempt.Exclusive && !settings.IsOnlyScheduler ? settings.NodeReturnGrace : null;
        return new AdoptionInfo(AttemptContext.Encode(attempt), startedAt, fence);
    }

    // Takes over the attempts that earlier processes of this node started, so that this process reports their results.
    public void AdoptPreviousWork()
    {
        var held = (runners.Shims?.TakeAdoptedCommands() ?? []).ToDictionary(command => command.Id);
        var recorded = startLedger.InheritedUnsettledAttempts.ToDictionary(before => before.Id);
        // The start ledger lists only the latest processes, but an attempt's entry proves that the ledger is complete
        // since that attempt's owner ran. A shim without an entry proves nothing: counting its owner as a predecessor
        // would treat the owner's other attempts as never started, and run them again.
        var recordedCommands = held.Values.Where(command => recorded.ContainsKey(command.Id));
        var owners = recordedCommands.Select(command => command.OwnerIncarnation);
        Predecessors = [.. owners.Except(startLedger.Predecessors), .. startLedger.Predecessors];
        foreach (var command in held.Values)
        {
            if (recorded.Remove(command.Id, out var before))
                AdoptCommand(command, before.Result);
            else if (command.HasEnded && startLedger.Predecessors.Contains(command.OwnerIncarnation))
                runners.Shims!.MarkResultAcknowledged(command.Id); // Settled before the crash.
            else
                AdoptCommand(command, recorded: null);
        }

        var adopted = ledger.RunningCount;
        if (adopted > 0)
            log.Info("Commands adopted from a previous process of this node: {0}.", adopted);
        foreach (var before in recorded.Values)
            AdoptOrphan(before);
        if (recorded.Count > 0)
            log.Warning(
                "A previous process of this node left {0} unacknowledged attempts; {1} of them are still running.",
                recorded.Count,
                ledger.RunningCount - adopted
            );
    }

    private void AdoptCommand(ShimCommand command, AttemptResult? recorded)
    {
        var attempt = AttemptContext.Decode(command.EncodedAttempt);
        ledger.Adopt(attempt, command.StartedAt, supervised: true);
        if (recorded is null)
        {
            if (command.Process is { } process)
                startLedger.RecordProcess(attempt.Id, process.Pid);
            if (attempt.Exclusive)
                unconfirmedExclusiveAttempts.Add(attempt.Id);
            crontabs.TrackRunningLine(attempt);
            runningWork.Adopt(attempt, command);
        }
        else
        {
            var streamed = command.OutputFileResults;
            var output = OutputCopier.GetHistoryOutputAfterEarlierCopy(attempt, command.Output, streamed);
            reports.AddResult(attempt, recorded, output.ToText(), output.OmittedBytes);
        }
    }

    private void AdoptOrphan(StartedAttempt before)
    {
        ledger.Adopt(before.ToArmed(), before.StartedAt);
        if (before.Result is { } result)
            reports.AddResult(before.ToArmed(), CutOff.UpgradeLegacyResult(before.Id, result));
        else if (orphans.Watch(before) is { } gone)
            RecordOrphanResult(gone);
    }

    public void OnOrphanEnded(OrphanEnded ended)
    {
        orphans.StopWatching(ended.Attempt.Id);
        RecordOrphanResult(ended);
    }

    private void RecordOrphanResult(OrphanEnded ended) =>
        reports.AddResult(
            ended.Attempt.ToArmed(),
            new AttemptResult(Outcome.Lost, null, ended.Reason, ended.Attempt.StartedAt, clock.Now())
        );
}
