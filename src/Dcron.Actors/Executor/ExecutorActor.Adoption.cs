using Akka.Event;
using Dcron.Actors.Executor.Copies;
using Dcron.Actors.Executor.Starts;
using Dcron.Actors.Wire;
using Dcron.Runners.Attempts;
using Dcron.Runners.Shell.Shim;

namespace Dcron.Actors.Executor;

// Adoption of work from the node's previous process: commands in shims, and orphans without a shim.
internal sealed partial class ExecutorActor
{
    private readonly List<AttemptId> unconfirmedExclusive = [];
    private ImmutableArray<Incarnation> predecessors = [];

    /// <summary>False if the scheduler's release records a departed node's attempts as lost immediately.</summary>
    private bool schedulerAwaitsRestart = true;

    private bool CanHandOverCommands => settings.IsAdoptionEnabled && schedulerAwaitsRestart;

    private void CheckSchedulerSupportsAdoption(Hello hello)
    {
        if (settings.IsAdoptionEnabled && schedulerAwaitsRestart && !hello.AwaitsReturn)
            log.Warning(
                "The active scheduler runs an earlier release, so commands will not survive a restart of this node. Upgrade the scheduler nodes."
            );
        schedulerAwaitsRestart = hello.AwaitsReturn;
        if (schedulerAwaitsRestart)
            return;
        // An older scheduler may already have restarted these attempts elsewhere, and would not terminate them here.
        foreach (var id in unconfirmedExclusive)
            TerminateAfterLateReturn(id);
    }

    // The first order batch proves that the scheduler has the ledger.
    private void ConfirmAdoption()
    {
        unconfirmedExclusive.Clear();
        runners.Shims?.Confirm();
    }

    private void TerminateAfterLateReturn(AttemptId id) =>
        running.Stop(id, Outcome.Lost, $"terminated because node {settings.NodeName} returned too late");

    private Handover? CreateHandover(ArmedAttempt attempt, DateTimeOffset startedAt)
    {
        if (!CanHandOverCommands || attempt.Work is not ShellWork)
            return null;
        TimeSpan? fence = attempt.Exclusive && !settings.IsOnlyScheduler ? settings.ReturnGrace : null;
        return new Handover(AttemptContext.Encode(attempt), startedAt, fence);
    }

    // This process reports the attempts that earlier processes started.
    private void Adopt()
    {
        var held = (runners.Shims?.TakeAdopted() ?? []).ToDictionary(command => command.Id);
        var recorded = starts.Unsettled.ToDictionary(before => before.Id);
        // The start ledger remembers only the latest processes, but an entry proves that it is complete since that
        // attempt's owner. A shim alone proves nothing: its owner's other work would be taken as never started, and run
        // again.
        var owners = held.Values.Where(command => recorded.ContainsKey(command.Id)).Select(command => command.Owner);
        predecessors = [.. owners.Except(starts.Predecessors), .. starts.Predecessors];
        foreach (var command in held.Values)
        {
            if (recorded.Remove(command.Id, out var before))
                AdoptCommand(command, before.Result);
            else if (command.HasEnded && starts.Predecessors.Contains(command.Owner))
                runners.Shims!.Settle(command.Id); // Settled before the crash.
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
        var attempt = AttemptContext.Decode(command.Context);
        ledger.Adopt(attempt, command.StartedAt, supervised: true);
        if (recorded is null)
        {
            if (command.Process is { } process)
                starts.RecordProcess(attempt.Id, process.Pid);
            if (attempt.Exclusive)
                unconfirmedExclusive.Add(attempt.Id);
            TrackRunningLine(attempt);
            running.Adopt(attempt, command);
        }
        else
        {
            var output = OutputCopier.GetHistoryOutputAfterEarlierCopy(attempt, command.Output, command.Files);
            FinishAttempt(attempt, recorded, output.ToText(), output.OmittedBytes);
        }
    }

    private void AdoptOrphan(StartedAttempt before)
    {
        ledger.Adopt(before.ToArmed(), before.StartedAt);
        if (before.Result is { } result)
            FinishAttempt(before.ToArmed(), CutOff.UpgradeLegacyResult(before.Id, result), "", 0);
        else if (orphans.Watch(before) is { } gone)
            RecordOrphanResult(gone);
    }

    private void OnOrphanEnded(OrphanEnded ended)
    {
        orphans.Forget(ended.Attempt.Id);
        RecordOrphanResult(ended);
        CheckDrainProgress();
    }

    private void RecordOrphanResult(OrphanEnded ended) =>
        FinishAttempt(
            ended.Attempt.ToArmed(),
            new AttemptResult(Outcome.Lost, null, ended.Reason, ended.Attempt.StartedAt, clock.Now()),
            "",
            0
        );
}
