using Dcron.Core.Nodes;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>
/// Processes that are gone and whose attempts stay open until their node returns, or for the doubt grace or their return grace. Not
/// durable: after a failover the scheduler finds the same attempts on a process that is not a member, and waits again.
/// </summary>
internal sealed class UncertainNodes
{
    private readonly Dictionary<Incarnation, (NodeGone Gone, DateTimeOffset Until)> open = [];

    public DateTimeOffset? Next
    {
        get
        {
            DateTimeOffset? next = null;
            foreach (var (_, until) in open.Values)
                if (next is null || until < next) next = until;
            return next;
        }
    }

    /// <summary>Whether what this process was to start may have started or not, and it is still waited for.</summary>
    public bool IsAbout(Incarnation on) => open.ContainsKey(on);

    public void Add(NodeGone gone, DateTimeOffset until) => open.TryAdd(gone.On, (gone, until));

    /// <summary>Null: it is not waited for.</summary>
    public DateTimeOffset? Until(Incarnation on) => open.TryGetValue(on, out var wait) ? wait.Until : null;

    /// <summary>Ends the wait for it, if there is one.</summary>
    public void Expire(Incarnation on, DateTimeOffset now)
    {
        if (open.TryGetValue(on, out var wait)) open[on] = (wait.Gone, now);
    }

    /// <summary>It has come back.</summary>
    public void Settled(Incarnation on) => open.Remove(on);

    /// <summary>Takes out those that have not come back in time.</summary>
    public IReadOnlyList<NodeGone> TakeDue(DateTimeOffset now)
    {
        var due = open.Values.Where(d => d.Until <= now).Select(d => d.Gone).ToList();
        foreach (var gone in due) open.Remove(gone.On);
        return due;
    }
}
