using Akka.Actor;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Projection;

/// <summary>
/// Maintains the read model of all jobs. Runs on every API node at /user/projection. It keeps renewing its subscription
/// to the scheduler's partitions, and requests a full reload after a gap. A restart loses its state, but readers keep
/// the last read model.
/// </summary>
internal sealed class ProjectionActor : UntypedActor
{
    public const string Name = "projection";

    private static readonly TimeSpan MinPublishInterval = TimeSpan.FromMilliseconds(250),
        MaxPublishInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RenewInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FastRenewInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan StaleAfter = TimeSpan.FromSeconds(5);

    private readonly JobProjection projection;
    private readonly ICanTell scheduler;
    private readonly TimeProvider clock;
    private readonly WakeTimer timer;
    private readonly Dictionary<JobId, JobView?> changed = [];
    private readonly PassedTimes passed = new();
    private PartitionFeed[] feeds = [];
    private ImmutableDictionary<JobId, JobRemains> remains;
    private JobReadModel readModel;
    private long awaitedChange;
    private long publishedMark;
    private DateTimeOffset renewAt;
    private DateTimeOffset publishAt;

    public ProjectionActor(JobProjection projection, ICanTell scheduler, TimeProvider clock)
    {
        this.projection = projection;
        this.scheduler = scheduler;
        this.clock = clock;
        readModel = projection.Current;
        remains = readModel.Remains;
        timer = new WakeTimer(clock, Self);
    }

    protected override void PreStart()
    {
        var self = Self;
        projection.OnChangeAwaited = change => self.Tell(new ChangeWanted(change), ActorRefs.NoSender);
        // A reader may have started waiting before the callback was set.
        awaitedChange = projection.LastChange;
        RenewAndPublish();
    }

    protected override void PostStop() => timer.Dispose();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case JobsUpdate m:
                HandleUpdate(m);
                break;
            case ChangeWanted m when m.Change > awaitedChange:
                awaitedChange = m.Change;
                renewAt = default;
                break;
            case ChangeWanted or Wake:
                break;
            default:
                Unhandled(message);
                return;
        }

        RenewAndPublish();
    }

    private void HandleUpdate(JobsUpdate update)
    {
        var now = clock.Now();
        if (feeds.Length != update.Partitions)
            feeds = [.. Enumerable.Range(0, update.Partitions).Select(_ => new PartitionFeed(now))];
        var feed = feeds[update.Partition];
        var wasBroken = feed.HasGap;
        var gone = feed.Accept(update, Sender, () => GetKnownJobs(update), now);
        if (gone is null)
        {
            if (!wasBroken && feed.HasGap)
                renewAt = default;
            return;
        }

        foreach (var job in gone.Where(update.Owns))
            changed[job] = null;
        UpdateRemains(update, gone.Where(update.Owns).Concat(update.Jobs.Select(job => job.Definition.Name)));
        foreach (var job in update.Jobs)
        {
            var before = Find(job.Definition.Name);
            passed.Track(job, before);
            changed[job.Definition.Name] = ReuseDefinition(job, before);
        }
    }

    private void UpdateRemains(JobsUpdate update, IEnumerable<JobId> jobs)
    {
        var left = update.Left.ToLookup(open => open.Id.Job);
        var unrecorded = update.Unrecorded.ToLookup(id => id.Job);
        foreach (var job in jobs)
        {
            if (left.Contains(job) || unrecorded.Contains(job))
                remains = remains.SetItem(job, new JobRemains([.. left[job]], [.. unrecorded[job]]));
            else
                remains = remains.Remove(job);
        }
    }

    // Remote updates deserialize an unchanged definition into a new object each time. Reuse the existing one.
    private static JobView ReuseDefinition(JobView job, JobView? before) =>
        before is null
        || ReferenceEquals(before.Definition, job.Definition)
        || !before.Definition.Equals(job.Definition)
            ? job
            : job with
            {
                Definition = before.Definition,
            };

    private IEnumerable<JobId> GetKnownJobs(JobsUpdate update) =>
        readModel.Jobs.Select(j => j.Definition.Name).Concat(changed.Keys).Concat(remains.Keys).Where(update.Owns);

    private void RenewAndPublish()
    {
        var now = clock.Now();
        var stale = StaleSince(now);
        projection.SetWithheldCount(feeds.Sum(f => f.Withheld));
        if (now.HasReached(renewAt, RenewInterval))
            RenewSubscription(now, soon: stale is not null || !IsComplete);
        if (stale is null)
            foreach (var job in passed.AdvancePassed(now, Find))
                changed[job.Definition.Name] = job;
        var mark = feeds.Length == 0 ? 0 : feeds.Min(f => f.Mark);
        var hasChanges =
            changed.Count > 0 || IsComplete != readModel.Complete || stale is null != readModel.StaleSince is null;
        // Publish at once if a reader is waiting for its own change.
        if (mark > publishedMark || (hasChanges && now.HasReached(publishAt, MaxPublishInterval)))
            Publish(now, stale, mark);
        timer.WakeAt(hasChanges && publishAt < renewAt ? publishAt : renewAt);
    }

    private bool IsComplete => feeds.Length > 0 && feeds.All(f => f.WasEverComplete);

    private JobView? Find(JobId job) => changed.TryGetValue(job, out var told) ? told : readModel.Find(job);

    private DateTimeOffset? StaleSince(DateTimeOffset now)
    {
        if (!IsComplete)
            return null;
        var live = feeds.Min(f => f.LiveAt);
        return now - live > StaleAfter ? live : null;
    }

    private void RenewSubscription(DateTimeOffset now, bool soon)
    {
        scheduler.Tell(
            new FollowJobs([.. feeds.Index().Where(f => f.Item.HasGap).Select(f => f.Index)], awaitedChange),
            Self
        );
        renewAt = now + (soon ? FastRenewInterval : RenewInterval);
    }

    private void Publish(DateTimeOffset now, DateTimeOffset? stale, long mark)
    {
        readModel = readModel.With(changed, remains, IsComplete, stale);

        // Publish less often under load: many changes touch every block, which costs as much as a full rebuild.
        var pause = TimeSpan.FromMilliseconds(
            Math.Clamp(changed.Count, MinPublishInterval.TotalMilliseconds, MaxPublishInterval.TotalMilliseconds)
        );
        changed.Clear();
        publishedMark = mark;
        publishAt = now + pause;
        projection.Publish(readModel, mark);
    }

    private sealed record ChangeWanted(long Change);
}
