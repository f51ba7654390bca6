using Dcron.Core.Jobs;

namespace Dcron.Core.Rules;

/// <summary>
/// The job dependencies of the whole cluster. It includes pending saves, so that two concurrent saves cannot create a
/// dependency cycle, and no upstream result is missed.
/// </summary>
public sealed class DependencyGraph
{
    private readonly Dictionary<JobId, Edges> jobs = [];
    private ImmutableHashSet<JobId> changed = [];
    private long lastReservation;

    /// <summary>The dependent jobs of each job, sorted by name.</summary>
    public ImmutableDictionary<JobId, ImmutableArray<JobId>> Dependents { get; private set; } =
        ImmutableDictionary<JobId, ImmutableArray<JobId>>.Empty;

    /// <summary>The upstream jobs of each job, including pending saves.</summary>
    public IEnumerable<KeyValuePair<JobId, ImmutableArray<JobId>>> Parents =>
        jobs.Select(j => KeyValuePair.Create(j.Key, j.Value.All.ToImmutableArray()));

    /// <summary>The cycle that these parents would create, starting and ending at the job, or null.</summary>
    public ImmutableArray<JobId>? FindCycle(JobId job, ImmutableArray<JobId> parents)
    {
        var cameFrom = new Dictionary<JobId, JobId>();
        var next = new Queue<JobId>([job]);
        while (next.TryDequeue(out var at))
        {
            if (parents.Contains(at))
                return BuildCyclePath(cameFrom, job, at);
            foreach (var dependent in Dependents.GetValueOrDefault(at, []))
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
    /// <returns>An increasing reservation number, to pass to <see cref="Commit"/>.</returns>
    public long Reserve(JobId job, ImmutableArray<JobId> parents)
    {
        Change(job, edges => edges with { Reserved = edges.Reserved.Add((++lastReservation, parents)) });
        return lastReservation;
    }

    /// <summary>Records the job's saved parents, and releases its reservations up to this one. Their saves have either
    /// completed or been lost.</summary>
    public void Commit(JobId job, long reservation, ImmutableArray<JobId> parents) =>
        Change(job, edges => new Edges(parents, edges.Reserved.RemoveAll(r => r.Number <= reservation)));

    /// <summary>Replaces the saved dependencies of all jobs in one partition.</summary>
    public void CommitPartition(
        Func<JobId, bool> isOfPartition,
        IEnumerable<KeyValuePair<JobId, ImmutableArray<JobId>>> saved
    )
    {
        var now = saved.ToDictionary();
        foreach (var job in jobs.Keys.Where(isOfPartition).Union(now.Keys).ToList())
            Commit(job, 0, now.GetValueOrDefault(job, []));
    }

    /// <summary>Returns the parents that have gained or lost a dependent job since the last call.</summary>
    public ImmutableHashSet<JobId> TakeChanged()
    {
        var taken = changed;
        changed = [];
        return taken;
    }

    private void Change(JobId job, Func<Edges, Edges> change)
    {
        var before = jobs.GetValueOrDefault(job, Edges.None);
        var after = change(before);
        if (after.IsEmpty)
            jobs.Remove(job);
        else
            jobs[job] = after;
        foreach (var parent in before.All.Except(after.All))
            SetDependents(parent, dependents => dependents.Remove(job));
        foreach (var parent in after.All.Except(before.All))
            SetDependents(parent, dependents => [.. dependents.Append(job).Order()]);
    }

    private void SetDependents(JobId parent, Func<ImmutableArray<JobId>, ImmutableArray<JobId>> change)
    {
        var dependents = change(Dependents.GetValueOrDefault(parent, []));
        changed = changed.Add(parent);
        Dependents = dependents.IsEmpty ? Dependents.Remove(parent) : Dependents.SetItem(parent, dependents);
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
        ImmutableArray<JobId> Saved,
        ImmutableArray<(long Number, ImmutableArray<JobId> Parents)> Reserved
    )
    {
        public static readonly Edges None = new([], []);

        public bool IsEmpty => Saved.IsEmpty && Reserved.IsEmpty;

        public IEnumerable<JobId> All => Saved.Concat(Reserved.SelectMany(r => r.Parents)).Distinct();
    }
}
