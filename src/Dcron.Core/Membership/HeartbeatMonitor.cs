using Dcron.Core.Nodes;

namespace Dcron.Core.Membership;

/// <summary>Tracks which nodes' heartbeats advance, based on this node's reads of the store.</summary>
internal sealed class HeartbeatMonitor
{
    private const int MaxObservations = 100;

    private readonly Dictionary<Incarnation, (StoreHeartbeat Beat, TimeSpan? MovedAt)> heartbeatsByProcess = [];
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
        var before = new Dictionary<Incarnation, (StoreHeartbeat Beat, TimeSpan? MovedAt)>(heartbeatsByProcess);
        heartbeatsByProcess.Clear();
        foreach (var beat in observation.Heartbeats)
        {
            var isKnown = before.TryGetValue(beat.Node.Process, out var known);
            var hasMoved = isKnown && known.Beat.Count != beat.Count;
            var previousMove = isKnown ? known.MovedAt : null;
            heartbeatsByProcess[beat.Node.Process] = (beat, hasMoved ? observation.StartedAt : previousMove);
        }

        if (observation.StartedAt - lastReadCompletedAt > MembershipCoordinator.MaxObservationAge)
            ReadsResumedAt = observation.StartedAt;
        lastReadCompletedAt = observation.StartedAt + observation.Duration;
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
}
