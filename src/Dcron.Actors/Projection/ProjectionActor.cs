using System.Collections.Immutable;
using Akka.Actor;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Core.Jobs;

namespace Dcron.Actors.Projection;

/// <summary>Maintains the read model of all jobs. Runs on every API node at /user/projection. It keeps renewing its subscription to the scheduler's partitions, and requests a full reload after a gap. A restart loses its state, but readers keep the last read model.</summary>
internal sealed class ProjectionActor : UntypedActor
{
    public const string Name = "projection";

    private static readonly TimeSpan Between = TimeSpan.FromMilliseconds(250), LongestBetween = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Renew = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RenewSoon = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(5);

    private readonly JobProjection projection;
    private readonly ICanTell scheduler;
    private readonly TimeProvider clock;
    private readonly WakeTimer timer;
    private readonly Dictionary<JobId, JobView?> changed = [];
    private readonly PassedTimes passed = new();
    private PartitionFeed[] feeds = [];
    private ImmutableDictionary<JobId, JobRemains> remains;
    private JobReadModel picture;
    private long wanted;
    private long shownMark;
    private DateTimeOffset askAt;
    private DateTimeOffset showAt;

    public ProjectionActor(JobProjection projection, ICanTell scheduler, TimeProvider clock)
    {
        (this.projection, this.scheduler, this.clock) = (projection, scheduler, clock);
        picture = projection.Current;
        remains = picture.Remains;
        timer = new WakeTimer(clock, Self);
    }

    protected override void PreStart()
    {
        var self = Self;
        projection.Wanted = change => self.Tell(new ChangeWanted(change), ActorRefs.NoSender);
        // A reader may have started waiting before the callback was set.
        wanted = projection.Written;
        Work();
    }

    protected override void PostStop() => timer.Dispose();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case JobsUpdate m: Take(m); break;
            case ChangeWanted m when m.Change > wanted: (wanted, askAt) = (m.Change, default); break;
            case ChangeWanted or Wake: break;
            default: Unhandled(message); return;
        }

        Work();
    }

    private void Take(JobsUpdate told)
    {
        var now = clock.Now();
        if (feeds.Length != told.Partitions) feeds = [.. Enumerable.Range(0, told.Partitions).Select(_ => new PartitionFeed(now))];
        var feed = feeds[told.Partition];
        var wasBroken = feed.Broken;
        var gone = feed.Take(told, Sender, () => KnownOf(told), now);
        if (gone is null)
        {
            if (!wasBroken && feed.Broken) askAt = default;
            return;
        }

        foreach (var job in gone.Where(told.Speaks)) changed[job] = null;
        TakeRemains(told, gone.Where(told.Speaks).Concat(told.Jobs.Select(job => job.Definition.Name)));
        foreach (var job in told.Jobs)
        {
            var before = Find(job.Definition.Name);
            passed.Note(job, before);
            changed[job.Definition.Name] = WithKnown(job, before);
        }
    }

    private void TakeRemains(JobsUpdate told, IEnumerable<JobId> jobs)
    {
        var (left, unrecorded) = (told.Left.ToLookup(open => open.Id.Job), told.Unrecorded.ToLookup(id => id.Job));
        foreach (var job in jobs)
        {
            if (left.Contains(job) || unrecorded.Contains(job)) remains = remains.SetItem(job, new JobRemains([.. left[job]], [.. unrecorded[job]]));
            else remains = remains.Remove(job);
        }
    }

    // Remote updates deserialize an unchanged definition into a new object each time. Reuse the existing one.
    private static JobView WithKnown(JobView job, JobView? before) =>
        before is null || ReferenceEquals(before.Definition, job.Definition) || !before.Definition.Equals(job.Definition) ? job : job with { Definition = before.Definition };

    private IEnumerable<JobId> KnownOf(JobsUpdate told) =>
        picture.Jobs.Select(j => j.Definition.Name).Concat(changed.Keys).Concat(remains.Keys).Where(told.Speaks);

    private void Work()
    {
        var now = clock.Now();
        var stale = StaleSince(now);
        projection.NoteWithheld(feeds.Sum(f => f.Withheld));
        if (now.Reaches(askAt, Renew)) Ask(now, soon: stale is not null || !IsComplete);
        if (stale is null) foreach (var job in passed.Take(now, Find)) changed[job.Definition.Name] = job;
        var mark = feeds.Length == 0 ? 0 : feeds.Min(f => f.Mark);
        var news = changed.Count > 0 || IsComplete != picture.Complete || stale is null != picture.StaleSince is null;
        // Publish at once if a reader is waiting for its own change.
        if (mark > shownMark || (news && now.Reaches(showAt, LongestBetween))) Show(now, stale, mark);
        timer.At(news && showAt < askAt ? showAt : askAt);
    }

    private bool IsComplete => feeds.Length > 0 && feeds.All(f => f.Known);

    private JobView? Find(JobId job) => changed.TryGetValue(job, out var told) ? told : picture.Find(job);

    private DateTimeOffset? StaleSince(DateTimeOffset now)
    {
        if (!IsComplete) return null;
        var live = feeds.Min(f => f.LiveAt);
        return now - live > Silence ? live : null;
    }

    private void Ask(DateTimeOffset now, bool soon)
    {
        scheduler.Tell(new FollowJobs([.. feeds.Index().Where(f => f.Item.Broken).Select(f => f.Index)], wanted), Self);
        askAt = now + (soon ? RenewSoon : Renew);
    }

    private void Show(DateTimeOffset now, DateTimeOffset? stale, long mark)
    {
        picture = picture.With(changed, remains, IsComplete, stale);

        // Publish less often under load: many changes touch every block, which costs as much as a full rebuild.
        var pause = TimeSpan.FromMilliseconds(Math.Clamp(changed.Count, Between.TotalMilliseconds, LongestBetween.TotalMilliseconds));
        changed.Clear();
        (shownMark, showAt) = (mark, now + pause);
        projection.Show(picture, mark);
    }

    private sealed record ChangeWanted(long Change);
}
