using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Answers client queries from a partition's state.</summary>
internal static class PartitionQueries
{
    public static object Evaluate(this FindJob query, Partition partition, DateTimeOffset now)
    {
        var job = partition.Jobs.Find(query.Job);
        var found = job is { Deleted: false }
            ? new JobFound(JobViews.CreateJobView(job, partition, now))
            {
                Calendars = job.Definition.AppliedCalendars,
                Roster = query.WithRoster ? partition.Roster.Current : Roster.None,
            }
            : new JobFound(null);
        if (query.WithDeleted)
            found = found with { Deleted = partition.DeletedJobs.Find(query.Job, now) };
        if (!query.WithRuns)
            return found;
        var left = job is { Deleted: true } ? JobViews.CreateOpenExecutionViews(job, partition, now) : [];
        var closed = partition.ClosedExecutions.GetForJob(query.Job, now);
        return found with { Left = left, Closed = [.. closed.Select(JobViews.CreateEndedExecutionView)] };
    }

    public static object Evaluate(this ListJobs query, Partition partition, DateTimeOffset now)
    {
        if (query.Deleted)
        {
            var (deleted, more) = partition.DeletedJobs.ListAfter(query.After, query.Limit, now);
            return new JobsListed([], more) { Deleted = deleted };
        }

        var jobs = partition.Jobs.ListAfter(query.After, query.Limit).ToList();
        var views = jobs.Take(query.Limit).Select(j => JobViews.CreateJobView(j, partition, now));
        return new JobsListed([.. views], jobs.Count > query.Limit);
    }

    public static object Evaluate(this AskEarlier query, Partition partition, DateTimeOffset now) =>
        partition.Jobs.Find(query.Job) is { Deleted: false } job
            ? new EarlierFound(true, job.EarlierDefinitions)
            : new EarlierFound(false, []);

    public static object Evaluate(this AskOpen query, Partition partition, DateTimeOffset now)
    {
        var job = partition.Jobs.Find(query.Id.Job);
        if (job?.FindOpenExecution(query.Id) is { } open)
            return new OpenFound(JobViews.CreateOpenExecutionView(job, open, partition, now));
        var closed = partition.ClosedExecutions.Find(query.Id, now);
        return new OpenFound(null) { Closed = closed is null ? null : JobViews.CreateEndedExecutionView(closed) };
    }
}

/// <summary>A client query, answered from durable state.</summary>
internal sealed record PartitionQuery(Func<Partition, DateTimeOffset, object> BuildResponse, IActorRef ReplyTo);
