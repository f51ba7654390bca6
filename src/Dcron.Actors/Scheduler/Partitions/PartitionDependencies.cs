namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Exchanges results and probes between a partition's jobs and their parents and dependents.</summary>
internal sealed class PartitionDependencies(JobTable jobs, Quarantine quarantine)
{
    /// <summary>Results that dependent jobs have not acknowledged yet.</summary>
    public ParentResultOutbox UndeliveredParentResults { get; } = new();

    /// <summary>The jobs that wait for their parents.</summary>
    public UpstreamProbeTracker UpstreamProbes { get; } = new();

    /// <summary>The dependents of each job in the whole cluster.</summary>
    public ImmutableDictionary<JobId, ImmutableArray<JobId>> DependentsByParent { get; set; } =
        ImmutableDictionary<JobId, ImmutableArray<JobId>>.Empty;

    /// <summary>The parents of each dependent job of this partition.</summary>
    public ImmutableDictionary<JobId, ImmutableArray<JobId>> ParentsByJob =>
        jobs.AllJobs.Where(j => !j.Deleted && !j.Parents.IsEmpty).ToImmutableDictionary(j => j.Name, j => j.Parents);

    public void TrackJob(JobId id, JobState? job, DateTimeOffset now)
    {
        UndeliveredParentResults.TrackParentJob(id, job);
        UpstreamProbes.Track(id, job, now);
    }

    /// <summary>Reports the job's resulting parents to the scheduler, which reserved the job's dependencies before it
    /// routed the command.</summary>
    public void CompleteReservation(PartitionRound round, RoutedCommand asked)
    {
        var id = asked.Command.Job;
        if (asked.ReservationNumber > 0)
            round.SendToScheduler(new ParentsSaved(id, asked.ReservationNumber, GetParents(jobs.Find(id))));
    }

    public void HandleParentResults(PartitionRound round, ParentResults results)
    {
        // Do not acknowledge for a quarantined job, so that the results are resent until it is updated.
        if (quarantine.GetQuarantineReason(results.Dependent) is not null)
            return;
        // If the job no longer exists, acknowledge the results. If the job's scheduling rules throw, do not acknowledge
        // them.
        var acknowledge = jobs.Find(results.Dependent) is null;
        if (!acknowledge)
        {
            round.DecideAndCommit(results.Dependent, before =>
            {
                var decision = round.ApplyRuleAndPlan(before, d =>
                    Joins.ApplyParentResults(d, results.Parent, results.Epoch, results.UnacknowledgedResults)
                );
                acknowledge = true;
                return decision;
            });
        }

        if (!acknowledge)
            return;
        var last = results.UnacknowledgedResults[^1].Number;
        round.SendToScheduler(new ParentResultsAcknowledged(results.Parent, results.Dependent, results.Epoch, last));
    }

    public void HandleResultsAcknowledged(PartitionRound round, ParentResultsAcknowledged ack)
    {
        UndeliveredParentResults.Acknowledge(ack);
        if (jobs.Find(ack.Parent) is not { } job || job.ParentOutbox.Epoch != ack.Epoch)
            return;
        var undelivered = job.ParentOutbox.Undelivered;
        if (!undelivered.Any(u => u.Number <= ack.LastResultNumber && u.Dependents.Contains(ack.Dependent)))
            return;
        round.DecideAndCommit(ack.Parent, before =>
            Joins.RecordDelivery(before!, round.Context, ack.Dependent, ack.LastResultNumber)
        );
    }

    public void HandleUpstreamProbe(PartitionRound round, UpstreamProbe inquiry)
    {
        if (inquiry.NextJobToCheck is { } asked)
        {
            var known = round.Context with { QuarantineReason = quarantine.GetQuarantineReason(asked) };
            if (inquiry.CheckNextJob(jobs.Find(asked), known) is { } further)
                round.SendToScheduler(further);
        }
        else if (jobs.Find(inquiry.Dependent) is not null && quarantine.GetQuarantineReason(inquiry.Dependent) is null)
        {
            round.ApplyRuleToJob(inquiry.Dependent, d =>
                Joins.ApplyMissingParentResult(
                    d,
                    inquiry.Parent,
                    inquiry.Due,
                    inquiry.ExecutionSuffix,
                    inquiry.MissingResultCause!
                )
            );
        }
    }

    public static void ReportParentChanges(PartitionRound round, JobId id, JobState? before, JobState? after)
    {
        var parents = GetParents(after);
        if (!GetParents(before).SequenceEqual(parents))
            round.SendToScheduler(new ParentsSaved(id, 0, parents));
    }

    private static ImmutableArray<JobId> GetParents(JobState? job) => job is { Deleted: false } ? job.Parents : [];
}
