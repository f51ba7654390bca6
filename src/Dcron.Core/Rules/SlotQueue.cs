using System.Collections.Immutable;

namespace Dcron.Core.Rules;

/// <summary>
/// Who may run next under the limits: by priority, then by time, then by name. What the jobs tell is all it knows, so it is made anew by
/// every scheduler; it grants nothing before every partition has told what runs already.
/// </summary>
public sealed class SlotQueue(SlotLimits limits, int partitions)
{
    // Longer than that nothing stands still for one that needs several: what it waits for may hang.
    private static readonly TimeSpan KeepFor = TimeSpan.FromMinutes(10);

    private readonly ImmutableArray<(string Name, int Max)> all = [.. limits.All];
    private readonly Dictionary<JobId, JobSlots> jobs = [];
    private readonly Dictionary<string, int> taken = limits.All.ToDictionary(l => l.Name, _ => 0, StringComparer.Ordinal);
    private readonly Dictionary<string, int> wanted = limits.All.ToDictionary(l => l.Name, _ => 0, StringComparer.Ordinal);
    private readonly SortedSet<Place> waiting = [];
    private readonly HashSet<int> told = [];
    private readonly List<Grant> granted = [];

    // Since when something free has stood still at a limit, and for whom first: that one may have waited in line for long before.
    private readonly Dictionary<string, (AttemptId For, DateTimeOffset Since)> still = new(StringComparer.Ordinal);
    private long lastGrant;

    /// <summary>A partition that has come up tells everything it has.</summary>
    public void Begin(int partition)
    {
        told.Add(partition);
        foreach (var grant in granted.Where(g => g.Partition == partition).ToList()) Void(grant);
        foreach (var job in jobs.Keys.Where(j => j.PartitionOf(partitions) == partition).ToList()) Forget(job);
    }

    /// <summary>A partition tells how some of its jobs stand by now, and up to which grant it has heard.</summary>
    public void Note(int partition, long heard, IEnumerable<JobSlots> changed)
    {
        foreach (var job in changed)
        {
            Forget(job.Job);
            if (job.Taken == 0 && job.Waiting.IsEmpty) continue;
            jobs[job.Job] = job;
            Count(job, 1);
            foreach (var request in job.Waiting) waiting.Add(new Place(job.Priority, request, job.Limits));
        }

        // What has come of these is in what the jobs tell.
        foreach (var grant in granted.Where(g => g.Partition == partition && g.Number <= heard).ToList()) Void(grant);
    }

    /// <summary>Gives what is free to those whose turn it is.</summary>
    public ImmutableArray<Grant> GrantNext(DateTimeOffset now)
    {
        if (told.Count < partitions || waiting.Count == 0) return [];
        foreach (var (limit, (attempt, _)) in still)
            if (!IsWaiting(attempt)) still.Remove(limit);
        var given = ImmutableArray.CreateBuilder<Grant>();
        var kept = new Dictionary<string, AttemptId>(StringComparer.Ordinal);
        foreach (var place in waiting)
        {
            if (all.All(l => taken[l.Name] >= l.Max || kept.ContainsKey(l.Name))) break;
            if (IsGranted(place) || Lacking(place, kept, now).Count > 0) continue;
            var grant = new Grant(place.Request.Attempt.Execution.Job.PartitionOf(partitions), ++lastGrant, place);
            foreach (var limit in place.Limits)
            {
                taken[limit] += place.Request.Weight;
                if (still.TryGetValue(limit, out var stands) && stands.For == place.Request.Attempt) still.Remove(limit);
            }

            granted.Add(grant);
            given.Add(grant);
        }

        foreach (var (limit, attempt) in kept)
            if (taken[limit] < MaxOf(limit)) still.TryAdd(limit, (attempt, now));
        return given.ToImmutable();
    }

    public ImmutableArray<LimitView> Limits =>
        [.. all.Select(l => new LimitView(l.Name, l.Max, taken[l.Name], wanted[l.Name]))];

    /// <summary>Who waits, in the order in which they would be served, each with the limits that hold it back.</summary>
    public IEnumerable<QueuedView> Queued(DateTimeOffset now)
    {
        var position = 0;
        var kept = new Dictionary<string, AttemptId>(StringComparer.Ordinal);
        foreach (var place in waiting)
        {
            if (IsGranted(place)) continue;
            var full = Lacking(place, kept, now);
            var reason = told.Count < partitions ? "the new active scheduler is still counting running attempts"
                : full.Count == 0 ? "being assigned to a node"
                : "waiting for a slot under the concurrency limit "
                    + string.Join(" and ", full.Select(l => $"{l} ({taken[l]} of {MaxOf(l)} in use{KeptFor(l, place, kept)})"));
            yield return new QueuedView(++position, place.Request.Attempt.Execution, place.Priority, place.Request.From, reason);
        }
    }

    private bool IsWaiting(AttemptId attempt) => jobs.TryGetValue(attempt.Execution.Job, out var job) && job.Waiting.Any(r => r.Attempt == attempt);

    private bool IsGranted(Place place) => granted.Exists(g => g.Place.Request.Attempt == place.Request.Attempt);

    // The limits that hold a place back. Where one has no room for it, what gets free there is kept for it: a job on several nodes would
    // else wait for as long as smaller ones come after it.
    private List<string> Lacking(Place place, Dictionary<string, AttemptId> kept, DateTimeOffset now)
    {
        var lacking = new List<string>();
        foreach (var limit in place.Limits)
        {
            var full = !Fits(limit, place.Request.Weight);
            if (full || kept.ContainsKey(limit)) lacking.Add(limit);
            if (full && now - StillSince(limit, place, now) < KeepFor) kept.TryAdd(limit, place.Request.Attempt);
        }

        return lacking;
    }

    // Those that wait beside the first have had the same time.
    private DateTimeOffset StillSince(string limit, Place place, DateTimeOffset now) =>
        !still.TryGetValue(limit, out var stands) ? now : stands.Since > place.Request.From ? stands.Since : place.Request.From;

    private string KeptFor(string limit, Place place, Dictionary<string, AttemptId> kept) =>
        Fits(limit, place.Request.Weight) ? $", the rest reserved for {kept[limit].Execution.Job}, which needs more slots" : "";

    // One that needs more than there are takes all of them, or it would wait for ever.
    private bool Fits(string limit, int weight) => taken[limit] + Math.Min(weight, MaxOf(limit)) <= MaxOf(limit);

    private int MaxOf(string limit)
    {
        foreach (var (name, most) in all)
            if (name == limit) return most;
        return int.MaxValue;
    }

    private void Void(Grant grant)
    {
        granted.Remove(grant);
        foreach (var limit in grant.Place.Limits) taken[limit] -= grant.Place.Request.Weight;
    }

    private void Forget(JobId job)
    {
        if (!jobs.Remove(job, out var known)) return;
        Count(known, -1);
        foreach (var request in known.Waiting) waiting.Remove(new Place(known.Priority, request, known.Limits));
    }

    private void Count(JobSlots job, int sign)
    {
        foreach (var limit in job.Limits)
        {
            taken[limit] += sign * job.Taken;
            wanted[limit] += sign * job.Waiting.Length;
        }
    }

    /// <summary>A place in the queue.</summary>
    public sealed record Place(int Priority, SlotRequest Request, ImmutableArray<string> Limits) : IComparable<Place>
    {
        public int CompareTo(Place? other)
        {
            if (other is null) return 1;
            var order = other.Priority.CompareTo(Priority);
            if (order == 0) order = Request.From.CompareTo(other.Request.From);
            return order != 0 ? order : string.CompareOrdinal(Request.Attempt.ToString(), other.Request.Attempt.ToString());
        }
    }

    /// <summary>A slot for one who waits.</summary>
    /// <param name="Number">Grows with each grant; a partition tells up to which it has heard.</param>
    public sealed record Grant(int Partition, long Number, Place Place);
}

/// <summary>A limit as it is shown.</summary>
/// <param name="Waiting">Attempts under it that wait, for this limit or another.</param>
public sealed record LimitView(string Name, int Max, int Taken, int Waiting);

/// <summary>One who waits for a slot.</summary>
/// <param name="Position">1: the next.</param>
/// <param name="Since">When it was to start.</param>
public sealed record QueuedView(int Position, ExecutionId Execution, int Priority, DateTimeOffset Since, string Reason);
