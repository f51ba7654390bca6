namespace Dcron.Actors.Scheduler.Partitions;

internal sealed partial class PartitionRound
{
    private readonly List<object> toScheduler = [];

    /// <summary>
    /// Messages for the scheduler, or for other partitions through it, to send once the events are durable.
    /// </summary>
    public IReadOnlyList<object> ToScheduler => toScheduler;

    private void HandleParentResults(ParentResults results)
    {
        // Do not acknowledge for a quarantined job, so that the results are resent until it is updated.
        if (partition.Quarantine.FaultOf(results.Dependent) is not null)
            return;
        // Acknowledge for a job that no longer exists, but not for one whose rules throw.
        var acknowledge = partition.Jobs.Find(results.Dependent) is null;
        if (!acknowledge)
        {
            Decide(results.Dependent, before =>
            {
                var decision = ApplyRuleAndPlan(before, d =>
                    Joins.ApplyParentResults(d, results.Parent, results.Epoch, results.Ends)
                );
                acknowledge = true;
                return decision;
            });
        }

        if (acknowledge)
            toScheduler.Add(
                new ParentResultsAcknowledged(results.Parent, results.Dependent, results.Epoch, results.Ends[^1].Number)
            );
    }

    private void HandleResultsAcknowledged(ParentResultsAcknowledged ack)
    {
        partition.UndeliveredEnds.Acknowledge(ack);
        if (partition.Jobs.Find(ack.Parent) is not { } job || job.ParentOutbox.Epoch != ack.Epoch)
            return;
        if (!job.ParentOutbox.Undelivered.Any(u => u.Number <= ack.Number && u.Dependents.Contains(ack.Dependent)))
            return;
        Decide(ack.Parent, before => Joins.RecordDelivery(before!, context, ack.Dependent, ack.Number));
    }

    private void HandleInquiry(UpstreamProbe inquiry)
    {
        if (inquiry.Next is { } asked)
        {
            if (
                inquiry.CheckNext(
                    partition.Jobs.Find(asked),
                    context with
                    {
                        Fault = partition.Quarantine.FaultOf(asked),
                    }
                ) is
                { } further
            )
                toScheduler.Add(further);
        }
        else if (
            partition.Jobs.Find(inquiry.Dependent) is not null
            && partition.Quarantine.FaultOf(inquiry.Dependent) is null
        )
        {
            Decide(inquiry.Dependent, before =>
                ApplyRuleAndPlan(before, d =>
                    Joins.ApplyMissingParentResult(d, inquiry.Parent, inquiry.Due, inquiry.Suffix, inquiry.Cause!)
                )
            );
        }
    }

    private static ImmutableArray<JobId> ParentsOf(JobState? job) => job is { Deleted: false } ? job.Parents : [];

    private void ReportParentChanges(JobId id, JobState? before, JobState? after)
    {
        var parents = ParentsOf(after);
        if (!ParentsOf(before).SequenceEqual(parents))
            toScheduler.Add(new ParentsSaved(id, 0, parents));
    }
}
