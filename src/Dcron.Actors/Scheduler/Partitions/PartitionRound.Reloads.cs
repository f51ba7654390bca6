using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Rules;

namespace Dcron.Actors.Scheduler.Partitions;

// Handles reloads that change an executor's tags or the scheduler's concurrency limits.
internal sealed partial class PartitionRound
{
    // Runs for every ledger, because the tags may have changed while no scheduler was active.
    private void RevokeMismatched(NodeInfo node, List<JobState> there)
    {
        foreach (var job in there.Where(job => !Targeting.Matches(job.Definition.Demand, node) && partition.Jobs.Find(job.Name) is not null))
            Decide(job.Name, before => Ruled(before, d => Results.RevokeUnstarted(d, node.Incarnation, "its node no longer has the target's tags")));
    }

    private void Take(LimitsChanged changed)
    {
        var (before, after) = (partition.Slots.Limits, changed.Limits);
        if (ReferenceEquals(before, after)) return;
        partition.Slots.Limits = after;
        // Grant numbers start again in the scheduler's new queue.
        (heardGrant, tellsAllSlots) = (0, true);
        foreach (var job in partition.Jobs.All.Where(job => !before.Of(job.Definition).SequenceEqual(after.Of(job.Definition))).ToList())
        {
            partition.Jobs.LeaveFastPath(job.Name);
            partition.Feed.Note(job.Name);
            // Attempts that were armed ahead hold no slot, and would start beyond a new limit.
            var isNewlyLimited = after.Of(job.Definition).Except(before.Of(job.Definition)).Any();
            Decide(job.Name, state => Ruled(state, decision =>
            {
                if (isNewlyLimited) Results.RevokeUnstarted(decision, on: null, "a new concurrency limit applies to it");
            }));
        }
    }
}
