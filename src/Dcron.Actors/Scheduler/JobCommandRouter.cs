using Dcron.Actors.Protocol;
using Dcron.Actors.Upgrades;

namespace Dcron.Actors.Scheduler;

/// <summary>Checks the storage format and dependencies before routing a command.</summary>
/// <param name="persistAndRoute">Writes a job's parents to the scheduler's journal, then routes its command.</param>
internal sealed class JobCommandRouter(
    IActorRef self,
    PartitionRouter partitions,
    DependencyState dependencies,
    WaitingPuts waitingPuts,
    FormatGate? formatGate,
    Action<ParentsNoted, RoutedCommand> persistAndRoute,
    TimeProvider clock
)
{
    public void HandlePut(JobCommand.Put put, IActorRef asker, bool mayWait)
    {
        if (DeferOrRefuseForStorageFormat(put, asker, mayWait))
            return;
        if (put is { Definition.Schedule: AfterSchedule after, Saved: not { Deleted: true } })
            PutDependentJob(put, after, asker);
        else
            SupersedeWaitingPutsAndRoute(put, asker);
    }

    public void RetryWaitingPuts(bool mayWait)
    {
        foreach (var (put, asker) in waitingPuts.TakeAll(clock.Now()))
            HandlePut(put, asker, mayWait);
    }

    private void PutDependentJob(JobCommand.Put put, AfterSchedule after, IActorRef asker)
    {
        if (!dependencies.HaveAllPartitionsReported)
            waitingPuts.Add(put, asker, clock.Now());
        else if (dependencies.RefuseIfCyclic(put.Job, after.Jobs) is { } refusal)
            asker.Tell(refusal);
        else
            ReserveDependenciesAndRoute(put, after, asker);
    }

    // The parents' partitions and the journal must know the dependency before the job is saved.
    private void ReserveDependenciesAndRoute(JobCommand.Put put, AfterSchedule after, IActorRef asker)
    {
        RefuseSupersededPuts(put.Job);
        var asked = new RoutedCommand(put, asker, dependencies.ReserveDependencies(put.Job, after.Jobs));
        dependencies.PublishChanges(partitions);
        persistAndRoute(new ParentsNoted(put.Job, after.Jobs), asked);
    }

    public void SupersedeWaitingPutsAndRoute(JobCommand command, IActorRef asker)
    {
        RefuseSupersededPuts(command.Job);
        partitions.Route(command.Job, new RoutedCommand(command, asker));
    }

    // A waiting put is older than this command, and must not undo it later.
    private void RefuseSupersededPuts(JobId job)
    {
        foreach (var (asker, reply) in waitingPuts.TakeSuperseded(job))
            asker.Tell(reply);
    }

    /// <summary>A job may need a newer storage format. Returns true if the request is refused or waits
    /// for the store's upgrade.</summary>
    /// <param name="mayWait">False if the request has already waited for one upgrade attempt, because its client would
    /// not wait longer.</param>
    private bool DeferOrRefuseForStorageFormat(JobCommand.Put put, IActorRef asker, bool mayWait)
    {
        if (formatGate is not { } gate || JobFormats.FindRequirement(put.Definition) is not { } required)
            return false;
        var passing = gate.EnableAsync(required.Format);
        if (mayWait && !passing.IsCompleted)
        {
            waitingPuts.Add(put, asker, clock.Now());
            _ = passing.PipeTo(self, success: _ => new FormatDecided());
            return true;
        }

        if (passing is { IsCompletedSuccessfully: true, Result: true })
            return false;
        asker.Tell(new JobReply.Refused(gate.ExplainSaveRefusal("job", put.Job.Value, required)));
        return true;
    }

    // An earlier release would misread the command's events, so the store is upgraded before a partition gets it.
    public void UpgradeFormatAndRoute(RoutedCommand asked, StoreFormat format, FormatGate gate) =>
        _ = gate.EnableAsync(format)
            .PipeTo(self, success: passed => new UpgradeCompleted(
                asked,
                passed ? null : FormatGate.ExplainRefusal(asked.Command, gate.GetBlockingNodes(format))
            ));

    public void OnUpgradeCompleted(UpgradeCompleted upgrade)
    {
        if (upgrade.RefusalReason is { } refusal)
            upgrade.Request.ReplyTo.Tell(new JobReply.Refused(refusal));
        else
            partitions.Route(upgrade.Request.Command.Job, upgrade.Request);
    }

    internal sealed record UpgradeCompleted(RoutedCommand Request, string? RefusalReason)
        : INoSerializationVerificationNeeded;

    internal sealed record FormatDecided;
}
