using System.Collections.Immutable;
using Dcron.Core.Jobs;
using Dcron.Core.Rules;

namespace Dcron.Actors.Scheduler.Partitions;

internal sealed partial class PartitionRound
{
    private readonly List<object> toScheduler = [];

    /// <summary>Messages for the scheduler, or for other partitions through it, to send once the events are durable.</summary>
    public IReadOnlyList<object> ToScheduler => toScheduler;

    private void Take(ParentEnds told)
    {
        // Do not acknowledge for a quarantined job, so that the results are resent until it is updated.
        if (partition.Quarantine.FaultOf(told.Follower) is not null) return;
        // Acknowledge for a job that no longer exists, but not for one whose rules throw.
        var heard = partition.Jobs.Find(told.Follower) is null;
        if (!heard)
        {
            Decide(told.Follower, before =>
            {
                var decision = Ruled(before, d => Joins.Hear(d, told.Parent, told.Epoch, told.Ends));
                heard = true;
                return decision;
            });
        }

        if (heard) toScheduler.Add(new EndsHeard(told.Parent, told.Follower, told.Epoch, told.Ends[^1].Number));
    }

    private void Take(EndsHeard heard)
    {
        partition.UndeliveredEnds.Answered(heard);
        if (partition.Jobs.Find(heard.Parent) is not { } job || job.ParentOutbox.Epoch != heard.Epoch) return;
        if (!job.ParentOutbox.Undelivered.Any(u => u.Number <= heard.Number && u.Followers.Contains(heard.Follower))) return;
        Decide(heard.Parent, before => Joins.Told(before!, context, heard.Follower, heard.Number));
    }

    private void Take(Inquiry inquiry)
    {
        if (inquiry.Next is { } asked)
        {
            if (inquiry.Ask(partition.Jobs.Find(asked), context with { Fault = partition.Quarantine.FaultOf(asked) }) is { } further) toScheduler.Add(further);
        }
        else if (partition.Jobs.Find(inquiry.Follower) is not null && partition.Quarantine.FaultOf(inquiry.Follower) is null)
        {
            Decide(inquiry.Follower, before => Ruled(before, d => Joins.HearNothing(d, inquiry.Parent, inquiry.Due, inquiry.Suffix, inquiry.Cause!)));
        }
    }

    private static ImmutableArray<JobId> ParentsOf(JobState? job) => job is { Deleted: false } ? job.Parents : [];

    private void NoteParents(JobId id, JobState? before, JobState? after)
    {
        var parents = ParentsOf(after);
        if (!ParentsOf(before).SequenceEqual(parents)) toScheduler.Add(new ParentsSaved(id, 0, parents));
    }
}
