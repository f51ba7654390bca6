using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Projection;

/// <summary>Maintains the read model of all jobs. Runs on every API node at /user/projection. It keeps renewing its
/// subscription to the scheduler's partitions, and requests a full reload after a gap. A restart loses its state, but
/// readers keep the last read model.</summary>
internal sealed class ProjectionActor : UntypedActor
{
    public const string Name = "projection";

    private const int MaxPromptChanges = 1000;

    private static readonly TimeSpan MinPublishInterval = TimeSpan.FromMilliseconds(250),
        MaxPublishInterval = TimeSpan.FromSeconds(2);

    // Just under two housekeeping ticks, at which an idle node checks it.
    private static readonly TimeSpan SubscriptionRenewalInterval = TimeSpan.FromSeconds(1.9);
    private static readonly TimeSpan FastSubscriptionRenewalInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan StaleAfter = TimeSpan.FromSeconds(5);

    private readonly JobProjection projection;
    private readonly ICanTell scheduler;
    private readonly TimeProvider clock;
    private readonly WakeTimer timer;
    private readonly Dictionary<JobId, JobView?> unpublishedChanges = [];
    private readonly NextDueTimeTracker dueTimeTracker = new();
    private PartitionFeed[] partitionFeeds = [];
    private ImmutableDictionary<JobId, LeftoverExecutions> leftoversByJob;
    private JobReadModel readModel;
    private long awaitedChangeNumber;
    private long publishedChangeNumber;
    private DateTimeOffset renewSubscriptionAt;
    private DateTimeOffset publishAt;

    public ProjectionActor(JobProjection projection, ICanTell scheduler, TimeProvider clock)
    {
        this.projection = projection;
        this.scheduler = scheduler;
        this.clock = clock;
        readModel = projection.Current;
        leftoversByJob = readModel.LeftoversByJob;
        timer = new WakeTimer(clock, Self);
    }

    protected override void PreStart()
    {
        var self = Self;
        projection.OnChangeAwaited = change => self.Tell(new ChangeAwaited(change), ActorRefs.NoSender);
        // A reader may have started waiting before the callback was set.
        awaitedChangeNumber = projection.LastChangeNumber;
        RenewSubscriptionAndPublish();
    }

    protected override void PostStop() => timer.Dispose();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case JobsUpdate m:
                HandleUpdate(m);
                break;
            case ChangeAwaited m when m.ChangeNumber > awaitedChangeNumber:
                awaitedChangeNumber = m.ChangeNumber;
                renewSubscriptionAt = default;
                break;
            case ChangeAwaited or Wake:
                break;
            default:
                Unhandled(message);
                return;
        }

        RenewSubscriptionAndPublish();
    }

    private void HandleUpdate(JobsUpdate update)
    {
        var now = clock.Now();
        if (partitionFeeds.Length != update.Partitions)
            partitionFeeds = [.. Enumerable.Range(0, update.Partitions).Select(_ => new PartitionFeed(now))];
        var feed = partitionFeeds[update.Partition];
        var wasBroken = feed.HasMissedUpdate;
        var gone = feed.AcceptUpdate(update, Sender, () => GetKnownJobs(update), now);
        if (gone is null)
        {
            if (!wasBroken && feed.HasMissedUpdate)
                renewSubscriptionAt = default;
            return;
        }

        foreach (var job in gone.Where(update.IsJobInPartition))
            unpublishedChanges[job] = null;
        var updatedJobs = update.Jobs.Select(job => job.Definition.Name);
        UpdateLeftovers(update, gone.Where(update.IsJobInPartition).Concat(updatedJobs));
        foreach (var job in update.Jobs)
        {
            var before = FindJob(job.Definition.Name);
            dueTimeTracker.Track(job, before);
            unpublishedChanges[job.Definition.Name] = ReuseDefinition(job, before);
        }
    }

    private void UpdateLeftovers(JobsUpdate update, IEnumerable<JobId> jobs)
    {
        var left = update.Left.ToLookup(open => open.Id.Job);
        var unrecorded = update.Unrecorded.ToLookup(id => id.Job);
        foreach (var job in jobs)
        {
            if (left.Contains(job) || unrecorded.Contains(job))
                leftoversByJob = leftoversByJob.SetItem(job, new([.. left[job]], [.. unrecorded[job]]));
            else
                leftoversByJob = leftoversByJob.Remove(job);
        }
    }

    // Remote updates deserialize an unchanged definition into a new object each time. Reuse the existing one.
    private static JobView ReuseDefinition(JobView job, JobView? before)
    {
        if (before is null || ReferenceEquals(before.Definition, job.Definition))
            return job;
        return before.Definition.Equals(job.Definition) ? job with { Definition = before.Definition } : job;
    }

    private IEnumerable<JobId> GetKnownJobs(JobsUpdate update) =>
        readModel
            .Jobs.Select(j => j.Definition.Name)
            .Concat(unpublishedChanges.Keys)
            .Concat(leftoversByJob.Keys)
            .Where(update.IsJobInPartition);

    private void RenewSubscriptionAndPublish()
    {
        var now = clock.Now();
        var stale = GetStaleSince(now);
        projection.SetDeferredJobCount(partitionFeeds.Sum(f => f.DeferredJobCount));
        if (now.HasReachedDeadline(renewSubscriptionAt, SubscriptionRenewalInterval))
            RenewSubscription(now, soon: stale is not null || !IsFullyLoaded);
        if (stale is null || Array.Exists(partitionFeeds, IsLive))
            AdvanceDueTimes(now, FindLiveJob);
        var mark = partitionFeeds.Length == 0 ? 0 : partitionFeeds.Min(f => f.ConfirmedChangeNumber);
        var hasChanges =
            unpublishedChanges.Count > 0
            || IsFullyLoaded != readModel.IsFullyLoaded
            || stale is null != readModel.StaleSince is null;
        // Publish at once if a reader is waiting for its own change.
        if (mark > publishedChangeNumber || (hasChanges && now.HasReachedDeadline(publishAt, MaxPublishInterval)))
            PublishReadModel(now, stale, mark);
        if (!hasChanges && stale is null && IsFullyLoaded)
            timer.WakeAtNextTick();
        else
            timer.WakeAt(hasChanges && publishAt < renewSubscriptionAt ? publishAt : renewSubscriptionAt);

        bool IsLive(PartitionFeed feed) => now - feed.LastCompleteUpdateAt <= StaleAfter;
        JobView? FindLiveJob(JobId job) =>
            stale is null || IsLive(partitionFeeds[job.GetPartition(partitionFeeds.Length)]) ? FindJob(job) : null;
    }

    // Copying thousands of views would delay their jobs' starts, and their results are about to replace them anyway.
    private void AdvanceDueTimes(DateTimeOffset now, Func<JobId, JobView?> find)
    {
        var overdue = dueTimeTracker.AdvanceElapsedDueTimes(now - StaleAfter, find);
        var recent = dueTimeTracker.AdvanceElapsedDueTimes(now, find).Take(MaxPromptChanges - unpublishedChanges.Count);
        foreach (var job in overdue.Concat(recent))
            unpublishedChanges[job.Definition.Name] = job;
    }

    private bool IsFullyLoaded => partitionFeeds.Length > 0 && partitionFeeds.All(f => f.HasEverLoadedAllJobs);

    private JobView? FindJob(JobId job) =>
        unpublishedChanges.TryGetValue(job, out var told) ? told : readModel.Find(job);

    private DateTimeOffset? GetStaleSince(DateTimeOffset now)
    {
        var live = partitionFeeds.Min(f => f.HasEverLoadedAllJobs ? f.LastCompleteUpdateAt : (DateTimeOffset?)null);
        return now - live > StaleAfter ? live : null;
    }

    private void RenewSubscription(DateTimeOffset now, bool soon)
    {
        var withGaps = partitionFeeds.Index().Where(f => f.Item.HasMissedUpdate).Select(f => f.Index);
        scheduler.Tell(new FollowJobs([.. withGaps], awaitedChangeNumber), Self);
        renewSubscriptionAt = now + (soon ? FastSubscriptionRenewalInterval : SubscriptionRenewalInterval);
    }

    private void PublishReadModel(DateTimeOffset now, DateTimeOffset? stale, long mark)
    {
        readModel = readModel.WithChanges(unpublishedChanges, leftoversByJob, IsFullyLoaded, stale);

        // Publish less often under load: many changes touch every block, which costs as much as a full rebuild.
        var minPause = MinPublishInterval.TotalMilliseconds;
        var maxPause = MaxPublishInterval.TotalMilliseconds;
        var pause = TimeSpan.FromMilliseconds(Math.Clamp(unpublishedChanges.Count, minPause, maxPause));
        unpublishedChanges.Clear();
        publishedChangeNumber = mark;
        publishAt = now + pause;
        projection.Publish(readModel, mark);
    }

    private sealed record ChangeAwaited(long ChangeNumber);
}
