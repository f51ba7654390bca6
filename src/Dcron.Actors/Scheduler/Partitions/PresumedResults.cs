namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>
/// Results that the scheduler presumed without a report, kept to distinguish a late result from a duplicate. Bounded
/// and not durable.
/// </summary>
internal sealed class PresumedResults
{
    private const int Max = 1000;

    private readonly Dictionary<AttemptId, AttemptResult> results = [];
    private readonly Queue<AttemptId> oldest = new();

    public void Add(AttemptId attempt, AttemptResult result)
    {
        if (!results.TryAdd(attempt, result))
            return;
        oldest.Enqueue(attempt);
        if (oldest.Count > Max)
            results.Remove(oldest.Dequeue());
    }

    public bool Has(AttemptId attempt) => results.ContainsKey(attempt);

    /// <summary>Removes and returns the presumed result. Null if there is none, or it was already taken.</summary>
    public AttemptResult? Take(AttemptId attempt) => results.Remove(attempt, out var result) ? result : null;
}
