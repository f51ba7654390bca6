using Dcron.Actors.ClusterState;
using Dcron.Actors.History;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Scheduler.Partitions;

namespace Dcron.Actors.Scheduler;

/// <summary>Makes the history trim idle jobs, because it otherwise learns a job's retention limits only from new
/// records. A job is reviewed after an edit, and daily while it is idle. Nothing is stored: a review that a failover
/// interrupts happens the next day.</summary>
internal sealed class RetentionReview(IReadOnlyList<IActorRef> partitions, ICanTell history, TimeProvider clock)
    : UntypedActor
{
    private const int MinutesPerDay = 24 * 60;
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1),
        JobIdleThreshold = TimeSpan.FromHours(1);

    private readonly WakeTimer timer = new(clock, Context.Self);
    private DateTimeOffset lastReviewAt = clock.Now();

    public static SchedulerFeature Feature { get; } = new("retention", term =>
        {
            var history = term.System.ActorSelection($"/user/{ClusterPeers.HistoryName}");
            return Props.Create(() => new RetentionReview(term.Partitions, history, term.Clock));
        });

    /// <summary>Whether the job's review falls in (after, through]. A hash of the name spreads the daily reviews over
    /// the day.</summary>
    internal static bool IsReviewDue(JobState job, DateTimeOffset after, DateTimeOffset through)
    {
        if (job.Deleted || job.Last.IsEmpty)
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
            case TrimJobs:
                break;
            default:
                Unhandled(message);
                break;
        }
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
