namespace Dcron.Core.Rules;

/// <summary>Grants concurrency slots by priority, then start time, then name. It has no durable state: each new
/// scheduler rebuilds it from the partitions' reports, and grants nothing until all of them have reported their running
/// attempts.</summary>
public sealed class SlotQueue(SlotLimits limits, int partitionCount)
{
    // Bounds how long free slots are held for a multi-slot request, since running attempts may hang.
    private static readonly TimeSpan MaxReservationTime = TimeSpan.FromMinutes(10);

    private readonly ImmutableArray<(string Name, int Max)> allLimits = [.. limits.AllLimits];
    private readonly Dictionary<JobId, JobSlots> slotsByJob = [];
    private readonly Dictionary<string, int> usedSlotsByLimit = limits.AllLimits.ToDictionary(l => l.Name, _ => 0);
    private readonly Dictionary<string, int> waitingCountByLimit = limits.AllLimits.ToDictionary(l => l.Name, _ => 0);
    private readonly SortedSet<QueueEntry> waitingEntries = [];
    private readonly HashSet<int> reportedPartitions = [];
    private readonly List<Grant> unacknowledgedGrants = [];

    // For each limit, the attempt that free slots were first reserved for, and when the reservation began. The attempt
    // may have been queued much earlier.
    private readonly Dictionary<string, (AttemptId For, DateTimeOffset Since)> reservations = [];
    private long lastGrantNumber;

    /// <summary>Discards a partition's state when it starts, before it reports all its jobs.</summary>
    public void ResetPartition(int partition)
    {
        reportedPartitions.Add(partition);
        foreach (var grant in unacknowledgedGrants.Where(g => g.Partition == partition).ToList())
            ReleaseGrant(grant);
        foreach (var job in slotsByJob.Keys.Where(j => j.GetPartition(partitionCount) == partition).ToList())
            RemoveJob(job);
    }

    /// <summary>Applies a partition's report of changed jobs and of the last grant that it received.</summary>
    public void ApplyReport(int partition, long lastReceivedGrant, IEnumerable<JobSlots> changed)
    {
        foreach (var job in changed)
        {
            RemoveJob(job.Job);
            if (job.UsedSlots == 0 && job.WaitingRequests.IsEmpty)
                continue;
            slotsByJob[job.Job] = job;
            AdjustUsageCounts(job, 1);
            foreach (var request in job.WaitingRequests)
                waitingEntries.Add(new QueueEntry(job.Priority, request, job.LimitNames));
        }

        // The report already reflects these grants.
        foreach (
            var grant in unacknowledgedGrants.FindAll(g => g.Partition == partition && g.Number <= lastReceivedGrant)
        )
            ReleaseGrant(grant);
    }

    public ImmutableArray<Grant> GrantFreeSlots(DateTimeOffset now)
    {
        if (reportedPartitions.Count < partitionCount || waitingEntries.Count == 0)
            return [];
        foreach (var (limit, (attempt, _)) in reservations)
            if (!IsWaiting(attempt))
                reservations.Remove(limit);
        var given = ImmutableArray.CreateBuilder<Grant>();
        var kept = new Dictionary<string, AttemptId>();
        foreach (var place in waitingEntries)
        {
            if (allLimits.All(l => usedSlotsByLimit[l.Name] >= l.Max || kept.ContainsKey(l.Name)))
                break;
            if (IsGranted(place) || FindBlockingLimits(place, kept, now).Count > 0)
                continue;
            var partition = place.Request.Attempt.Execution.Job.GetPartition(partitionCount);
            var grant = new Grant(partition, ++lastGrantNumber, place);
            foreach (var limit in place.LimitNames)
            {
                usedSlotsByLimit[limit] += place.Request.SlotCount;
                if (reservations.TryGetValue(limit, out var stands) && stands.For == place.Request.Attempt)
                    reservations.Remove(limit);
            }

            unacknowledgedGrants.Add(grant);
            given.Add(grant);
        }

        foreach (var (limit, attempt) in kept)
            if (usedSlotsByLimit[limit] < GetMaxSlots(limit))
                reservations.TryAdd(limit, (attempt, now));
        return given.ToImmutable();
    }

    public ImmutableArray<LimitView> LimitViews =>
        [.. allLimits.Select(l => new LimitView(l.Name, l.Max, usedSlotsByLimit[l.Name], waitingCountByLimit[l.Name]))];

    /// <summary>The waiting requests in queue order, each with the limits that block it.</summary>
    public IEnumerable<QueuedView> GetQueuedExecutions(DateTimeOffset now)
    {
        var position = 0;
        var listed = new HashSet<ExecutionId>();
        var kept = new Dictionary<string, AttemptId>();
        foreach (var place in waitingEntries)
        {
            if (IsGranted(place) || !listed.Add(place.Request.Attempt.Execution))
                continue;
            var full = FindBlockingLimits(place, kept, now);
            var usage = full.Select(l =>
                $"{l} ({usedSlotsByLimit[l]} of {GetMaxSlots(l)} in use{DescribeReservation(l, place, kept)})"
            );
            var reason =
                reportedPartitions.Count < partitionCount
                    ? "the new active scheduler is still counting running attempts"
                : full.Count == 0 ? "being assigned to a node"
                : $"waiting for a slot under the concurrency limit {string.Join(" and ", usage)}";
            var request = place.Request;
            yield return new QueuedView(++position, request.Attempt.Execution, place.Priority, request.StartAt, reason);
        }
    }

    private bool IsWaiting(AttemptId attempt) =>
        slotsByJob.TryGetValue(attempt.Execution.Job, out var job)
        && job.WaitingRequests.Any(r => r.Attempt == attempt);

    private bool IsGranted(QueueEntry place) =>
        unacknowledgedGrants.Exists(g => g.Entry.Request.Attempt == place.Request.Attempt);

    // The limits that block an entry. Slots freed under a full limit are reserved for the entry, so that smaller jobs
    // cannot starve a multi-node job.
    private List<string> FindBlockingLimits(QueueEntry place, Dictionary<string, AttemptId> kept, DateTimeOffset now)
    {
        var lacking = new List<string>();
        foreach (var limit in place.LimitNames)
        {
            var full = !HasEnoughFreeSlots(limit, place.Request.SlotCount);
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
        HasEnoughFreeSlots(limit, place.Request.SlotCount)
            ? $", the rest reserved for {kept[limit].Execution.Job}, which needs more slots"
            : "";

    private bool HasEnoughFreeSlots(string limit, int weight) => usedSlotsByLimit[limit] + weight <= GetMaxSlots(limit);

    private int GetMaxSlots(string limit)
    {
        foreach (var (name, most) in allLimits)
            if (name == limit)
                return most;
        return int.MaxValue;
    }

    private void ReleaseGrant(Grant grant)
    {
        unacknowledgedGrants.Remove(grant);
        foreach (var limit in grant.Entry.LimitNames)
            usedSlotsByLimit[limit] -= grant.Entry.Request.SlotCount;
    }

    private void RemoveJob(JobId job)
    {
        if (!slotsByJob.Remove(job, out var known))
            return;
        AdjustUsageCounts(known, -1);
        foreach (var request in known.WaitingRequests)
            waitingEntries.Remove(new QueueEntry(known.Priority, request, known.LimitNames));
    }

    private void AdjustUsageCounts(JobSlots job, int sign)
    {
        foreach (var limit in job.LimitNames)
        {
            usedSlotsByLimit[limit] += sign * job.UsedSlots;
            waitingCountByLimit[limit] += sign * (job.WaitingRequests.Length + job.LaterRequestCount);
        }
    }

    public sealed record QueueEntry(int Priority, SlotRequest Request, ImmutableArray<string> LimitNames)
        : IComparable<QueueEntry>
    {
        public int CompareTo(QueueEntry? other)
        {
            if (other is null)
                return 1;
            var order = other.Priority.CompareTo(Priority);
            if (order == 0)
                order = Request.StartAt.CompareTo(other.Request.StartAt);
            var (own, rival) = (Request.Attempt, other.Request.Attempt);
            if (order == 0 && own.Execution != rival.Execution)
                order = string.CompareOrdinal(own.Execution.ToString(), rival.Execution.ToString());
            if (order == 0)
                order = string.CompareOrdinal(own.Node, rival.Node);
            return order != 0 ? order : own.Number.CompareTo(rival.Number);
        }
    }

    /// <summary>A slot granted to a waiting request.</summary>
    /// <param name="Number">Increases with each grant. A partition reports the highest that it has received.</param>
    public sealed record Grant(int Partition, long Number, QueueEntry Entry);
}

/// <summary>A concurrency limit and its usage, for display.</summary>
/// <param name="Waiting">The number of attempts under this limit that are waiting, for it or for another limit.</param>
public sealed record LimitView(string Name, int Max, int Taken, int Waiting);

/// <summary>An execution that is waiting for a slot.</summary>
/// <param name="Position">The position in the queue, starting at 1.</param>
/// <param name="Since">The planned start time.</param>
public sealed record QueuedView(int Position, ExecutionId Execution, int Priority, DateTimeOffset Since, string Reason);
