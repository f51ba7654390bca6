using Dcron.Core.Executions;

namespace Dcron.Core.Executor;

/// <summary>The attempts that have left an executor's ledger lately. A scheduler orders one again only if its store has
/// lost the result.</summary>
internal sealed class RecentRuns
{
    private const int Capacity = 10_000;

    private static readonly TimeSpan Retention = TimeSpan.FromHours(1),
        MaxReordering = TimeSpan.FromMinutes(1);

    private readonly HashSet<AttemptId> attempts = [];
    private readonly Queue<(AttemptId Id, DateTimeOffset At)> oldestFirst = new();
    private DateTimeOffset latestAt;

    public void Add(AttemptId id, DateTimeOffset finishedAt)
    {
        latestAt = finishedAt;
        if (attempts.Add(id))
            oldestFirst.Enqueue((id, finishedAt));
        while (oldestFirst.TryPeek(out var oldest) && (attempts.Count > Capacity || finishedAt - oldest.At > Retention))
            attempts.Remove(oldestFirst.Dequeue().Id);
    }

    public bool Contains(AttemptId id, DateTimeOffset now)
    {
        // After a clock reset, the due times that ran under the wrong clock are meant to run again.
        if (latestAt - now > MaxReordering)
        {
            attempts.Clear();
            oldestFirst.Clear();
        }

        return attempts.Contains(id);
    }
}
