namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Exchanges results and probes between a partition's jobs and their parents and dependents.</summary>
internal sealed class PartitionDependencies(JobTable jobs, Quarantine quarantine)
{
    /// <summary>Results that dependent jobs have not acknowledged yet.</summary>
    public UndeliveredEnds UndeliveredEnds { get; } = new();

    /// <summary>The jobs that wait for their parents.</summary>
    public Inquiries Inquiries { get; } = new();

    /// <summary>The dependents of each job in the whole cluster.</summary>
    public ImmutableDictionary<JobId, ImmutableArray<JobId>> Dependents { get; set; } =
        ImmutableDictionary<JobId, ImmutableArray<JobId>>.Empty;

    /// <summary>The parents of each dependent job of this partition.</summary>
    public ImmutableDictionary<JobId, ImmutableArray<JobId>> Parents =>
        jobs.All.Where(j => !j.Deleted && !j.Parents.IsEmpty).ToImmutableDictionary(j => j.Name, j => j.Parents);

    public void Track(JobId id, JobState? job, DateTimeOffset now)
    {
        UndeliveredEnds.Track(id, job);
        Inquiries.Track(id, job, now);
    }

    /// <summary>Tells the scheduler which parents the job has after a command that holds a reservation.</summary>
    public void SettleReservation(PartitionRound round, RoutedCommand asked)
    {
        var id = asked.Command.Job;
        if (asked.Reservation > 0)
            round.SendToScheduler(new ParentsSaved(id, asked.Reservation, ParentsOf(jobs.Find(id))));
    }

    public void HandleParentResults(PartitionRound round, ParentResults results)
    {
        // Do not acknowledge for a quarantined job, so that the results are resent until it is updated.
        if (quarantine.FaultOf(results.Dependent) is not null)
            return;
        // Acknowledge for a job that no longer exists, but not for one whose rules throw.
        var acknowledge = jobs.Find(results.Dependent) is null;
        if (!acknowledge)
        {
            round.Decide(results.Dependent, before =>
            {
                var decision = round.ApplyRuleAndPlan(before, d =>
                    Joins.ApplyParentResults(d, results.Parent, results.Epoch, results.Ends)
                );
                acknowledge = true;
                return decision;
            });
        }

        if (acknowledge)
            round.SendToScheduler(
                new ParentResultsAcknowledged(results.Parent, results.Dependent, results.Epoch, results.Ends[^1].Number)
            );
    }

    public void HandleResultsAcknowledged(PartitionRound round, ParentResultsAcknowledged ack)
    {
        UndeliveredEnds.Acknowledge(ack);
        if (jobs.Find(ack.Parent) is not { } job || job.ParentOutbox.Epoch != ack.Epoch)
            return;
        if (!job.ParentOutbox.Undelivered.Any(u => u.Number <= ack.Number && u.Dependents.Contains(ack.Dependent)))
            return;
        round.Decide(ack.Parent, before => Joins.RecordDelivery(before!, round.Context, ack.Dependent, ack.Number));
    }

    public void HandleInquiry(PartitionRound round, UpstreamProbe inquiry)
    {
        if (inquiry.Next is { } asked)
        {
            var known = round.Context with { Fault = quarantine.FaultOf(asked) };
            if (inquiry.CheckNext(jobs.Find(asked), known) is { } further)
                round.SendToScheduler(further);
        }
        else if (jobs.Find(inquiry.Dependent) is not null && quarantine.FaultOf(inquiry.Dependent) is null)
        {
            round.Decide(inquiry.Dependent, before =>
                round.ApplyRuleAndPlan(before, d =>
                    Joins.ApplyMissingParentResult(d, inquiry.Parent, inquiry.Due, inquiry.Suffix, inquiry.Cause!)
                )
            );
        }
    }

    public static void ReportParentChanges(PartitionRound round, JobId id, JobState? before, JobState? after)
    {
        var parents = ParentsOf(after);
        if (!ParentsOf(before).SequenceEqual(parents))
            round.SendToScheduler(new ParentsSaved(id, 0, parents));
    }

    private static ImmutableArray<JobId> ParentsOf(JobState? job) => job is { Deleted: false } ? job.Parents : [];
}
