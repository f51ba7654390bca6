using Dcron.Actors.ClusterState;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler.Calendars;

/// <summary>A pending calendar deletion. Collects from each partition the jobs that still use the calendar.</summary>
internal sealed class CalendarDeletion
{
    private readonly PartitionAckTracker partitionAcknowledgements;
    private readonly Dictionary<int, CalendarUsers> usersByPartition = [];

    public CalendarDeletion(CalendarId calendar, int partitions)
    {
        Calendar = calendar;
        partitionAcknowledgements = new PartitionAckTracker(partitions);
        partitionAcknowledgements.RequestFromAllPartitions(0);
    }

    public CalendarId Calendar { get; }

    /// <summary>Null once all partitions have answered.</summary>
    public DateTimeOffset? NextResendAt => partitionAcknowledgements.NextResendAt;

    /// <summary>Why the calendar cannot be deleted, or null if unused. Valid once all partitions answered.</summary>
    public string? RefusalReason =>
        CalendarRules.WhyCannotDelete(
            Calendar,
            usersByPartition.Values.Sum(a => a.JobCount),
            usersByPartition.Values.SelectMany(a => a.SampleJobs)
        );

    public IReadOnlyList<int> TakePartitionsToQuery(DateTimeOffset now) =>
        partitionAcknowledgements.TakePartitionsDueForSend(now);

    /// <summary>Invalidates a partition's answer, because its jobs may use the calendar again.</summary>
    public void RequeryPartition(int partition) => partitionAcknowledgements.RequestFromPartition(partition);

    public void RecordAnswer(CalendarUsers answer)
    {
        usersByPartition[answer.Partition] = answer;
        partitionAcknowledgements.Acknowledge(answer.Partition, 0, []);
    }
}
