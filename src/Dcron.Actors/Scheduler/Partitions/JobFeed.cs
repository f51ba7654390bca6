using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Protocol;
using Dcron.Actors.Wire;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Scheduler to its partitions: a projection's forwarded <see cref="FollowJobs"/>.</summary>
internal sealed record ProjectionFollows(IActorRef Projection, int Partitions, bool Anew, long Mark);

/// <summary>Streams a partition's jobs to the projections of API nodes: first all jobs, then batches of changes. It works in small parts, so that it never delays due jobs, and costs nothing without subscribers.</summary>
internal sealed class JobFeed(int index)
{
    public static readonly TimeSpan Gather = TimeSpan.FromMilliseconds(500);
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>Maximum number of jobs per message.</summary>
    public const int MaxJobs = 250;

    /// <summary>Above this number of steady jobs, their runs are sent only on request, because building a view costs more than a run.</summary>
    public const int MaxSteady = 50;

    private readonly Dictionary<IActorRef, Listener> listeners = [];
    private readonly HashSet<JobId> changed = [];
    private DateTimeOffset toldAt = DateTimeOffset.MinValue;
    private bool hurry;
    private bool marked;
    private int withheld;

    /// <summary>When the next batch is due. Null if nothing has changed.</summary>
    public DateTimeOffset? Next => changed.Count == 0 ? null : toldAt + Gather;

    public void Note(JobId job)
    {
        if (listeners.Count > 0) changed.Add(job);
    }

    /// <summary>Records a routine run of a steady job, unless such runs are withheld.</summary>
    public void NoteSteady(JobId job)
    {
        if (withheld == 0) Note(job);
    }

    /// <param name="jobs">The partition's own jobs. Needed because the scheduler sends the dependents of all jobs to every partition.</param>
    public void NoteFollowers(JobTable jobs, ImmutableDictionary<JobId, ImmutableArray<JobId>> before, DependentsKnown known)
    {
        if (listeners.Count == 0 || ReferenceEquals(before, known.Followers)) return;
        foreach (var job in (IEnumerable<JobId>?)known.Changed ?? before.Keys.Concat(known.Followers.Keys))
        {
            if (jobs.Find(job) is null) continue;
            if (!before.GetValueOrDefault(job, []).SequenceEqual(known.Followers.GetValueOrDefault(job, []))) changed.Add(job);
        }
    }

    public void Take(ProjectionFollows follows, DateTimeOffset now)
    {
        if (follows.Anew || !listeners.TryGetValue(follows.Projection, out var listener))
            listeners[follows.Projection] = listener = new Listener(follows.Projection);
        (listener.Until, listener.Asked, listener.Partitions) = (now + Patience, true, follows.Partitions);
        if (follows.Mark > listener.Mark) (hurry, marked) = (true, true);
        listener.Mark = Math.Max(listener.Mark, follows.Mark);
    }

    /// <summary>Sends one part of the pending updates. Call it only when all of the partition's state is durable.</summary>
    /// <returns>Whether more is ready to be sent at once.</returns>
    public bool Tell(Partition partition, long term, DateTimeOffset now, IActorRef self)
    {
        if (listeners.Count == 0) return false;
        foreach (var (projection, listener) in listeners)
            if (listener.Until <= now) listeners.Remove(projection);
        Withhold(partition.Jobs.Steady);
        if (listeners.Count == 0) changed.Clear();

        var news = changed.Count > 0 && (hurry || now.Reaches(toldAt + Gather, Gather)) ? TakeChanged(partition, now) : Part.None;
        if (news != Part.None) toldAt = now;
        hurry = news != Part.None && changed.Count > 0;
        foreach (var listener in listeners.Values)
        {
            if (news != Part.None || listener.Asked) Send(listener, news);
            if (!listener.Whole) Send(listener, TakeNext(listener, partition, now));
        }

        return hurry || listeners.Values.Any(l => !l.Whole);

        void Send(Listener listener, Part part)
        {
            listener.Asked = false;
            var met = listener.Whole && changed.Count == 0 ? listener.Mark : 0;
            var told = new JobsUpdate(term, index, listener.Partitions, ++listener.Number, part.Jobs, part.Gone) { Withheld = withheld };
            told = told with { Left = part.Left, Unrecorded = part.Unrecorded, Whole = listener.Whole, Mark = met };
            listener.Projection.Tell(listener.IsRemote && part.Bytes > MessageSize.MaxBytes ? AnswerLimit.Fit(told, partition.Log) : told, self);
        }
    }

    private void Withhold(IReadOnlyCollection<JobId> steady)
    {
        var areMany = steady.Count > MaxSteady;
        if (withheld > 0 && (marked || !areMany)) changed.UnionWith(steady);
        (withheld, marked) = (areMany ? steady.Count : 0, false);
    }

    private Part TakeChanged(Partition partition, DateTimeOffset now)
    {
        var part = new PartBuilder(partition, now, listeners.Values.Any(l => l.IsRemote));
        foreach (var job in changed)
        {
            if (part.IsFull || !part.TryAdd(job)) break;
            // A HashSet allows removal during enumeration.
            changed.Remove(job);
        }

        return part.Build();
    }

    private Part TakeNext(Listener listener, Partition partition, DateTimeOffset now)
    {
        var part = new PartBuilder(partition, now, listener.IsRemote);
        var more = false;
        foreach (var job in partition.Jobs.After(listener.Through, MaxJobs))
        {
            if (more = part.IsFull || !part.TryAdd(job.Name)) break;
            listener.Through = job.Name;
        }

        listener.Whole = !more;
        // Those that do not fit follow as changes.
        if (!more) changed.UnionWith(GoneWithRemains(partition).Where(job => !part.TryAdd(job)));
        return part.Build();
    }

    private static IEnumerable<JobId> GoneWithRemains(Partition partition) =>
        partition.Jobs.Unsteady.Where(j => j is { Deleted: true, Open.IsEmpty: false }).Select(j => j.Name)
            .Union(partition.Closed.Unrecorded.Select(id => id.Job).Where(job => partition.Jobs.Find(job) is not { Deleted: false }));

    private sealed class Listener(IActorRef projection)
    {
        public IActorRef Projection { get; } = projection;
        public bool IsRemote { get; } = ForwardingRef.IsRemote(projection);
        public DateTimeOffset Until { get; set; }
        public int Partitions { get; set; }

        /// <summary>Whether the listener expects a reply even if nothing has changed.</summary>
        public bool Asked { get; set; }
        public long Mark { get; set; }
        public long Number { get; set; }

        /// <summary>The last job sent during the initial load.</summary>
        public JobId? Through { get; set; }
        public bool Whole { get; set; }
    }

    private sealed record Part(
        ImmutableArray<JobView> Jobs, ImmutableArray<JobId> Gone, ImmutableArray<ExecutionView> Left, ImmutableArray<ExecutionId> Unrecorded)
    {
        public static readonly Part None = new([], [], [], []);

        /// <summary>The encoded size; 0 where no remote listener needs it measured.</summary>
        public int Bytes { get; init; }
    }

    private sealed class PartBuilder(Partition partition, DateTimeOffset now, bool isMeasured)
    {
        private readonly ImmutableArray<JobView>.Builder jobs = ImmutableArray.CreateBuilder<JobView>();
        private readonly ImmutableArray<JobId>.Builder gone = ImmutableArray.CreateBuilder<JobId>();
        private readonly ImmutableArray<ExecutionView>.Builder left = ImmutableArray.CreateBuilder<ExecutionView>();
        private readonly ImmutableArray<ExecutionId>.Builder unrecorded = ImmutableArray.CreateBuilder<ExecutionId>();
        private readonly ILookup<JobId, ExecutionId> allUnrecorded = partition.Closed.Unrecorded.ToLookup(id => id.Job);
        private readonly MessageBudget budget = new();

        public bool IsFull => jobs.Count >= MaxJobs;

        public Part Build() =>
            new(jobs.DrainToImmutable(), gone.DrainToImmutable(), left.DrainToImmutable(), unrecorded.DrainToImmutable()) { Bytes = budget.Bytes };

        /// <summary>Returns false if the job does not fit and belongs in the next part.</summary>
        public bool TryAdd(JobId job)
        {
            // A job whose view fails must not stop the other jobs.
            try
            {
                var state = partition.Jobs.Find(job);
                var view = state is { Deleted: false } ? JobViews.Of(state, partition, now) : null;
                var remains = state is { Deleted: true } ? JobViews.OpenOf(state, partition, now) : [];
                if (isMeasured && !budget.TryAdd(SizeOf(job, view, remains))) return false;
                if (view is null) gone.Add(job);
                else jobs.Add(view);
                left.AddRange(remains);
                unrecorded.AddRange(allUnrecorded[job]);
            }
            catch (Exception e)
            {
                partition.Log.Error(e, "Cannot build the view of job {0}: lists will omit it or show stale data.", job);
            }

            return true;
        }

        private int SizeOf(JobId job, JobView? view, ImmutableArray<ExecutionView> remains) =>
            (view is null ? MessageSize.Of(job.Value) : MessageSize.Of(view)) + remains.Sum(MessageSize.Of) + allUnrecorded[job].Sum(MessageSize.Of);
    }
}
