using Akka.Actor;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler;

// The checks and journal writes that precede routing a put or delete to a partition.
internal sealed partial class SchedulerActor
{
    private void Put(JobCommand.Put put, IActorRef asker, bool mayWait)
    {
        if (HoldForFormat(put, asker, mayWait))
            return;
        if (put is { Definition.Schedule: AfterSchedule after, Saved: not { Deleted: true } })
            PutDependentJob(put, after, asker);
        else
            SupersedeAndRoute(put, asker);
    }

    private void RetryPuts(bool mayWait)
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
        PublishDependents();
        if (state.Parents.Has(put.Job, after.Jobs))
        {
            Route(put.Job, asked);
            return;
        }

        PersistAsync(new ParentsNoted(put.Job, after.Jobs), e =>
        {
            state.Apply(e);
            Route(put.Job, asked);
            if (state.Parents.IsSaveDue)
                Save();
        });
    }

    private void SupersedeAndRoute(JobCommand command, IActorRef asker)
    {
        RefuseSupersededPuts(command.Job);
        Route(command.Job, new RoutedCommand(command, asker));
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
        if (options.Formats is not { } gate || JobFormats.FindFormat3Feature(put.Definition) is not { } feature)
            return false;
        var passing = gate.EnableAsync(StoreFormat.V3);
        if (mayWait && !passing.IsCompleted)
        {
            puts.Add(put, asker, clock.Now());
            _ = passing.PipeTo(Self, success: _ => new FormatDecided());
            return true;
        }

        if (passing is { IsCompletedSuccessfully: true, Result: true })
            return false;
        asker.Tell(new JobReply.Refused(gate.ExplainRefusal("job", put.Job.Value, feature)));
        return true;
    }

    private sealed record FormatDecided;
}
