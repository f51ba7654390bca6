namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Results that the scheduler presumed without a report, kept to distinguish a late result from a duplicate.
/// Bounded and not durable.</summary>
internal sealed class PresumedResults
{
    private const int MaxResults = 1000;

    private readonly Dictionary<AttemptId, AttemptResult> results = [];
    private readonly Queue<AttemptId> evictionQueue = new();

    public void Add(AttemptId attempt, AttemptResult result)
    {
        if (!results.TryAdd(attempt, result))
            return;
        evictionQueue.Enqueue(attempt);
        if (evictionQueue.Count > MaxResults)
            results.Remove(evictionQueue.Dequeue());
    }

    public bool Contains(AttemptId attempt) => results.ContainsKey(attempt);

    /// <summary>Removes and returns the presumed result. Null if there is none, or it was already taken.</summary>
    public AttemptResult? TakeResult(AttemptId attempt) => results.Remove(attempt, out var result) ? result : null;
}
