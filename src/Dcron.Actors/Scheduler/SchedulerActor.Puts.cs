using Akka.Actor;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Schedules;

namespace Dcron.Actors.Scheduler;

// The checks and journal writes that precede routing a put or delete to a partition.
internal sealed partial class SchedulerActor
{
    private void Put(JobCommand.Put put, IActorRef asker, bool mayWait)
    {
        if (HoldForFormat(put, asker, mayWait)) return;
        if (put is { Definition.Schedule: AfterSchedule after, Saved: not { Deleted: true } }) PutAfter(put, after, asker);
        else Overtake(put, asker);
    }

    private void RetryPuts(bool mayWait)
    {
        foreach (var (put, asker) in puts.TakeAll(clock.Now())) Put(put, asker, mayWait);
    }

    private void PutAfter(JobCommand.Put put, AfterSchedule after, IActorRef asker)
    {
        if (!follows.IsComplete) puts.Add(put, asker, clock.Now());
        else if (follows.Refuse(put.Job, after.Jobs) is { } refusal) asker.Tell(refusal);
        else Reserve(put, after, asker);
    }

    // The parents' partitions and the journal must know the dependency before the job is saved.
    private void Reserve(JobCommand.Put put, AfterSchedule after, IActorRef asker)
    {
        RefuseOvertaken(put.Job);
        var asked = new Asked(put, asker, follows.Reserve(put.Job, after.Jobs));
        TellFollowers();
        if (state.Parents.Has(put.Job, after.Jobs))
        {
            Route(put.Job, asked);
            return;
        }

        PersistAsync(new ParentsNoted(put.Job, after.Jobs), e =>
        {
            state.Apply(e);
            Route(put.Job, asked);
            if (state.Parents.IsSaveDue) Save();
        });
    }

    private void Overtake(JobCommand command, IActorRef asker)
    {
        RefuseOvertaken(command.Job);
        Route(command.Job, new Asked(command, asker));
    }

    // A waiting put is older than this command, and must not undo it later.
    private void RefuseOvertaken(JobId job)
    {
        foreach (var (asker, reply) in puts.TakeOvertaken(job)) asker.Tell(reply);
    }

    /// <summary>A job that release 0.2.0 cannot read needs format 3. Returns true if the request is refused or waits for the store's upgrade.</summary>
    /// <param name="mayWait">False if the request has already waited for one upgrade attempt, because its client would not wait longer.</param>
    private bool HoldForFormat(JobCommand.Put put, IActorRef asker, bool mayWait)
    {
        if (options.Formats is not { } gate || JobFormats.Format3Feature(put.Definition) is not { } feature) return false;
        var passing = gate.PassAsync(StoreFormat.V3);
        if (mayWait && !passing.IsCompleted)
        {
            puts.Add(put, asker, clock.Now());
            _ = passing.PipeTo(Self, success: _ => new FormatDecided());
            return true;
        }

        if (passing is { IsCompletedSuccessfully: true, Result: true }) return false;
        asker.Tell(new JobReply.Refused(gate.ExplainRefusal("job", put.Job.Value, feature)));
        return true;
    }

    private sealed record FormatDecided;
}
