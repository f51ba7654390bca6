using Akka.Actor;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Upgrades;

namespace Dcron.Actors.Scheduler;

/// <summary>Checks the storage format and the dependencies before it routes a put, delete or mark-succeeded
/// command.</summary>
/// <param name="persistAndRoute">Writes a job's parents to the scheduler's journal, then routes its command.</param>
internal sealed class JobCommandRouter(
    IActorRef self,
    PartitionRouter partitions,
    DependencyState dependencies,
    WaitingPuts puts,
    FormatGate? formats,
    Action<ParentsNoted, RoutedCommand> persistAndRoute,
    TimeProvider clock
)
{
    public void Put(JobCommand.Put put, IActorRef asker, bool mayWait)
    {
        if (HoldForFormat(put, asker, mayWait))
            return;
        if (put is { Definition.Schedule: AfterSchedule after, Saved: not { Deleted: true } })
            PutDependentJob(put, after, asker);
        else
            SupersedeAndRoute(put, asker);
    }

    public void RetryPuts(bool mayWait)
    {
        foreach (var (put, asker) in puts.TakeAll(clock.Now()))
            Put(put, asker, mayWait);
    }

    private void PutDependentJob(JobCommand.Put put, AfterSchedule after, IActorRef asker)
    {
        if (!dependencies.IsComplete)
            puts.Add(put, asker, clock.Now());
        else if (dependencies.Validate(put.Job, after.Jobs) is { } refusal)
            asker.Tell(refusal);
        else
            ReserveAndRoute(put, after, asker);
    }

    // The parents' partitions and the journal must know the dependency before the job is saved.
    private void ReserveAndRoute(JobCommand.Put put, AfterSchedule after, IActorRef asker)
    {
        RefuseSupersededPuts(put.Job);
        var asked = new RoutedCommand(put, asker, dependencies.Reserve(put.Job, after.Jobs));
        dependencies.PublishChanges(partitions);
        persistAndRoute(new ParentsNoted(put.Job, after.Jobs), asked);
    }

    public void SupersedeAndRoute(JobCommand command, IActorRef asker)
    {
        RefuseSupersededPuts(command.Job);
        partitions.Route(command.Job, new RoutedCommand(command, asker));
    }

    // A waiting put is older than this command, and must not undo it later.
    private void RefuseSupersededPuts(JobId job)
    {
        foreach (var (asker, reply) in puts.TakeSuperseded(job))
            asker.Tell(reply);
    }

    /// <summary>
    /// A job that release 0.2.0 cannot read needs format 3. Returns true if the request is refused or waits for the
    /// store's upgrade.
    /// </summary>
    /// <param name="mayWait">False if the request has already waited for one upgrade attempt, because its client would
    /// not wait longer.</param>
    private bool HoldForFormat(JobCommand.Put put, IActorRef asker, bool mayWait)
    {
        if (formats is not { } gate || JobFormats.FindFormat3Feature(put.Definition) is not { } feature)
            return false;
        var passing = gate.EnableAsync(StoreFormat.V3);
        if (mayWait && !passing.IsCompleted)
        {
            puts.Add(put, asker, clock.Now());
            _ = passing.PipeTo(self, success: _ => new FormatDecided());
            return true;
        }

        if (passing is { IsCompletedSuccessfully: true, Result: true })
            return false;
        asker.Tell(new JobReply.Refused(gate.ExplainRefusal("job", put.Job.Value, feature)));
        return true;
    }

    // Release 0.2.0 cannot read a MarkedSucceeded event, so the store is upgraded to format 3 before a partition gets
    // the command.
    public void AwaitFormat(JobCommand.MarkSucceeded mark, IActorRef asker, FormatGate gate)
    {
        var asked = new RoutedCommand(mark, asker);
        _ = gate.EnableAsync(StoreFormat.V3)
            .PipeTo(self, success: passed => new MarkFormatDecided(
                asked,
                passed ? null : FormatGate.ExplainMarkRefusal(gate.GetBlockingNodes(StoreFormat.V3))
            ));
    }

    public void OnMarkFormatDecided(MarkFormatDecided mark)
    {
        if (mark.Refusal is { } refusal)
            mark.Asked.Asker.Tell(new JobReply.Refused(refusal));
        else
            partitions.Route(mark.Asked.Command.Job, mark.Asked);
    }

    internal sealed record MarkFormatDecided(RoutedCommand Asked, string? Refusal) : INoSerializationVerificationNeeded;

    internal sealed record FormatDecided;
}
