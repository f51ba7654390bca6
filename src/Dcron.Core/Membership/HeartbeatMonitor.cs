using Dcron.Core.Nodes;

namespace Dcron.Core.Membership;

/// <summary>Tracks which nodes' heartbeats advance, based on this node's reads of the store.</summary>
internal sealed class HeartbeatMonitor(Incarnation self)
{
    private const int MaxObservations = 100;

    /// <summary>How late a heartbeat may be: a freeze of 5 s, plus time for the resumed node to write.</summary>
    private static readonly TimeSpan MaxHeartbeatDelay = TimeSpan.FromSeconds(5.4);

    /// <summary>A read or a pause between reads of this length means that the store or this node has stalled.</summary>
    private static readonly TimeSpan InterruptionThreshold = TimeSpan.FromSeconds(1);

    private readonly Dictionary<Incarnation, TrackedHeartbeat> heartbeatsByProcess = [];
    private readonly List<TimeSpan> observationTimes = [];
    private TimeSpan? lastReadCompletedAt;

    /// <summary>The time of the first observation after the latest gap, or null if there has been no gap.</summary>
    public TimeSpan? ReadsResumedAt { get; private set; }

    public IEnumerable<StoreHeartbeat> Heartbeats => heartbeatsByProcess.Values.Select(s => s.Beat);

    /// <summary>The nodes whose heartbeats have not advanced in any retained observation.</summary>
    public IEnumerable<string> StaleNodeNames =>
        observationTimes.Count < MaxObservations
            ? []
            : heartbeatsByProcess.Values.Where(s => !(s.MovedAt > observationTimes[0])).Select(s => s.Beat.Node.Name);

    public void RecordObservation(MembershipObservation observation)
    {
        var completedAt = observation.StartedAt + observation.Duration;
        var isUninterrupted = IsUninterrupted(observation);
        var hasGap = observation.StartedAt - lastReadCompletedAt > MembershipCoordinator.MaxObservationAge;
        // Heartbeats are not flushed to disk, so a store that was unavailable may have lost the last ones.
        var mayHaveLostHeartbeats = hasGap || FindNextOwnHeartbeat(observation) is null;
        var before = new Dictionary<Incarnation, TrackedHeartbeat>(heartbeatsByProcess);
        heartbeatsByProcess.Clear();
        foreach (var beat in observation.Heartbeats)
        {
            var isKnown = before.TryGetValue(beat.Node.Process, out var known);
            var hasMoved = isKnown && known.Beat.Count != beat.Count;
            var previousMove = isKnown ? known.MovedAt : null;
            heartbeatsByProcess[beat.Node.Process] = new(
                beat,
                hasMoved ? observation.StartedAt : previousMove,
                isKnown && !hasMoved && isUninterrupted
                    ? known.OverdueAt
                    : completedAt + beat.Interval + MaxHeartbeatDelay,
                isKnown && !hasMoved && !mayHaveLostHeartbeats ? known.WrittenBy : completedAt
            );
        }

        if (hasGap)
            ReadsResumedAt = observation.StartedAt;
        lastReadCompletedAt = completedAt;
        observationTimes.Add(observation.StartedAt);
        if (observationTimes.Count > MaxObservations)
            observationTimes.RemoveAt(0);
    }

    /// <summary>The time of the last observation in which the heartbeat had advanced, if any.</summary>
    public TimeSpan? LastAdvancedAt(Incarnation process) =>
        heartbeatsByProcess.TryGetValue(process, out var known) ? known.MovedAt : null;

    /// <summary>Whether observations that began at or after <paramref name="from"/> show no heartbeat for at least
    /// <paramref name="length"/>.</summary>
    public bool IsStalledFor(Incarnation process, TimeSpan from, TimeSpan length)
    {
        // A heartbeat seen in the first observation may predate `from`, so it does not count.
        var first = observationTimes.FindIndex(l => l >= from);
        return first >= 0
            && observationTimes[^1] - observationTimes[first] >= length
            && !(LastAdvancedAt(process) > observationTimes[first]);
    }

    /// <summary>Whether uninterrupted reads show that a heartbeat is later than a short freeze explains.</summary>
    public bool IsOverdue(Incarnation process) =>
        heartbeatsByProcess.TryGetValue(process, out var known) && observationTimes[^1] >= known.OverdueAt;

    /// <summary>The first time after <paramref name="after"/> at which a read could find a heartbeat overdue.</summary>
    public TimeSpan? FindNextOverdueTime(TimeSpan after) =>
        heartbeatsByProcess.Values.Select(s => s.OverdueAt).Where(at => at > after).Min();

    /// <summary>The trace in a process's latest heartbeat, and a time by which that heartbeat was written.</summary>
    public (LeaseTrace Trace, TimeSpan WrittenBy)? FindLeaseTrace(Incarnation process) =>
        heartbeatsByProcess.TryGetValue(process, out var known) && known.Beat.LeaseTrace is { } trace
            ? (trace, known.WrittenBy)
            : null;

    // A node that must not be downed early does not down others early either.
    private bool IsUninterrupted(MembershipObservation observation) =>
        observation.Duration < InterruptionThreshold
        && observation.StartedAt - lastReadCompletedAt < InterruptionThreshold
        && FindNextOwnHeartbeat(observation) is { Interval: not null };

    // Each poll increments this node's count, so a step of one shows that no poll has failed and that the store applies
    // writes.
    private StoreHeartbeat? FindNextOwnHeartbeat(MembershipObservation observation) =>
        heartbeatsByProcess.TryGetValue(self, out var own)
            ? observation.Heartbeats.FirstOrDefault(b => b.Node.Process == self && b.Count == own.Beat.Count + 1)
            : null;

    /// <param name="OverdueAt">Counted from the end of the first read that showed this heartbeat, because it may have
    /// been written that late. An interruption restarts the count. Null if the heartbeat has no interval.</param>
    private readonly record struct TrackedHeartbeat(
        StoreHeartbeat Beat,
        TimeSpan? MovedAt,
        TimeSpan? OverdueAt,
        TimeSpan WrittenBy
    );
}
