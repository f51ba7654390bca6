namespace Dcron.Actors.Executor;

/// <summary>Recent heartbeat round-trip times per scheduler node. They bound the error when a scheduler node measures
/// this node's clock skew from a heartbeat.</summary>
internal sealed class RoundTrips(IBootClock clock)
{
    // The scheduler node measures the skew from the last five heartbeats, which are sent once a second, so older
    // samples are irrelevant.
    private const long SampleLifetimeMs = 4_500;

    private readonly Dictionary<Address, Queue<(long Asked, long Took)>> samplesByNode = [];

    public void Record(Address from, long asked)
    {
        var took = clock.ElapsedMilliseconds - asked;
        if (took is < 0 or >= SampleLifetimeMs)
            return;
        if (!samplesByNode.TryGetValue(from, out var last))
            samplesByNode[from] = last = new Queue<(long, long)>();
        RemoveExpiredSamples(last);
        // Add 1 ms, because both clock readings are rounded down.
        last.Enqueue((asked, took + 1));
    }

    /// <summary>Null if there is no recent sample.</summary>
    public TimeSpan? GetShortestRoundTrip(Address node)
    {
        if (!samplesByNode.TryGetValue(node, out var last))
            return null;
        RemoveExpiredSamples(last);
        if (last.Count > 0)
            return TimeSpan.FromMilliseconds(last.Min(r => r.Took));
        samplesByNode.Remove(node);
        return null;
    }

    private void RemoveExpiredSamples(Queue<(long Asked, long Took)> last)
    {
        while (last.TryPeek(out var oldest) && clock.ElapsedMilliseconds - oldest.Asked >= SampleLifetimeMs)
            last.Dequeue();
    }
}
