using Dcron.Actors.ClusterState;
using Dcron.Actors.History;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Scheduler.Partitions;

namespace Dcron.Actors.Scheduler;

/// <summary>Makes the history trim idle jobs, because it otherwise learns a job's retention limits only from new
/// records. A job is reviewed after an edit, and daily while it is idle. The history of deleted jobs is trimmed
/// daily too. Nothing is stored: a review that a failover interrupts happens the next day.</summary>
internal sealed class RetentionReview(IReadOnlyList<IActorRef> partitions, ICanTell history, TimeProvider clock)
    : UntypedActor
{
    private const int MinutesPerDay = 24 * 60;
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1),
        JobIdleThreshold = TimeSpan.FromHours(1);

    private readonly WakeTimer timer = new(clock, Context.Self);
    private DateTimeOffset lastReviewAt = clock.Now();
    private DateTime? deletedJobsReviewedOn;

    public static SchedulerFeature Feature { get; } = new("retention", term =>
        {
            var history = term.System.ActorSelection($"/user/{ClusterPeers.HistoryName}");
            return Props.Create(() => new RetentionReview(term.Partitions, history, term.Clock));
        });

    /// <summary>Whether the job's review falls in (after, through]. A hash of the name spreads the daily reviews over
    /// the day.</summary>
    internal static bool IsReviewDue(JobState job, DateTimeOffset after, DateTimeOffset through)
    {
        if (!IsReviewed(job))
            return false;
        if (job.UpdatedAt > after && job.Revision > 1)
            return true;
        if (through - job.Last[0].At < JobIdleThreshold)
            return false;

        var offset = TimeSpan.FromMinutes((long)(StableHash.Compute(job.Name.Value) % MinutesPerDay));
        return (after + offset).UtcDateTime.Date != (through + offset).UtcDateTime.Date;
    }

    protected override void PreStart() => timer.WakeAt(lastReviewAt + Interval);

    protected override void PostStop() => timer.Dispose();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Wake:
                QueryJobsToTrim();
                break;
            case TrimJobs { Jobs.Count: > 0 } m:
                history.Tell(m, Self);
                break;
            case TrimDeletedJobs m:
                history.Tell(m, Self);
                break;
            case TrimJobs or Status.Failure:
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    // If a job has never run, any history under its name belongs to a deleted job.
    private static bool IsReviewed(JobState job) => !job.Deleted && !job.Last.IsEmpty;

    // Fails unless every partition responds, because the jobs of a silent partition would count as deleted.
    private async Task<TrimDeletedJobs> ListExistingJobsAsync()
    {
        var asks = partitions.Select(p =>
            p.Ask<TrimDeletedJobs>(reply => new PartitionQuery(ListNames, reply), Interval, CancellationToken.None)
        );
        return new([.. (await Task.WhenAll(asks)).SelectMany(part => part.ExistingJobs)]);

        static TrimDeletedJobs ListNames(Partition partition, DateTimeOffset now) =>
            new([
                .. partition.Jobs.FastPathJobIds,
                .. partition.Jobs.SlowPathJobs.Where(IsReviewed).Select(job => job.Name),
            ]);
    }

    private void QueryJobsToTrim()
    {
        var after = lastReviewAt;
        var through = clock.Now();
        if (through.HasReachedDeadline(after + Interval, Interval))
        {
            lastReviewAt = through;
            foreach (var partition in partitions)
                partition.Tell(new PartitionQuery(Select, Self));
            if (deletedJobsReviewedOn != through.UtcDateTime.Date)
                _ = ListExistingJobsAsync().PipeTo(Self);
            deletedJobsReviewedOn = through.UtcDateTime.Date;
        }

        timer.WakeAt(lastReviewAt + Interval);

        TrimJobs Select(Partition partition, DateTimeOffset now) =>
            new(
                partition
                    .Jobs.SlowPathJobs.Where(job => IsReviewDue(job, after, through))
                    .ToDictionary(job => job.Name, job => job.Definition.History)
            );
    }
}
