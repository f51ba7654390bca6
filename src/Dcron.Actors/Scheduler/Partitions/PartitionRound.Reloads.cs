namespace Dcron.Actors.Scheduler.Partitions;

// Handles reloads that change an executor's tags or the scheduler's concurrency limits.
internal sealed partial class PartitionRound
{
    // Runs for every ledger, because the tags may have changed while no scheduler was active.
    private void RevokeMismatched(NodeInfo node, List<JobState> jobsOnNode)
    {
        foreach (
            var job in jobsOnNode.Where(job =>
                !Targeting.Matches(job.Definition.EffectiveTarget, node) && partition.Jobs.Find(job.Name) is not null
            )
        )
            Decide(job.Name, before =>
                ApplyRuleAndPlan(before, d =>
                    Results.RevokeUnstarted(d, node.Incarnation, "its node no longer has the target's tags")
                )
            );
    }

    private void HandleLimitsChanged(LimitsChanged changed)
    {
        var before = partition.Slots.Limits;
        var after = changed.Limits;
        if (ReferenceEquals(before, after))
            return;
        partition.Slots.Limits = after;
        // Grant numbers start again in the scheduler's new queue.
        lastAppliedGrant = 0;
        reportsAllSlots = true;
        foreach (
            var job in partition
                .Jobs.All.Where(job =>
                    !before.GetLimitNames(job.Definition).SequenceEqual(after.GetLimitNames(job.Definition))
                )
                .ToList()
        )
        {
            partition.Jobs.LeaveFastPath(job.Name);
            partition.Feed.MarkChanged(job.Name);
            // Attempts that were armed ahead hold no slot, and would start beyond a new limit.
            var isNewlyLimited = after.GetLimitNames(job.Definition).Except(before.GetLimitNames(job.Definition)).Any();
            Decide(job.Name, state => ApplyRuleAndPlan(state, decision =>
                {
                    if (isNewlyLimited)
                        Results.RevokeUnstarted(decision, on: null, "a new concurrency limit applies to it");
                }));
        }
    }
}
