using Dcron.Core.Jobs;

namespace Dcron.Core.Rules;

/// <summary>The job dependencies of the whole cluster. It includes pending saves, so that two concurrent saves cannot
/// create a dependency cycle, and no upstream result is missed.</summary>
public sealed class DependencyGraph
{
    private readonly Dictionary<JobId, Edges> edgesByJob = [];
    private ImmutableHashSet<JobId> changedParents = [];
    private long lastReservationNumber;

    /// <summary>The dependent jobs of each job, sorted by name.</summary>
    public ImmutableDictionary<JobId, ImmutableArray<JobId>> DependentsByJob { get; private set; } =
        ImmutableDictionary<JobId, ImmutableArray<JobId>>.Empty;

    /// <summary>The upstream jobs of each job, including pending saves.</summary>
    public IEnumerable<KeyValuePair<JobId, ImmutableArray<JobId>>> ParentsByJob =>
        edgesByJob.Select(j => KeyValuePair.Create(j.Key, j.Value.AllParents.ToImmutableArray()));

    /// <summary>The cycle that these parents would create, starting and ending at the job, or null.</summary>
    public ImmutableArray<JobId>? FindCycle(JobId job, ImmutableArray<JobId> parents)
    {
        var cameFrom = new Dictionary<JobId, JobId>();
        var next = new Queue<JobId>([job]);
        while (next.TryDequeue(out var at))
        {
            if (parents.Contains(at))
                return BuildCyclePath(cameFrom, job, at);
            foreach (var dependent in DependentsByJob.GetValueOrDefault(at, []))
                if (dependent != job && cameFrom.TryAdd(dependent, at))
                    next.Enqueue(dependent);
        }

        return null;
    }

    public JobReply.Refused? RefuseIfCyclic(JobId job, ImmutableArray<JobId> parents) =>
        FindCycle(job, parents) is { } circle
            ? new JobReply.Refused(
                $"after: '{job}' would run after itself: {string.Join(" -> ", circle)}; take one of these out of the other's `after`"
            )
            : null;

    /// <summary>Reserves the dependencies of a job that is about to be saved.</summary>
    /// <returns>An increasing reservation number, to pass to <see cref="CommitDependencies"/>.</returns>
    public long ReserveDependencies(JobId job, ImmutableArray<JobId> parents)
    {
        var reservation = ++lastReservationNumber;
        UpdateEdges(job, edges => edges with { Reservations = edges.Reservations.Add((reservation, parents)) });
        return reservation;
    }

    /// <summary>Records the job's saved parents, and releases its reservations up to and including the given one. The
    /// saves that made those reservations have either completed or been lost.</summary>
    public void CommitDependencies(JobId job, long reservation, ImmutableArray<JobId> parents) =>
        UpdateEdges(job, edges => new Edges(parents, edges.Reservations.RemoveAll(r => r.Number <= reservation)));

    /// <summary>Replaces the saved dependencies of all jobs in one partition.</summary>
    public void ReplacePartitionDependencies(
        Func<JobId, bool> isOfPartition,
        IEnumerable<KeyValuePair<JobId, ImmutableArray<JobId>>> saved
    )
    {
        var now = saved.ToDictionary();
        foreach (var job in edgesByJob.Keys.Where(isOfPartition).Union(now.Keys).ToList())
            CommitDependencies(job, 0, now.GetValueOrDefault(job, []));
    }

    /// <summary>Returns the parents that have gained or lost a dependent job since the last call.</summary>
    public ImmutableHashSet<JobId> TakeChangedParents()
    {
        var taken = changedParents;
        changedParents = [];
        return taken;
    }

    private void UpdateEdges(JobId job, Func<Edges, Edges> change)
    {
        var before = edgesByJob.GetValueOrDefault(job, Edges.None);
        var after = change(before);
        if (after.IsEmpty)
            edgesByJob.Remove(job);
        else
            edgesByJob[job] = after;
        foreach (var parent in before.AllParents.Except(after.AllParents))
            SetDependents(parent, dependents => dependents.Remove(job));
        foreach (var parent in after.AllParents.Except(before.AllParents))
            SetDependents(parent, dependents => [.. dependents.Append(job).Order()]);
    }

    private void SetDependents(JobId parent, Func<ImmutableArray<JobId>, ImmutableArray<JobId>> change)
    {
        var dependents = change(DependentsByJob.GetValueOrDefault(parent, []));
        changedParents = changedParents.Add(parent);
        DependentsByJob = dependents.IsEmpty
            ? DependentsByJob.Remove(parent)
            : DependentsByJob.SetItem(parent, dependents);
    }

    private static ImmutableArray<JobId> BuildCyclePath(Dictionary<JobId, JobId> cameFrom, JobId job, JobId last)
    {
        var path = new List<JobId> { job };
        for (var at = last; at != job; at = cameFrom[at])
            path.Add(at);
        path.Add(job);
        path.Reverse();
        return [.. path];
    }

    private sealed record Edges(
        ImmutableArray<JobId> SavedParents,
        ImmutableArray<(long Number, ImmutableArray<JobId> Parents)> Reservations
    )
    {
        public static readonly Edges None = new([], []);

        public bool IsEmpty => SavedParents.IsEmpty && Reservations.IsEmpty;

        public IEnumerable<JobId> AllParents => SavedParents.Concat(Reservations.SelectMany(r => r.Parents)).Distinct();
    }
}
