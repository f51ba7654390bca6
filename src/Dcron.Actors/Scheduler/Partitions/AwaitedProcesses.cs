namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Executor processes that left the cluster. Their attempts stay open until the node returns, or until
/// <c>doubt-grace</c> or <c>return-grace</c> expires. Not durable: after a failover the scheduler finds the same
/// attempts on a non-member, and waits again.</summary>
internal sealed class AwaitedProcesses
{
    private readonly Dictionary<Incarnation, (NodeGone Gone, DateTimeOffset Until)> waitsByProcess = [];

    public DateTimeOffset? NextDeadline
    {
        get
        {
            DateTimeOffset? next = null;
            foreach (var (_, until) in waitsByProcess.Values)
                if (next is null || until < next)
                    next = until;
            return next;
        }
    }

    /// <summary>While a process is awaited, it is unknown whether its attempts have started.</summary>
    public bool IsAwaited(Incarnation on) => waitsByProcess.ContainsKey(on);

    public void Add(NodeGone gone, DateTimeOffset until) => waitsByProcess.TryAdd(gone.Process, (gone, until));

    /// <summary>When the wait ends. Null if the process is not awaited.</summary>
    public DateTimeOffset? GetDeadline(Incarnation on) =>
        waitsByProcess.TryGetValue(on, out var wait) ? wait.Until : null;

    /// <summary>Moves the deadline to now, if the process is awaited.</summary>
    public void ExpireWait(Incarnation on, DateTimeOffset now)
    {
        if (waitsByProcess.TryGetValue(on, out var wait))
            waitsByProcess[on] = (wait.Gone, now);
    }

    /// <summary>Cancels the wait, because the node has returned.</summary>
    public void CancelWait(Incarnation on) => waitsByProcess.Remove(on);

    /// <summary>Removes and returns the processes that did not return in time.</summary>
    public IReadOnlyList<NodeGone> TakeExpiredWaits(DateTimeOffset now)
    {
        if (waitsByProcess.Count == 0)
            return [];
        var due = waitsByProcess.Values.Where(d => d.Until <= now).Select(d => d.Gone).ToList();
        foreach (var gone in due)
            waitsByProcess.Remove(gone.Process);
        return due;
    }
}
