namespace Dcron.Core.Rules;

/// <summary>
/// Grants concurrency slots by priority, then start time, then name. It has no durable state: each new scheduler
/// rebuilds it from the partitions' reports, and grants nothing until all of them have reported their running attempts.
/// </summary>
public sealed class SlotQueue(SlotLimits limits, int partitions)
{
    // Bounds how long free slots are held for a multi-slot request, since running attempts may hang.
    private static readonly TimeSpan MaxReservationTime = TimeSpan.FromMinutes(10);

    private readonly ImmutableArray<(string Name, int Max)> all = [.. limits.All];
    private readonly Dictionary<JobId, JobSlots> jobs = [];
    private readonly Dictionary<string, int> taken = limits.All.ToDictionary(
        l => l.Name,
        _ => 0,
        StringComparer.Ordinal
    );
    private readonly Dictionary<string, int> waitingCounts = limits.All.ToDictionary(
        l => l.Name,
        _ => 0,
        StringComparer.Ordinal
    );
    private readonly SortedSet<QueueEntry> waiting = [];
    private readonly HashSet<int> reportedPartitions = [];
    private readonly List<Grant> granted = [];

    // Per limit, the attempt that free slots were first reserved for, and when. The attempt may have been queued much
    // earlier.
    private readonly Dictionary<string, (AttemptId For, DateTimeOffset Since)> reservations = new(
        StringComparer.Ordinal
    );
    private long lastGrant;

    /// <summary>Discards a partition's state when it starts, before it reports all its jobs.</summary>
    public void ResetPartition(int partition)
    {
        reportedPartitions.Add(partition);
        foreach (var grant in granted.Where(g => g.Partition == partition).ToList())
            ReleaseGrant(grant);
        foreach (var job in jobs.Keys.Where(j => j.PartitionOf(partitions) == partition).ToList())
            RemoveJob(job);
    }

    /// <summary>Applies a partition's report of changed jobs and of the last grant that it received.</summary>
    public void ApplyReport(int partition, long lastReceivedGrant, IEnumerable<JobSlots> changed)
    {
        foreach (var job in changed)
        {
            RemoveJob(job.Job);
            if (job.Taken == 0 && job.Waiting.IsEmpty)
                continue;
            jobs[job.Job] = job;
            AdjustCounts(job, 1);
            foreach (var request in job.Waiting)
                waiting.Add(new QueueEntry(job.Priority, request, job.Limits));
        }

        // The report already reflects these grants.
        foreach (var grant in granted.Where(g => g.Partition == partition && g.Number <= lastReceivedGrant).ToList())
            ReleaseGrant(grant);
    }

    public ImmutableArray<Grant> GrantNext(DateTimeOffset now)
    {
        if (reportedPartitions.Count < partitions || waiting.Count == 0)
            return [];
        foreach (var (limit, (attempt, _)) in reservations)
            if (!IsWaiting(attempt))
                reservations.Remove(limit);
        var given = ImmutableArray.CreateBuilder<Grant>();
        var kept = new Dictionary<string, AttemptId>(StringComparer.Ordinal);
        foreach (var place in waiting)
        {
            if (all.All(l => taken[l.Name] >= l.Max || kept.ContainsKey(l.Name)))
                break;
            if (IsGranted(place) || FindBlockingLimits(place, kept, now).Count > 0)
                continue;
            var grant = new Grant(place.Request.Attempt.Execution.Job.PartitionOf(partitions), ++lastGrant, place);
            foreach (var limit in place.Limits)
            {
                taken[limit] += place.Request.Weight;
                if (reservations.TryGetValue(limit, out var stands) && stands.For == place.Request.Attempt)
                    reservations.Remove(limit);
            }

            granted.Add(grant);
            given.Add(grant);
        }

        foreach (var (limit, attempt) in kept)
            if (taken[limit] < MaxOf(limit))
                reservations.TryAdd(limit, (attempt, now));
        return given.ToImmutable();
    }

    public ImmutableArray<LimitView> Limits =>
        [.. all.Select(l => new LimitView(l.Name, l.Max, taken[l.Name], waitingCounts[l.Name]))];

    /// <summary>The waiting requests in queue order, each with the limits that block it.</summary>
    public IEnumerable<QueuedView> Queued(DateTimeOffset now)
    {
        var position = 0;
        var kept = new Dictionary<string, AttemptId>(StringComparer.Ordinal);
        foreach (var place in waiting)
        {
            if (IsGranted(place))
                continue;
            var full = FindBlockingLimits(place, kept, now);
            var reason =
                reportedPartitions.Count < partitions ? "the new active scheduler is still counting running attempts"
                : full.Count == 0 ? "being assigned to a node"
                : "waiting for a slot under the concurrency limit "
                    + string.Join(
                        " and ",
                        full.Select(l => $"{l} ({taken[l]} of {MaxOf(l)} in use{DescribeReservation(l, place, kept)})")
                    );
            yield return new QueuedView(
                ++position,
                place.Request.Attempt.Execution,
                place.Priority,
                place.Request.StartAt,
                reason
            );
        }
    }

    private bool IsWaiting(AttemptId attempt) =>
        jobs.TryGetValue(attempt.Execution.Job, out var job) && job.Waiting.Any(r => r.Attempt == attempt);

    private bool IsGranted(QueueEntry place) => granted.Exists(g => g.Place.Request.Attempt == place.Request.Attempt);

    // The limits that block an entry. Slots freed under a full limit are reserved for the entry, so that smaller jobs
    // cannot starve a multi-node job.
    private List<string> FindBlockingLimits(QueueEntry place, Dictionary<string, AttemptId> kept, DateTimeOffset now)
    {
        var lacking = new List<string>();
        foreach (var limit in place.Limits)
        {
            var full = !Fits(limit, place.Request.Weight);
            if (full || kept.ContainsKey(limit))
                lacking.Add(limit);
            if (full && now - GetReservationStart(limit, place, now) < MaxReservationTime)
                kept.TryAdd(limit, place.Request.Attempt);
        }

        return lacking;
    }

    // Requests that were already waiting when the reservation began share its time limit.
    private DateTimeOffset GetReservationStart(string limit, QueueEntry place, DateTimeOffset now)
    {
        if (!reservations.TryGetValue(limit, out var reservation))
            return now;
        return reservation.Since > place.Request.StartAt ? reservation.Since : place.Request.StartAt;
    }

    private string DescribeReservation(string limit, QueueEntry place, Dictionary<string, AttemptId> kept) =>
        Fits(limit, place.Request.Weight)
            ? $", the rest reserved for {kept[limit].Execution.Job}, which needs more slots"
            : "";

    // A request larger than the limit takes all slots, or it would wait forever.
    private bool Fits(string limit, int weight) => taken[limit] + Math.Min(weight, MaxOf(limit)) <= MaxOf(limit);

    private int MaxOf(string limit)
    {
        foreach (var (name, most) in all)
            if (name == limit)
                return most;
        return int.MaxValue;
    }

    private void ReleaseGrant(Grant grant)
    {
        granted.Remove(grant);
        foreach (var limit in grant.Place.Limits)
            taken[limit] -= grant.Place.Request.Weight;
    }

    private void RemoveJob(JobId job)
    {
        if (!jobs.Remove(job, out var known))
            return;
        AdjustCounts(known, -1);
        foreach (var request in known.Waiting)
            waiting.Remove(new QueueEntry(known.Priority, request, known.Limits));
    }

    private void AdjustCounts(JobSlots job, int sign)
    {
        foreach (var limit in job.Limits)
        {
            taken[limit] += sign * job.Taken;
            waitingCounts[limit] += sign * job.Waiting.Length;
        }
    }

    public sealed record QueueEntry(int Priority, SlotRequest Request, ImmutableArray<string> Limits)
        : IComparable<QueueEntry>
    {
        public int CompareTo(QueueEntry? other)
        {
            if (other is null)
                return 1;
            var order = other.Priority.CompareTo(Priority);
            if (order == 0)
                order = Request.StartAt.CompareTo(other.Request.StartAt);
            return order != 0
                ? order
                : string.CompareOrdinal(Request.Attempt.ToString(), other.Request.Attempt.ToString());
        }
    }

    /// <summary>A slot granted to a waiting request.</summary>
    /// <param name="Number">Increases with each grant. A partition reports the highest number that it has
    /// received.</param>
    public sealed record Grant(int Partition, long Number, QueueEntry Place);
}

/// <summary>A concurrency limit and its usage, for display.</summary>
/// <param name="Waiting">The number of attempts under this limit that are waiting, for it or for another limit.</param>
public sealed record LimitView(string Name, int Max, int Taken, int Waiting);

/// <summary>An execution that is waiting for a slot.</summary>
/// <param name="Position">The position in the queue, starting at 1.</param>
/// <param name="Since">The planned start time.</param>
public sealed record QueuedView(int Position, ExecutionId Execution, int Priority, DateTimeOffset Since, string Reason);
