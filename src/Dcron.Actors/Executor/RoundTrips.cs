using Akka.Actor;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Executor;

/// <summary>
/// Recent heartbeat round-trip times per scheduler node. They bound the error when a scheduler node measures this
/// node's clock skew from a heartbeat.
/// </summary>
internal sealed class RoundTrips(IBootClock clock)
{
    // The receiver uses the last five heartbeats, one per second, so older samples are irrelevant.
    private const long SampleLifetimeMs = 4_500;

    private readonly Dictionary<Address, Queue<(long Asked, long Took)>> measured = [];

    public void Record(Address from, long asked)
    {
        var took = clock.Milliseconds - asked;
        if (took is < 0 or >= SampleLifetimeMs)
            return;
        if (!measured.TryGetValue(from, out var last))
            measured[from] = last = new Queue<(long, long)>();
        DropOld(last);
        // Add 1 ms, because both clock readings are rounded down.
        last.Enqueue((asked, took + 1));
    }

    /// <summary>Null if there is no recent sample.</summary>
    public TimeSpan? ShortestTo(Address node)
    {
        if (!measured.TryGetValue(node, out var last))
            return null;
        DropOld(last);
        if (last.Count > 0)
            return TimeSpan.FromMilliseconds(last.Min(r => r.Took));
        measured.Remove(node);
        return null;
    }

    private void DropOld(Queue<(long Asked, long Took)> last)
    {
        while (last.TryPeek(out var oldest) && clock.Milliseconds - oldest.Asked >= SampleLifetimeMs)
            last.Dequeue();
    }
}
